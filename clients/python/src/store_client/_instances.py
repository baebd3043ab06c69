"""The live list of a service's instances."""

import asyncio
import math
import os
import random
from dataclasses import replace
from functools import partial

from ._backends import Attempts
from ._cache import FALLBACK_SECONDS, CacheFile
from ._errors import MovedError, StoreError
from ._picks import Caller, ServiceState, View, route_targets
from ._session import Feed, Session
from ._settings import FilePath
from ._threads import in_thread
from ._values import Instance
from .v1 import discovery_pb2 as pb
from .v1.config_pb2 import ConfigInstance
from .v1.subscription_pb2 import SubscriptionCommand, SubscriptionUpdate
from .v1.traffic_pb2 import TrafficPolicy, TrafficWatchRequest

# Stands for the traffic policy among the names of services.
_POLICY = "/policy"
_MAX_CALLER_BYTES = 1024
# Picks go on without a policy or a target that is refused for these reasons.
_REFUSALS = ("PERMISSION_DENIED", "QUOTA_EXCEEDED", "TOO_LARGE")
# The delay after a refusal grows, because the members log each denial.
_FIRST_RETRY_SECONDS = 2.0
_LAST_RETRY_SECONDS = 300.0


class ServiceSubscriber(Feed[tuple[Instance, ...]]):
    """Follows a service, its traffic policy and the services that it routes to, and keeps them during an outage.

    These parts share one attempt of the loop that reopens streams. The view changes only while a member has responded
    for all of them, so a pick never sees new instances with a policy from before an interruption.
    """

    kind = "subscription"
    inheritable = True

    def __init__(self, session: Session, service: str, cache: FilePath | None, caller: Caller) -> None:
        super().__init__(session, f"the subscription to service {service}", latest_only=True)
        self._identity = ConfigInstance(id=caller.instance or os.environ.get("HOSTNAME", ""), labels=caller.labels)
        if self._identity.ByteSize() > _MAX_CALLER_BYTES:
            raise StoreError("TOO_LARGE", f"instance and labels have more than {_MAX_CALLER_BYTES} bytes")
        self._name = service
        self._caller = caller
        self._random = random.Random()
        self._policy = TrafficPolicy()
        self._policy_known = False
        self._states: dict[str, ServiceState] = {}  # Never a partial snapshot.
        self.view = View(service, self._policy, {service: ServiceState()}, caller)
        self._revision = 0
        # The state of the current attempt: its parts, those without a response yet, the refused ones, and its errors.
        self._parts: dict[str, asyncio.Task[None]] = {}
        self._awaited = {service}
        self._lost: set[str] = set()
        self._errors: asyncio.Queue[Exception] = asyncio.Queue()
        self._cache = None if cache is None else os.path.abspath(cache)
        self._unsaved: set[str] = set()
        self._saving: asyncio.Task[None] | None = None

    def inherit(self, session: Session) -> None:
        super().inherit(session)
        self._random.seed()
        self._states, self._parts, self._saving = {}, {}, None

    def begin(self) -> Attempts:
        self.check_process()
        return self.view.begin(self._random)

    async def run(self) -> None:
        saved = await in_thread(self._read_cache) if self._cache else None
        if saved is not None:
            self.spawn(partial(self._fall_back, *saved))
        await self.keep_streaming(self._stream, 0 if saved is None else FALLBACK_SECONDS + 1)

    async def _stream(self) -> None:
        self._awaited, self._lost, self._errors = {self._name}, set(), asyncio.Queue()
        self._start(self._name)
        try:
            errors = [await self._errors.get()]
        finally:
            parts, self._parts = self._parts.values(), {}
            for task in parts:
                task.cancel()
            await asyncio.wait(parts)
        errors += [self._errors.get_nowait() for _ in range(self._errors.qsize())]
        raise min(errors, key=lambda error: isinstance(error, MovedError))

    def _start(self, name: str) -> None:
        if name not in self._parts:
            self._awaited.add(name)
            self._parts[name] = self.session.spawn(self._follow(name))

    async def _follow(self, name: str) -> None:
        delay = _FIRST_RETRY_SECONDS
        while True:
            try:
                await (self._follow_policy() if name == _POLICY else self._follow_instances(name))
                return
            except Exception as error:
                if name == self._name or not isinstance(error, StoreError) or error.code not in _REFUSALS:
                    self._errors.put_nowait(error)
                    return
                if delay == _FIRST_RETRY_SECONDS:
                    what = f"the configuration store.traffic/{self._name}" if name == _POLICY else f"the service {name}"
                    self.warn(f"cannot read {what}, so picks may ignore the traffic policy", error)
                # A caller that has never read the policy may not need it.
                self._settle(name, lost=name != _POLICY or self._policy_known)
            await asyncio.sleep(delay)
            delay = min(2 * delay, _LAST_RETRY_SECONDS)

    async def _follow_instances(self, name: str) -> None:
        revision = max(self._revision, self.session.written_revision)
        request = pb.WatchServicesRequest(
            namespace=self.namespace, service=name, at_least_revision=revision, with_reserve=True
        )
        known, state = self._states.get(name, ServiceState()), ServiceState()
        if known.checksum:
            request.known.add(service=name, revision=known.summary.last_change_revision, checksum=known.checksum)

        def receive(update: SubscriptionUpdate) -> None:
            nonlocal state
            message = update.services
            if message.resumed:
                state = replace(known, instances=dict(known.instances))
            state.apply(message)
            if name in self._parts and (message.complete or self._states.get(name) is state):
                self._states[name] = state
                self._revision = max(self._revision, message.revision)
                self._settle(name)

        await self.session.subscriptions.start(SubscriptionCommand(services=request), receive).wait()

    async def _follow_policy(self) -> None:
        request = TrafficWatchRequest(
            namespace=self.namespace, services=[self._name], caller=self._identity, default_route_only=True
        )
        policy, in_step = TrafficPolicy(), False

        def receive(update: SubscriptionUpdate) -> None:
            nonlocal policy, in_step
            for version in update.traffic.policies:
                policy = TrafficPolicy()
                policy.CopyFrom(version.resolved if version.HasField("resolved") else version.policy)
                self._revision = max(self._revision, version.revision)
            if in_step := in_step or update.traffic.in_step:
                self._policy, self._policy_known = policy, True
                self._revision = max(self._revision, update.traffic.header.revision)
                self._settle(_POLICY)

        await self.session.subscriptions.start(SubscriptionCommand(traffic=request), receive).wait()

    def _settle(self, name: str, *, lost: bool = False) -> None:
        """Records a response for one part, and replaces the view if no other part is missing."""
        if name not in self._parts:
            return
        self._awaited.discard(name)
        self._lost = self._lost | {name} if lost else self._lost - {name}
        self._unsaved.add(name)
        # The policy starts after the instances, because the member has then reached every revision that was seen.
        self._start(_POLICY)
        if name == _POLICY:
            wanted = {self._name, _POLICY, *(target.service for target in route_targets(self._name, self._policy))}
            for unused in self._parts.keys() - wanted:
                self._parts.pop(unused).cancel()
            self._states = {service: state for service, state in self._states.items() if service in wanted}
            self._awaited &= wanted
            self._lost &= wanted
            for service in wanted:
                self._start(service)
        if not self._awaited:
            self.connected(current=not self._lost)
            if self._lost:
                self.stale_at = -math.inf
            self._publish(View(self._name, self._policy, self._states, self._caller, self.view))
            if self._cache and (not self._saving or self._saving.done()):
                self._saving = self.session.spawn(self._save())

    def _publish(self, view: View) -> None:
        before, self.view = self.view, view
        if view.usable != before.usable or not self.ready:
            self.items.append(view.usable)
            self.set_ready()

    def _file(self, name: str) -> CacheFile:
        kind, service = ("policy", self._name) if name == _POLICY else ("service", name)
        return CacheFile(self._cache or "", kind, self.namespace, service)

    def _read_cache(self) -> tuple[View, bool] | None:
        """Returns the cached view, and whether the cache says which policy applies. Older versions did not save it."""
        saved_policy = self._file(_POLICY).read(TrafficPolicy)
        policy = TrafficPolicy() if saved_policy is None else saved_policy
        states: dict[str, ServiceState] = {}
        for name in {self._name, *(target.service for target in route_targets(self._name, policy))}:
            if (saved := self._file(name).read(pb.WatchServicesResponse)) is not None:
                states.setdefault(name, ServiceState()).apply(saved)
        if self._name not in states:
            return None
        return View(self._name, policy, states, self._caller), saved_policy is not None

    async def _fall_back(self, saved: View, has_policy: bool) -> None:
        def loading() -> bool:
            return self.ready or not (has_policy or self._name in self._awaited)

        while not self.ready:
            if await self.falls_back(loading, FALLBACK_SECONDS):
                self._publish(saved)
            await self.changed.wait(lambda: self.ready, FALLBACK_SECONDS)

    async def _save(self) -> None:
        while self._unsaved and not self._awaited:
            # A crash must not leave instances without their policy, or a policy without its targets.
            order = *(self._states.keys() - {self._name}), _POLICY, self._name
            names = [one for one in order if one in self._unsaved]
            messages = [self._policy if one == _POLICY else self._states[one].encode() for one in names]
            self._unsaved.clear()
            for name, message in zip(names, messages, strict=True):
                await in_thread(partial(self._file(name).write, message))

    async def release(self) -> None:
        if self._saving:
            await asyncio.wait([self._saving], timeout=self.session.settings.timeout)
