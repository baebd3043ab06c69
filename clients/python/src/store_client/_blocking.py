"""The blocking interface. It only waits; the protocol is in the modules that it shares with the asyncio interface."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Self, cast

import grpc
from google.protobuf.empty_pb2 import Empty

from . import _base, _config, _kv
from ._connection import PING, open_channel
from ._election import Election, on_thread
from ._entries import ConfigSnapshot, EntrySubscriber, SetSubscriber
from ._instances import ServiceSubscriber
from ._lease import LeaseKeeper
from ._listener import listener
from ._locks import LockHolder, Observer
from ._picks import Caller
from ._registration import Registrar, describe
from ._session import Feed, Session
from ._settings import FilePath
from ._values import Compare, ConfigVersion, Entry, Event, Fence, Instance, Leader, Snapshot, TxnResult
from ._watch import Watcher


def _close_seconds(session: Session) -> float:
    """Limits the wait for a close, which cannot finish while a signal handler has interrupted gRPC."""
    return 2 * session.settings.timeout + 3


class _Handle(_base.BaseHandle):
    def close(self) -> None:
        """Closes, revokes, releases or deregisters. During an outage it logs a warning, and the resource expires."""
        self._resource.close()
        self._resource.changed.block(self._resource.is_closed, _close_seconds(self._resource.session))

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        self._leaving(failed := any(exception[:1]))
        self.close()
        self._left(failed)


class Updates[T](_Handle):
    """An iterator that waits for the next update. It stops after a close, and raises a permanent failure."""

    _resource: Feed[T]

    def next(self, timeout: float | None = None) -> T:
        """Returns the next update, or raises TimeoutError after that many seconds."""
        while self._resource.changed.block(self._resource.readable, timeout):
            with suppress(IndexError):
                return self._resource.take(StopIteration)
        raise TimeoutError(f"{self._resource.description} had no update for {timeout} seconds")

    def __iter__(self) -> Iterator[T]:
        return self

    def __next__(self) -> T:
        return self.next()


class Instances(_base.BaseInstances, Updates[tuple[Instance, ...]]):
    """The live instances of a service. Iterating yields the current list, and then the latest one after a change."""

    _resource: ServiceSubscriber

    def call[T](self, work: Callable[[Instance], T]) -> T:
        """Calls a function with a picked instance, and returns its result.

        If the function raises because it could not connect, it is called again with another instance, and the first
        is avoided for a while. Make one request in it. Any other exception is passed on.
        """
        attempts = self._resource.begin()
        while True:
            try:
                return attempts.succeeded(work(attempts.instance))
            except Exception as error:
                if not (attempts.is_failed_connection(error) and attempts.move_on()):
                    raise


class _Lasting(_Handle):
    def wait_failed(self, timeout: float | None = None) -> bool:
        """Waits for a permanent failure, such as a revoked token. Returns False after a close or the timeout."""
        self._resource.changed.block(self._ended, timeout)
        return self.error is not None


class Config(_base.BaseConfig, _Lasting):
    """A live configuration entry."""


class Configs(_base.BaseConfigs, _Lasting):
    """Several live configuration entries."""


class Leadership(_base.BaseLeadership, _Lasting):
    """A part in an election. Closing it ends the work, and then resigns."""


class Lease(_base.BaseLease, _Handle):
    """A lease that renews itself until it is closed or lost. Leaving its block after a loss raises the `error`."""

    def wait_lost(self, timeout: float | None = None) -> bool:
        """Waits for the loss and returns True. Returns False after a close or the timeout."""
        self._resource.changed.block(self._ended, timeout)
        return self._lost()


class Lock(_base.BaseLock, Lease):
    """A held lock, or the leadership of an election, with its lease."""


class Registration(_Handle):
    """A registered instance. The client sends its heartbeats, and registers it again if the cluster has removed it."""

    _resource: Registrar

    def drain(self, seconds: float) -> None:
        """Stops new traffic, waits so that callers notice it and finish their requests, and deregisters."""
        self._resource.drain(seconds)
        self._resource.changed.block(self._resource.is_closed, seconds + _close_seconds(self._resource.session))


def _open[H: _Handle](handle: H) -> H:
    resource = handle._resource
    try:
        resource.session.open(resource)
        resource.changed.block(lambda: resource.ready or resource.ended)
        resource.check_opened()
        return handle
    except BaseException:
        resource.close()
        resource.changed.block(resource.is_closed, _base.ROLLBACK_SECONDS)
        raise


class Client(_base.BaseClient):
    """A blocking client. It is thread-safe, and also works in a forked child. Durations are in seconds."""

    def get(self, key: str | bytes, *, revision: int = 0, timeout: float | None = None) -> Entry | None:
        """Reads a key linearizably, or at an earlier revision. Returns None if it does not exist."""
        request = _kv.get_request(self._namespace, key, revision)
        return _kv.get_result(self._session().call_blocking(_kv.GET, request, timeout))

    def scan(
        self,
        prefix: str | bytes,
        *,
        start: str | bytes = b"",
        end: str | bytes = b"",
        limit: int | None = None,
        revision: int = 0,
        timeout: float | None = None,
    ) -> Iterator[Entry]:
        """Yields the keys with a prefix in order, all at one revision. The timeout applies to each page.

        `start` is the first key, and `end` is the first key that is left out.
        """
        scan = _kv.Scan(self._namespace, prefix, (start, end), limit, revision)
        while scan.request:
            yield from scan.entries(self._session().call_blocking(_kv.RANGE, scan.request, timeout))

    def put(
        self,
        key: str | bytes,
        value: str | bytes,
        *,
        lease: int = 0,
        fence: Fence | None = None,
        timeout: float | None = None,
    ) -> int:
        """Writes a key, and returns the revision."""
        request = _kv.put_request(self._namespace, key, value, lease, fence)
        response = self._session().call_blocking(_kv.PUT, request, timeout)
        return response.header.revision

    def delete(
        self, key: str | bytes, *, prefix: bool = False, fence: Fence | None = None, timeout: float | None = None
    ) -> int:
        """Deletes a key or all keys with a prefix, and returns the revision."""
        request = _kv.delete_request(self._namespace, key, prefix, fence)
        response = self._session().call_blocking(_kv.DELETE, request, timeout)
        return response.header.revision

    def txn(
        self,
        compares: Sequence[Compare] = (),
        then: _kv.Operations = (),
        otherwise: _kv.Operations = (),
        *,
        fence: Fence | None = None,
        timeout: float | None = None,
    ) -> TxnResult:
        """Atomically applies `then` if all compares are true, and `otherwise` if not."""
        request = _kv.txn_request(self._namespace, compares, then, otherwise, fence)
        return _kv.txn_result(self._session().call_blocking(_kv.TXN, request, timeout))

    def watch(self, key: str | bytes, *, prefix: bool = False, revision: int = 0) -> Updates[Event]:
        """Watches from a revision, or from now. Fails with COMPACTED if the history no longer has the next event."""
        return _open(Updates(Watcher(self._session(), key, prefix, revision, snapshot=False)))

    def mirror(self, key: str | bytes, *, prefix: bool = False) -> Updates[Snapshot | Event]:
        """Watches, starting with a snapshot. After a compaction or a restore, it continues with a new snapshot."""
        return _open(Updates(Watcher(self._session(), key, prefix, 0, snapshot=True)))

    def lease(self, ttl: float = 15) -> Lease:
        """Grants a lease that renews itself. Closing it deletes its keys."""
        return _open(Lease(LeaseKeeper(self._session(), ttl)))

    def lock(self, name: str, *, ttl: float = 15, wait: float | None = None) -> Lock:
        """Acquires a lock, which is not reentrant. Fails with WAIT_TIMEOUT after `wait`; 0 tries once."""
        return self.campaign(name, b"", ttl=ttl, wait=wait)

    def campaign(self, name: str, value: str | bytes, *, ttl: float = 15, wait: float | None = None) -> Lock:
        """Waits to become the leader of an election, and publishes a value to its observers."""
        return _open(Lock(LockHolder(self._session(), name, value, ttl, wait)))

    def lead(self, name: str, value: str | bytes, work: Callable[[Lock], object], *, ttl: float = 15) -> Leadership:
        """Takes part in an election until the result is closed, and calls `work` whenever this process is elected.

        The work runs on a background thread, and must return once `valid` of its lock is false or `wait_lost` returns
        True, after a loss or a close. When it ends, the client resigns and campaigns again. Its exception is logged.
        """
        return _open(Leadership(Election(self._session(), name, value, ttl, on_thread(work, Lock))))

    def observe(self, name: str) -> Updates[Leader | None]:
        """Follows the leader of an election, which is None if there is none. A slow reader gets only the latest."""
        return _open(Updates(Observer(self._session(), name)))

    def register(
        self,
        service: str,
        address: str,
        port: int,
        *,
        id: str = "",
        node: str = "",
        ttl: float = 15,
        weight: int = 100,
        version: str = "",
        zone: str = "",
        protocol: str = "",
        tags: Sequence[str] = (),
        metadata: Mapping[str, str] | None = None,
        required: bool = True,
    ) -> Registration:
        """Registers an instance. By default, `id` is "ADDRESS:PORT" and `node` is the host name.

        With `required=False`, an outage of Store is no error, and the client registers when Store is back.
        """
        instance = describe(service, address, port, id, node, ttl, weight, version, zone, protocol, tags, metadata)
        return _open(Registration(Registrar(self._session(), instance, required)))

    def instances(
        self,
        service: str,
        *,
        cache: FilePath | None = None,
        zone: str = "",
        region: str = "",
        instance: str = "",
        labels: Mapping[str, str] | None = None,
    ) -> Instances:
        """Follows a service's instances and traffic policy. With a `cache` directory, it starts during an outage.

        Picks prefer the caller's `zone`, and then its `region`. A canary release of the policy selects the caller by
        `instance`, which defaults to $HOSTNAME, and by `labels`.
        """
        caller = Caller(zone, region, instance, labels)
        return _open(Instances(ServiceSubscriber(self._session(), service, cache, caller)))

    def config(
        self,
        group: str,
        name: str,
        apply: Callable[[ConfigVersion], object] | None = None,
        *,
        instance: str = "",
        labels: Mapping[str, str] | None = None,
        cache: FilePath | None = None,
        cache_secrets: bool = False,
        resolve: bool = False,
        inherit: bool = True,
    ) -> Config:
        """Follows a configuration entry, and returns once its current state has been delivered.

        `apply` gets each version in order, on a background thread. It accepts a version by returning, and rejects
        it by raising. With a `cache` directory, the subscription also starts during an outage.

        Canary rules select by `instance` and `labels`. The default `instance` is $STORE_INSTANCE, or else
        "SERVICE/NODE/ID" of the first instance that this process registers, or else a name of this process.

        With `resolve`, placeholders are replaced, and `apply` is also called when an entry that they use changes.
        Unless `inherit` is false, the subscription continues in a forked child, which then calls `apply` too.
        """
        callback = listener(apply, None)
        options = _config.Options(instance, labels, cache, cache_secrets, resolve, inherit)
        subscriber = EntrySubscriber(self._session(), group, name, callback, options)
        return _open(Config(subscriber))

    def configs(
        self,
        entries: Sequence[str],
        apply: Callable[[ConfigSnapshot], object] | None = None,
        *,
        instance: str = "",
        labels: Mapping[str, str] | None = None,
        cache: FilePath | None = None,
        cache_secrets: bool = False,
        resolve: bool = False,
        inherit: bool = True,
    ) -> Configs:
        """Like `config`, for several entries ("GROUP/NAME") and whole groups ("GROUP").

        `apply` gets all of them at the start and after each publication, which it accepts or rejects as a whole.
        """
        callback = listener(apply, None)
        options = _config.Options(instance, labels, cache, cache_secrets, resolve, inherit)
        return _open(Configs(SetSubscriber(self._session(), entries, callback, options)))

    def resolve_config(
        self, group: str, name: str, *, instance: str = "", labels: Mapping[str, str] | None = None
    ) -> ConfigVersion:
        """Reads an entry once, with its placeholders replaced. The result may therefore contain secrets."""
        request = _config.resolve_request(self._namespace, group, name, instance, labels)
        return _config.to_version(self._session().call_blocking(_config.GET, request).entry)

    def channel(self) -> grpc.Channel:
        """Opens a channel to a reachable member, for a generated stub. Pass `metadata()` to each call, and close it."""
        session = self._session()
        session.call_blocking(PING, Empty())
        return cast(grpc.Channel, open_channel(grpc, self._settings, session.members.pick().endpoint))

    def close(self) -> None:
        """Closes everything that this process has opened with the client, and then its connections."""
        if session := self._start_closing():
            session.changed.block(lambda: session.closed, _close_seconds(session))

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()
