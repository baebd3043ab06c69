"""Subscriptions to configuration. The subclasses in _entries say what a delivery is: one version, or a publication."""

import asyncio
import math
import os
import re
import traceback
from collections import deque
from collections.abc import Mapping
from functools import partial
from typing import Any, NamedTuple

from . import _process
from ._cache import FALLBACK_SECONDS
from ._connection import Method
from ._errors import MovedError, StoreError
from ._forks import Child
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
_CHILDREN_WARNING_SECONDS = 10.0
_PLACEHOLDER = re.compile(rb"\$\{[\w.@-]+/")

GET = Method("Config/Get", pb.ConfigGetResponse)

Name = tuple[str, str]
# Entries by group and name. Such a mapping is replaced, and never changed.
Entries = Mapping[Name, pb.ConfigEntry]


def resolve_request(
    namespace: str, group: str, name: str, instance: str, labels: Mapping[str, str] | None
) -> pb.ConfigGetRequest:
    key = pb.ConfigKey(group=group, name=name)
    identity = pb.ConfigInstance(id=instance or _process.current.instance_id.get(), labels=labels)
    return pb.ConfigGetRequest(namespace=namespace, key=key, seen_by=identity, resolve=True, with_json=True)


def to_version(entry: pb.ConfigEntry, *, cached: bool = False) -> ConfigVersion:
    return ConfigVersion(
        group=entry.key.group,
        name=entry.key.name,
        version=entry.version,
        deleted=not exists(entry),
        secret=entry.secret,
        cached=cached,
        content=entry.content.decode(),
        _json=entry.json or entry.json_documents,
        _several=bool(entry.json_documents),
    )


def exists(entry: pb.ConfigEntry) -> bool:
    return entry.version > 0 and not entry.deleted


def name_of(entry: pb.ConfigEntry) -> Name:
    return entry.key.group, entry.key.name


class Options(NamedTuple):
    """The keyword arguments of `Client.config`."""

    instance: str
    labels: Mapping[str, str] | None
    cache: FilePath | None
    cache_secrets: bool
    resolve: bool
    inherit: bool


class Accepted(NamedTuple):
    """The state that the application runs. It is one value, so that a fork cannot copy half of it."""

    entries: Entries
    cached: bool
    view: Any  # As the application sees it.


class ConfigSubscriber(Resource):
    """Receives changes, and hands them to the application one delivery at a time.

    The shared stream cannot wait for a slow callback. When the queue is full, the subscription is cancelled instead,
    and later resumes after the last queued delivery.
    """

    kind = "subscription"

    def __init__(self, session: Session, names: list[Name], groups: list[str], apply: Callback, options: Options):
        if not all(isinstance(text, str) for text in (options.instance, *(options.labels or {}).values())):
            raise TypeError("instance and labels must be strings")
        listed = ", ".join([*map("/".join, names), *groups])
        super().__init__(session, f"the subscription to {listed[:300]}")
        self.inheritable = self.reports = options.inherit
        self.accepted: Accepted | None = None
        self.unresolved: StoreError | None = None
        self.options = options
        self._request = pb.ConfigSubscription(
            namespace=self.namespace,
            instance=pb.ConfigInstance(labels=options.labels),
            entries=[pb.ConfigKey(group=group, name=name) for group, name in names],
            groups=groups,
            with_json=True,
            resolve=options.resolve,
        )
        self._callback = apply
        self.saved: Entries | None = None  # The content of the cache, until the first delivery from a member.
        self.pending: dict[Name, pb.ConfigChange] = {}  # The part of a publication that has arrived.
        self._revision = 0
        self._ack_delay = 0.0
        self._start_from_accepted()

    def inherit(self, session: Session) -> None:
        super().inherit(session)
        self._start_from_accepted()

    def _start_from_accepted(self) -> None:
        running = self.accepted.entries if self.accepted else {}
        confirmed = self.accepted is not None and not self.accepted.cached
        self._queue: deque[list[pb.ConfigChange]] = deque()
        self._queued_bytes = 0
        self._applying: asyncio.Task[None] | None = None
        # The last queued version of each entry, which is 0 if it does not exist. None until a member has told.
        self.known = {name: _identity(entry) for name, entry in running.items()} if confirmed else None
        # The last version of each entry that has left the queue, and the reasons of those without a value.
        self._newest: Entries = running if confirmed else {}
        self.unresolved = None
        self._unresolved: dict[Name, StoreError] = {}
        self._subscription: Subscription | None = None
        # Whether that subscription has sent its snapshot. A member may refuse an earlier acknowledgement.
        self.in_step = False
        # The acknowledgements that the rollout status may show, and the last rejection after them.
        self._acks = {name: _ack(entry) for name, entry in running.items()}
        self._unsent: set[Name] = set()
        self._rejected: list[pb.ConfigAck] = []
        self._ack_timer: asyncio.TimerHandle | None = None
        # The last accepted entries, and the children that must be in the rollout status before those are.
        self._withheld = running
        self._children: list[Child] = []
        self._awaits_children = False

    def collect(self, message: pb.ConfigSubscribeResponse) -> None:
        """Calls `enqueue` for each delivery that the message completes."""
        raise NotImplementedError

    def view(self, entries: Entries, cached: bool) -> Any:
        """Returns the argument of the callback."""
        raise NotImplementedError

    def runs(self, entries: Entries) -> bool:
        """Whether the entries only confirm the application's state, so that the callback is not called."""
        raise NotImplementedError

    def read_cache(self) -> Entries | None:
        raise NotImplementedError

    def write_cache(self, entries: Entries | None) -> None:
        raise NotImplementedError

    def without_deleted(self, entries: Entries) -> Entries:
        """Returns the entries that must be remembered once they have been accepted."""
        return entries

    def _may_cache(self, entries: Entries) -> bool:
        return self.options.cache_secrets or not any(entry.secret for entry in entries.values())

    async def run(self) -> None:
        saved = await in_thread(self.read_cache) if self.options.cache is not None and not self.ready else None
        if saved is not None and not self._may_cache(saved):
            saved = None
        self.saved = saved
        self.spawn(self._deliver)
        listeners, on_new_id = self.session.process.instance_id.listeners, partial(self.session.submit, self._rename)
        listeners.add(on_new_id)
        try:
            await self.keep_streaming(self._stream, 0 if saved is None else FALLBACK_SECONDS + 1)
        finally:
            listeners.discard(on_new_id)

    def _instance_id(self) -> str:
        return self.options.instance or self.session.process.instance_id.get()

    async def _rename(self) -> None:
        if self._subscription and self._request.instance.id != self._instance_id():
            self._subscription.end(MovedError())

    async def _stream(self) -> None:
        if self._is_full():
            await self.changed.wait(lambda: not self._queue)
        self._request.instance.id = self._instance_id()
        command = SubscriptionCommand(config=self._request)
        command.config.at_least_revision = max(self._revision, self.session.written_revision)
        command.config.serializable = self.known is not None
        for (group, name), (version, resolution) in (self.known or {}).items():
            if version:
                command.config.known.add(key={"group": group, "name": name}, version=version, resolution=resolution)
        self.in_step, self.pending = False, {}
        self._subscription = self.session.subscriptions.start(command, self._receive)
        await self._subscription.wait()

    def _is_full(self) -> bool:
        return len(self._queue) >= _MAX_QUEUED_VERSIONS or self._queued_bytes >= _MAX_QUEUED_BYTES

    def _receive(self, update: SubscriptionUpdate) -> None:
        message = update.config
        if self.options.resolve and not message.resolved:
            raise StoreError("NOT_READY", "the member is too old to resolve placeholders in a subscription; upgrade it")
        self._revision = max(self._revision, message.header.revision)
        self._ack_delay = min(message.ack_delay_ms / 1000, 1)
        self.in_step |= message.in_step
        self.collect(message)
        self.connected(current=self.in_step and not self._queue and not self._applying)
        if message.in_step:
            self.session.process.family.reported(self)
            self._acknowledge(everything=True)  # A new member does not know which versions this instance runs.
        if self._subscription and self._is_full():
            self._subscription.end()

    def enqueue(self, changes: list[pb.ConfigChange]) -> None:
        first, known = self.known is None, self.known or {}
        new = [change for change in changes if _identity(change.entry) != known.get(name_of(change.entry))]
        known.update((name_of(change.entry), _identity(change.entry)) for change in new)
        self.known = known
        if new or first:
            # A part of a message keeps the whole message in memory, so it is copied.
            self._queue.append([pb.ConfigChange.FromString(change.SerializeToString()) for change in new])
            self._queued_bytes += sum(change.ByteSize() for change in new)
            self.changed.notify()
        if len(new) < len(changes) and self.options.resolve:
            self._acknowledge(everything=True)

    async def _deliver(self) -> None:
        if self.saved is not None and await self.falls_back(lambda: self._queue, FALLBACK_SECONDS):
            await self._apply(self.saved, cached=True)
            self.set_ready()
        while True:
            await self.changed.wait(lambda: self._queue)
            # Shielded, so that a version that is accepted just before a close still reaches the cache.
            self._applying = self.session.spawn(self._take())
            await asyncio.shield(self._applying)
            self._applying = self.saved = None
            if self.in_step and not self._queue and self._subscription and self._subscription.is_open():
                self.connected()
            self.set_ready()

    async def _take(self) -> None:
        changes, newest = self._queue.popleft(), dict(self._newest)
        for change in changes:
            self._queued_bytes -= change.ByteSize()
            self._unresolved.pop(name := name_of(change.entry), None)
            if change.HasField("unresolved"):
                self._unresolved[name] = StoreError(change.unresolved.code, change.unresolved.message)
            else:
                newest[name] = change.entry
        self._newest = newest
        self.changed.notify()
        if self._unresolved:
            denied = (error for error in self._unresolved.values() if error.code == "PERMISSION_DENIED")
            return await self._keep_last_value(next(denied, next(iter(self._unresolved.values()))))
        await self._apply(newest, cached=False)
        if not self.ready and self._rejected and self.saved is not None and _differing(self.saved, newest):
            # A restarted application then has the same version as those that kept running.
            await self._apply(self.saved, cached=True)

    async def _keep_last_value(self, error: StoreError) -> None:
        """Handles placeholders that have no values. The member has already recorded that as a rejection."""
        self.unresolved, self._rejected = error, []
        if not self.ready:
            if self.saved is not None and error.code != "PERMISSION_DENIED":
                await self._apply(self.saved, cached=True)
            if not self.accepted or not any(map(exists, self.accepted.entries.values())):
                raise error
        self.warn("keeps its last value", error)

    async def _apply(self, entries: Entries, *, cached: bool) -> None:
        running, view = self.accepted.entries if self.accepted else {}, self.view(entries, cached)
        differing = _differing(entries, running)
        runs = self.runs(entries) or (self.unresolved is not None and self.accepted is not None and not differing)
        if not cached:
            self.unresolved = None
        if (failure := None if runs else await self._callback(view)) is not None:
            reason = _reason(failure, any(map(_leads_to_secret, [*entries.values(), *running.values()])))
            blamed = [entries[name] for name in differing or entries if name in entries]
            versions = ", ".join(f"version {entry.version} of {'/'.join(name_of(entry))}" for entry in blamed[:10])
            self.warn(f"rejected {versions or 'its state'}", reason)
            if not cached:
                self._rejected = [_ack(entry, reason) for entry in blamed] or [pb.ConfigAck()]
                self._acknowledge()
            return
        entries = self.without_deleted(entries)
        self.accepted = Accepted(entries, cached, view)
        if not cached:
            self._forget(self._newest.keys() - entries.keys())
            if self.options.cache is not None:
                await in_thread(partial(self.write_cache, entries if self._may_cache(entries) else None))
            # An entry may have returned to the running version, whose acknowledgement clears the rejection.
            self._unsent.update((ack.key.group, ack.key.name) for ack in self._rejected)
            self._rejected = []
        self._report(entries)

    def _forget(self, deleted: set[Name]) -> None:
        for name in deleted:
            if self.known and self.known.get(name) == _identity(self._newest[name]):
                del self.known[name]
        self._newest = {name: entry for name, entry in self._newest.items() if name not in deleted}

    def _report(self, entries: Entries) -> None:
        """A forked child is not in the rollout status until it has subscribed, so until then its parent waits."""
        self._children = self.session.process.family.unreported_children() if self.reports else []
        self._withheld = entries
        if not self._children:
            self._release_acks()
        elif not self._awaits_children:
            self._awaits_children = True
            self.spawn(self._await_children)

    def _release_acks(self) -> None:
        acks = {name: _ack(entry) for name, entry in self._withheld.items()}
        # A member that has recorded a rejection by itself needs the running version again.
        self._unsent.update(name for name in acks if self.options.resolve or acks[name] != self._acks.get(name))
        self._acks = acks
        if not self._ack_timer:
            delay = self._ack_delay * jitter.uniform(0.5, 1)
            self._ack_timer = asyncio.get_running_loop().call_later(delay, self._acknowledge)

    async def _await_children(self) -> None:
        warn_at = asyncio.get_running_loop().time() + _CHILDREN_WARNING_SECONDS
        while set(self._children) & set(self.session.process.family.unreported_children()):
            await asyncio.sleep(0.1)
            if asyncio.get_running_loop().time() > warn_at:
                warn_at = math.inf
                self.warn("does not report its version", "a forked child lacks it; if none needs it, use inherit=False")
        self._awaits_children = False
        self._release_acks()

    def _acknowledge(self, everything: bool = False) -> None:
        if self._ack_timer:
            self._ack_timer.cancel()
            self._ack_timer = None
        acks = [ack for name, ack in self._acks.items() if everything or name in self._unsent]
        self._unsent.clear()
        for ack in acks + self._rejected:
            sent = self.known and self.known.get((ack.key.group, ack.key.name), (0,))[0]
            if ack.version and sent and self._subscription and self.in_step:
                self._subscription.send(SubscriptionCommand(ack=ack))

    async def release(self) -> None:
        # The wait is limited, because the callback may be blocked, or may itself be closing the subscription.
        if applying := self._applying:
            await asyncio.wait([applying], timeout=_CLOSE_GRACE_SECONDS)
            applying.cancel()


def _identity(entry: pb.ConfigEntry) -> tuple[int, str]:
    """A version is delivered again, with another resolution, when an entry that its placeholders use changes."""
    return entry.version, entry.resolution


def _differing(new: Entries, old: Entries) -> list[Name]:
    return [
        name
        for name in sorted({*new, *old})
        if name not in new or name not in old or _identity(new[name]) != _identity(old[name])
    ]


def _ack(entry: pb.ConfigEntry, failure: str = "") -> pb.ConfigAck:
    return pb.ConfigAck(key=entry.key, version=entry.version, resolution=entry.resolution, failure=failure)


def _leads_to_secret(entry: pb.ConfigEntry) -> bool:
    """A callback may itself resolve the placeholders of a version, and then has the secrets that they name."""
    return entry.secret or _PLACEHOLDER.search(entry.content) is not None


def _reason(failure: BaseException, secret: bool) -> str:
    """Describes a rejection within the member's limit. Parsers quote their input, so a secret gets only its place."""
    places = [f" at {os.path.basename(at.filename)}:{at.lineno}" for at in traceback.extract_tb(failure.__traceback__)]
    text = type(failure).__name__ + ("".join(places[-1:]) if secret else f": {failure}")
    return "".join(character if character.isprintable() else " " for character in text[:500])
