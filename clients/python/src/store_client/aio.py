"""The asyncio interface. It has the features of `store_client.Client`, and uses the same values and errors."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine, Generator, Mapping, Sequence
from contextlib import suppress
from typing import Any, Self, cast

import grpc.aio
from google.protobuf.empty_pb2 import Empty

from . import _base, _config, _kv
from ._connection import PING, open_channel
from ._election import Election, on_loop
from ._entries import ConfigSnapshot, EntrySubscriber, SetSubscriber
from ._instances import ServiceSubscriber
from ._lease import LeaseKeeper
from ._listener import listener
from ._locks import LockHolder, Observer
from ._picks import Caller
from ._registration import Registrar, describe
from ._session import Feed
from ._settings import FilePath
from ._values import Compare, ConfigVersion, Entry, Event, Fence, Instance, Leader, Snapshot, TxnResult
from ._watch import Watcher

__all__ = [
    "Client",
    "Config",
    "Configs",
    "Instances",
    "Leadership",
    "Lease",
    "Lock",
    "Opening",
    "Registration",
    "Updates",
]


class _Handle(_base.BaseHandle):
    async def close(self) -> None:
        """Closes, revokes, releases or deregisters. During an outage it logs a warning, and the resource expires."""
        self._resource.close()
        await self._resource.changed.wait(self._resource.is_closed)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exception: object) -> None:
        self._leaving(failed := any(exception[:1]))
        await self.close()
        self._left(failed)


class Updates[T](_Handle):
    """An iterator that waits for the next update. It stops after a close, and raises a permanent failure."""

    _resource: Feed[T]

    async def next(self, timeout: float | None = None) -> T:
        """Returns the next update, or raises TimeoutError after that many seconds. Cancelling loses no update."""
        while await self._resource.changed.wait(self._resource.readable, timeout):
            with suppress(IndexError):
                return self._resource.take(StopAsyncIteration)
        raise TimeoutError(f"{self._resource.description} had no update for {timeout} seconds")

    def __aiter__(self) -> AsyncIterator[T]:
        return self

    async def __anext__(self) -> T:
        return await self.next()


class Instances(_base.BaseInstances, Updates[tuple[Instance, ...]]):
    """The live instances of a service. Iterating yields the current list, and then the latest one after a change."""

    _resource: ServiceSubscriber

    async def call[T](self, work: Callable[[Instance], Awaitable[T]]) -> T:
        """Calls a function with a picked instance, and returns its result.

        If the function raises because it could not connect, it is called again with another instance, and the first
        is avoided for a while. Make one request in it. Any other exception is passed on.
        """
        attempts = self._resource.begin()
        while True:
            try:
                return attempts.succeeded(await work(attempts.instance))
            except Exception as error:
                if not (attempts.is_failed_connection(error) and await asyncio.to_thread(attempts.move_on)):
                    raise


class _Lasting(_Handle):
    async def wait_failed(self, timeout: float | None = None) -> bool:
        """Waits for a permanent failure, such as a revoked token. Returns False after a close or the timeout."""
        await self._resource.changed.wait(self._ended, timeout)
        return self.error is not None


class Config(_base.BaseConfig, _Lasting):
    """A live configuration entry."""


class Configs(_base.BaseConfigs, _Lasting):
    """Several live configuration entries."""


class Leadership(_base.BaseLeadership, _Lasting):
    """A part in an election. Closing it ends the work, and then resigns."""


class Lease(_base.BaseLease, _Handle):
    """A lease that renews itself until it is closed or lost. Leaving its block after a loss raises the `error`."""

    async def wait_lost(self, timeout: float | None = None) -> bool:
        """Waits for the loss and returns True. Returns False after a close or the timeout."""
        await self._resource.changed.wait(self._ended, timeout)
        return self._lost()


class Lock(_base.BaseLock, Lease):
    """A held lock, or the leadership of an election, with its lease."""


class Registration(_Handle):
    """A registered instance. The client sends its heartbeats, and registers it again if the cluster has removed it."""

    _resource: Registrar

    async def drain(self, seconds: float) -> None:
        """Stops new traffic, waits so that callers notice it and finish their requests, and deregisters."""
        self._resource.drain(seconds)
        await self._resource.changed.wait(self._resource.is_closed)


async def _open[H: _Handle](handle: H) -> H:
    resource = handle._resource
    try:
        resource.session.open(resource)
        await resource.changed.wait(lambda: resource.ready or resource.ended)
        resource.check_opened()
        return handle
    except BaseException as error:
        resource.close()
        if not isinstance(error, GeneratorExit):
            await resource.changed.wait(resource.is_closed, _base.ROLLBACK_SECONDS)
        raise


class Opening[H: _Handle](Coroutine[Any, Any, H]):
    """A coroutine that opens a resource. Await it, or use it in `async with` to close the resource afterwards."""

    def __init__(self, handle: H) -> None:
        self._handle = handle
        self._coroutine = _open(handle)

    def __await__(self) -> Generator[Any, None, H]:
        return self._coroutine.__await__()

    def send(self, value: Any) -> Any:
        return self._coroutine.send(value)

    def throw(self, *exception: Any) -> Any:
        return self._coroutine.throw(*exception)

    def close(self) -> None:
        self._coroutine.close()

    async def __aenter__(self) -> H:
        return await self._coroutine

    async def __aexit__(self, *exception: object) -> None:
        await self._handle.__aexit__(*exception)


class Client(_base.BaseClient):
    """An asyncio client. It works on any event loop, and also in a forked child. Durations are in seconds."""

    async def get(self, key: str | bytes, *, revision: int = 0, timeout: float | None = None) -> Entry | None:
        """Reads a key linearizably, or at an earlier revision. Returns None if it does not exist."""
        request = _kv.get_request(self._namespace, key, revision)
        return _kv.get_result(await self._session().call(_kv.GET, request, timeout))

    async def scan(
        self,
        prefix: str | bytes,
        *,
        start: str | bytes = b"",
        end: str | bytes = b"",
        limit: int | None = None,
        revision: int = 0,
        timeout: float | None = None,
    ) -> AsyncIterator[Entry]:
        """Yields the keys with a prefix in order, all at one revision. The timeout applies to each page.

        `start` is the first key, and `end` is the first key that is left out.
        """
        scan = _kv.Scan(self._namespace, prefix, (start, end), limit, revision)
        while scan.request:
            for entry in scan.entries(await self._session().call(_kv.RANGE, scan.request, timeout)):
                yield entry

    async def put(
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
        response = await self._session().call(_kv.PUT, request, timeout)
        return response.header.revision

    async def delete(
        self, key: str | bytes, *, prefix: bool = False, fence: Fence | None = None, timeout: float | None = None
    ) -> int:
        """Deletes a key or all keys with a prefix, and returns the revision."""
        request = _kv.delete_request(self._namespace, key, prefix, fence)
        response = await self._session().call(_kv.DELETE, request, timeout)
        return response.header.revision

    async def txn(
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
        return _kv.txn_result(await self._session().call(_kv.TXN, request, timeout))

    def watch(self, key: str | bytes, *, prefix: bool = False, revision: int = 0) -> Opening[Updates[Event]]:
        """Watches from a revision, or from now. Fails with COMPACTED if the history no longer has the next event."""
        return Opening(Updates(Watcher(self._session(), key, prefix, revision, snapshot=False)))

    def mirror(self, key: str | bytes, *, prefix: bool = False) -> Opening[Updates[Snapshot | Event]]:
        """Watches, starting with a snapshot. After a compaction or a restore, it continues with a new snapshot."""
        return Opening(Updates(Watcher(self._session(), key, prefix, 0, snapshot=True)))

    def lease(self, ttl: float = 15) -> Opening[Lease]:
        """Grants a lease that renews itself. Closing it deletes its keys."""
        return Opening(Lease(LeaseKeeper(self._session(), ttl)))

    def lock(self, name: str, *, ttl: float = 15, wait: float | None = None) -> Opening[Lock]:
        """Acquires a lock, which is not reentrant. Fails with WAIT_TIMEOUT after `wait`; 0 tries once."""
        return self.campaign(name, b"", ttl=ttl, wait=wait)

    def campaign(self, name: str, value: str | bytes, *, ttl: float = 15, wait: float | None = None) -> Opening[Lock]:
        """Waits to become the leader of an election, and publishes a value to its observers."""
        return Opening(Lock(LockHolder(self._session(), name, value, ttl, wait)))

    def lead(
        self, name: str, value: str | bytes, work: Callable[[Lock], Awaitable[object]], *, ttl: float = 15
    ) -> Opening[Leadership]:
        """Takes part in an election until the result is closed, and awaits `work` whenever this process is elected.

        The work runs on the caller's event loop, and is cancelled after a loss or a close. When it ends, the client
        resigns and campaigns again. Its exception is logged.
        """
        return Opening(Leadership(Election(self._session(), name, value, ttl, on_loop(work, Lock))))

    def observe(self, name: str) -> Opening[Updates[Leader | None]]:
        """Follows the leader of an election, which is None if there is none. A slow reader gets only the latest."""
        return Opening(Updates(Observer(self._session(), name)))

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
    ) -> Opening[Registration]:
        """Registers an instance. By default, `id` is "ADDRESS:PORT" and `node` is the host name.

        With `required=False`, an outage of Store is no error, and the client registers when Store is back.
        """
        instance = describe(service, address, port, id, node, ttl, weight, version, zone, protocol, tags, metadata)
        return Opening(Registration(Registrar(self._session(), instance, required)))

    def instances(
        self,
        service: str,
        *,
        cache: FilePath | None = None,
        zone: str = "",
        region: str = "",
        instance: str = "",
        labels: Mapping[str, str] | None = None,
    ) -> Opening[Instances]:
        """Follows a service's instances and traffic policy. With a `cache` directory, it starts during an outage.

        Picks prefer the caller's `zone`, and then its `region`. A canary release of the policy selects the caller by
        `instance`, which defaults to $HOSTNAME, and by `labels`.
        """
        caller = Caller(zone, region, instance, labels)
        return Opening(Instances(ServiceSubscriber(self._session(), service, cache, caller)))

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
    ) -> Opening[Config]:
        """Follows a configuration entry, and returns once its current state has been delivered.

        `apply` gets each version in order, and accepts it by returning or rejects it by raising. A coroutine function
        runs on the caller's event loop. A plain function runs on a background thread, because it may block. With a
        `cache` directory, the subscription starts during an outage.

        Canary rules select by `instance` and `labels`. The default `instance` is $STORE_INSTANCE, or else
        "SERVICE/NODE/ID" of the first instance that this process registers, or else a name of this process.

        With `resolve`, placeholders are replaced, and `apply` is also called when an entry that they use changes.
        Unless `inherit` is false, the subscription continues in a forked child, which then calls `apply` too.
        """
        callback = listener(apply, asyncio.get_running_loop())
        options = _config.Options(instance, labels, cache, cache_secrets, resolve, inherit)
        subscriber = EntrySubscriber(self._session(), group, name, callback, options)
        return Opening(Config(subscriber))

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
    ) -> Opening[Configs]:
        """Like `config`, for several entries ("GROUP/NAME") and whole groups ("GROUP").

        `apply` gets all of them at the start and after each publication, which it accepts or rejects as a whole.
        """
        callback = listener(apply, asyncio.get_running_loop())
        options = _config.Options(instance, labels, cache, cache_secrets, resolve, inherit)
        return Opening(Configs(SetSubscriber(self._session(), entries, callback, options)))

    async def resolve_config(
        self, group: str, name: str, *, instance: str = "", labels: Mapping[str, str] | None = None
    ) -> ConfigVersion:
        """Reads an entry once, with its placeholders replaced. The result may therefore contain secrets."""
        request = _config.resolve_request(self._namespace, group, name, instance, labels)
        return _config.to_version((await self._session().call(_config.GET, request)).entry)

    async def channel(self) -> grpc.aio.Channel:
        """Opens a channel to a reachable member, for a generated stub. Pass `metadata()` to each call, and close it."""
        session = self._session()
        await session.call(PING, Empty())
        return cast(grpc.aio.Channel, open_channel(grpc.aio, self._settings, session.members.pick().endpoint))

    async def close(self) -> None:
        """Closes everything that this process has opened with the client, and then its connections."""
        if session := self._start_closing():
            await session.changed.wait(lambda: session.closed)

    async def __aenter__(self) -> Client:
        return self

    async def __aexit__(self, *exception: object) -> None:
        await self.close()
