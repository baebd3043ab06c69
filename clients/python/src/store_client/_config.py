"""The subscription to a configuration entry."""

import asyncio
import re
from collections import deque
from collections.abc import Mapping
from functools import partial
from typing import NamedTuple

from ._cache import FALLBACK_SECONDS, CacheFile
from ._connection import Method
from ._errors import StoreError
from ._listener import Callback
from ._retries import jitter
from ._session import Resource, Session
from ._settings import FilePath
from ._subscriptions import Subscription
from ._threads import in_thread
from ._values import ConfigVersion
from .v1 import config_pb2 as pb
from .v1.subscription_pb2 import SubscriptionCommand, SubscriptionUpdate

_MAX_QUEUED_VERSIONS = 1024
_MAX_QUEUED_BYTES = 16 << 20
_CLOSE_GRACE_SECONDS = 2.0
_PLACEHOLDER = re.compile(r"\$\{[\w.@-]+/", re.ASCII)

GET = Method("Config/Get", pb.ConfigGetResponse)


def resolve_request(
    namespace: str, group: str, name: str, instance: str, labels: Mapping[str, str] | None
) -> pb.ConfigGetRequest:
    key, identity = pb.ConfigKey(group=group, name=name), pb.ConfigInstance(id=instance, labels=labels)
    return pb.ConfigGetRequest(namespace=namespace, key=key, seen_by=identity, resolve=True, with_json=True)


def to_version(entry: pb.ConfigEntry, *, cached: bool = False) -> ConfigVersion:
    return ConfigVersion(
        group=entry.key.group,
        name=entry.key.name,
        version=entry.version,
        deleted=entry.deleted or not entry.version,
        secret=entry.secret,
        cached=cached,
        content=entry.content.decode(),
        _json=entry.json or entry.json_documents,
        _several=bool(entry.json_documents),
    )


class Options(NamedTuple):
    """The keyword arguments of `Client.config`."""

    instance: str
    labels: Mapping[str, str] | None
    cache: FilePath | None
    cache_secrets: bool
    resolve: bool


class ConfigSubscriber(Resource):
    """Receives the versions of one entry, and hands them to the application one at a time.

    The shared stream cannot wait for a slow callback. When the queue is full, the subscription is cancelled instead,
    and later resumes after the last queued version.
    """

    kind = "subscription"

    def __init__(self, session: Session, group: str, name: str, callback: Callback, options: Options) -> None:
        instance, labels, cache, self._cache_secrets, self._resolve = options
        if not all(isinstance(text, str) for text in (group, name, instance, *(labels or {}).values())):
            raise TypeError('group, name, instance and labels must be strings, as in config("shop", "app.yaml", apply)')
        super().__init__(session, f"the subscription to {group}/{name}")
        self.current: ConfigVersion | None = None
        self.unresolved: StoreError | None = None
        self._key = pb.ConfigKey(group=group, name=name)
        self._instance = pb.ConfigInstance(id=instance, labels=labels)
        self._callback = callback
        kind = "resolved" if self._resolve else "config"
        self._cache = None if cache is None else CacheFile(cache, kind, self.namespace, group, name)
        self._existed = False  # Whether the cache had a version of the entry at the start.
        self._queue: deque[pb.ConfigChange] = deque()
        self._queued_bytes = 0
        self._applying: asyncio.Task[None] | None = None
        # The last queued version: 0 if the entry does not exist, and None until a member has told.
        self._known: int | None = None
        self._known_resolution = ""
        self._revision = 0
        self._subscription: Subscription | None = None
        # Whether that subscription has sent its snapshot. A member may refuse an earlier acknowledgement.
        self._in_step = False
        # The last accepted version, and the last rejection after it.
        self._accepted: pb.ConfigAck | None = None
        self._rejected: pb.ConfigAck | None = None
        self._ack_delay = 0.0
        self._ack_timer: asyncio.TimerHandle | None = None

    def _warn_about_fork(self) -> None:
        self.warn("does not update forked workers", "if they need it, subscribe there (gunicorn: omit --preload)")

    async def run(self) -> None:
        self.session.process.fork_warnings.add(self._warn_about_fork)
        saved = await in_thread(partial(self._cache.read, pb.ConfigEntry)) if self._cache else None
        if saved is not None and saved.secret and not self._cache_secrets:
            saved = None
        self._existed = saved is not None and not saved.deleted and saved.version > 0
        self.spawn(partial(self._deliver, saved))
        await self.keep_streaming(self._stream, 0 if saved is None else FALLBACK_SECONDS + 1)

    async def _stream(self) -> None:
        if self._is_full():
            await self.changed.wait(lambda: not self._queue)
        known = pb.ConfigKnown(key=self._key, version=self._known or 0, resolution=self._known_resolution)
        request = pb.ConfigSubscription(
            namespace=self.namespace,
            instance=self._instance,
            entries=[self._key],
            known=[known] if self._known else [],
            with_json=True,
            at_least_revision=max(self._revision, self.session.written_revision),
            serializable=self._known is not None,
            resolve=self._resolve,
        )
        self._in_step = False
        self._subscription = self.session.subscriptions.start(SubscriptionCommand(config=request), self._receive)
        await self._subscription.wait()

    def _is_full(self) -> bool:
        return len(self._queue) >= _MAX_QUEUED_VERSIONS or self._queued_bytes >= _MAX_QUEUED_BYTES

    def _receive(self, update: SubscriptionUpdate) -> None:
        message = update.config
        if self._resolve and not message.resolved:
            raise StoreError("NOT_READY", "the member is too old to resolve placeholders in a subscription; upgrade it")
        self.connected(current=message.in_step)
        self._revision = max(self._revision, message.header.revision)
        self._ack_delay = min(message.ack_delay_ms / 1000, 1)
        for change in message.changes:
            self._enqueue(change)
        if message.in_step:
            if self._known is None:
                self._enqueue(pb.ConfigChange(entry=pb.ConfigEntry(key=self._key, deleted=True)))
            self._in_step = True
            self._acknowledge()  # A new member does not know which version this instance runs.
        if self._subscription and self._is_full():
            self._subscription.end()

    def _enqueue(self, change: pb.ConfigChange) -> None:
        if _identity(change.entry) != (self._known, self._known_resolution):
            self._known, self._known_resolution = _identity(change.entry)
            # A part of a message keeps the whole message in memory, so it is copied.
            self._queue.append(pb.ConfigChange.FromString(change.SerializeToString()))
            self._queued_bytes += change.ByteSize()
            self.changed.notify()
        elif self._resolve:
            self._acknowledge()

    async def _deliver(self, saved: pb.ConfigEntry | None) -> None:
        if saved is not None and not await self.changed.wait(lambda: self._queue, FALLBACK_SECONDS):
            self.warn("starts from its cache", "no member has responded")
            self.connected(current=False)
            await self._apply(saved, cached=True)
            self.set_ready()
        while True:
            await self.changed.wait(lambda: self._queue)
            change = self._queue.popleft()
            self._queued_bytes -= change.ByteSize()
            if change.HasField("unresolved"):
                await self._keep_last_value(StoreError(change.unresolved.code, change.unresolved.message), saved)
            else:
                # Shielded, so that a version that is accepted just before a close still reaches the cache.
                self._applying = self.session.spawn(self._apply(change.entry, cached=False))
                await asyncio.shield(self._applying)
            if not self.ready and self._rejected and saved is not None and _identity(saved) != _identity(change.entry):
                # A restarted application then has the same version as those that kept running.
                await self._apply(saved, cached=True)
            self.set_ready()

    async def _keep_last_value(self, error: StoreError, saved: pb.ConfigEntry | None) -> None:
        """Handles placeholders that have no values. The member has already recorded that as a rejection."""
        self.unresolved, self._rejected = error, None
        if not self.ready:
            if saved is not None and error.code != "PERMISSION_DENIED":
                await self._apply(saved, cached=True)
            if self.current is None:
                raise error
        self.warn("keeps its last value", error)

    async def _apply(self, entry: pb.ConfigEntry, *, cached: bool) -> None:
        version = to_version(entry, cached=cached)
        ack = pb.ConfigAck(key=self._key, version=entry.version, resolution=entry.resolution)
        runs = self._runs(version) or (self.unresolved is not None and ack == self._accepted)
        if not cached:
            self.unresolved = None
        failure = None if runs else await self._callback(version)
        if failure is not None:
            ack.failure = _reason(failure, _leads_to_secret(version) or _leads_to_secret(self.current))
            self.warn(f"rejected version {entry.version}", ack.failure)
            if not cached:
                self._rejected = ack
                self._acknowledge()
            return
        self.current = None if version.deleted else version
        if cached:
            self._accepted = ack
            return self._acknowledge()
        if self._cache:
            await in_thread(partial(self._cache.write, None if entry.secret and not self._cache_secrets else entry))
        self._accepted, self._rejected = ack, None
        if not self._ack_timer:
            delay = self._ack_delay * jitter.uniform(0.5, 1)
            self._ack_timer = asyncio.get_running_loop().call_later(delay, self._acknowledge)

    def _runs(self, version: ConfigVersion) -> bool:
        """Whether the version only confirms the state with which the application has started."""
        current = self.current
        if current is None:
            # A restarted application gets the same chance to reject a deletion as a running one.
            return version.deleted and (self.ready or not self._existed)
        return current.cached and (current.version, current.content) == (version.version, version.content)

    def _acknowledge(self) -> None:
        if self._ack_timer:
            self._ack_timer.cancel()
            self._ack_timer = None
        for ack in (self._accepted, self._rejected):
            if ack and ack.version and self._subscription and self._in_step and self._known:
                self._subscription.send(SubscriptionCommand(ack=ack))

    async def release(self) -> None:
        self.session.process.fork_warnings.discard(self._warn_about_fork)
        # The wait is limited, because the callback may be blocked, or may itself be closing the subscription.
        if self._applying:
            await asyncio.wait([self._applying], timeout=_CLOSE_GRACE_SECONDS)
            self._applying.cancel()


def _identity(entry: pb.ConfigEntry) -> tuple[int, str]:
    """A version is delivered again, with another resolution, when an entry that its placeholders use changes."""
    return entry.version, entry.resolution


def _leads_to_secret(version: ConfigVersion | None) -> bool:
    """A callback may itself resolve the placeholders of a version, and then has the secrets that they name."""
    return version is not None and (version.secret or _PLACEHOLDER.search(version.content) is not None)


def _reason(failure: BaseException, secret: bool) -> str:
    """Describes a rejection within the member's limit. Parsers quote their input, so a secret gets only the type."""
    text = type(failure).__name__ if secret else f"{type(failure).__name__}: {failure}"
    return "".join(character if character.isprintable() else " " for character in text[:500])
