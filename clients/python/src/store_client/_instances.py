"""The live list of a service's instances."""

import asyncio
import itertools
import random
from dataclasses import dataclass, field, replace
from functools import partial

from ._cache import FALLBACK_SECONDS, CacheFile
from ._errors import StoreError
from ._session import Feed, Session
from ._settings import FilePath
from ._threads import in_thread
from ._values import Instance
from .v1 import discovery_pb2 as pb
from .v1.subscription_pb2 import SubscriptionCommand, SubscriptionUpdate


@dataclass
class _Service:
    """The state of a service. A checksum of 0 means that a subscription cannot resume from it."""

    instances: dict[tuple[str, str], tuple[pb.InstanceState, Instance]] = field(default_factory=dict)
    summary: pb.ServiceSummary = field(default_factory=pb.ServiceSummary)
    checksum: int = 0

    def apply(self, message: pb.WatchServicesResponse) -> None:
        for state in message.instances:
            # A part of a message keeps the whole message in memory, so it is copied.
            copy = pb.InstanceState()
            copy.CopyFrom(state)
            self.instances[state.instance.node, state.instance.id] = copy, _convert(state.instance)
        for ref in message.removed:
            self.instances.pop((ref.node, ref.id), None)
        if message.services:
            self.summary = message.services[-1]
        if message.services_removed:
            self.instances, self.summary, self.checksum = {}, pb.ServiceSummary(), 0
        elif message.instances or message.removed or message.services:
            self.checksum = message.checksum

    def usable(self) -> tuple[Instance, ...]:
        return tuple(instance for _, (state, instance) in sorted(self.instances.items()) if self._is_usable(state))

    def _is_usable(self, state: pb.InstanceState) -> bool:
        """Applies the same rules as Discovery.Resolve."""
        if state.instance.draining or self.summary.policy.default_version not in ("", state.instance.version):
            return False
        if state.status != pb.HEALTH_STATUS_CRITICAL:
            return True
        return self.summary.protected and not any(check.never_well for check in state.checks)


def _convert(found: pb.Instance) -> Instance:
    return Instance(
        id=found.id,
        node=found.node,
        address=found.address,
        port=found.ports[0].number if found.ports else 0,
        weight=found.weight or 100,
        version=found.version,
        zone=found.zone,
        tags=tuple(found.tags),
        ports={port.name: port.number for port in found.ports},
        metadata=dict(found.metadata),
    )


class ServiceSubscriber(Feed[tuple[Instance, ...]]):
    """Follows one service, and keeps its last state during an outage."""

    kind = "subscription"

    def __init__(self, session: Session, service: str, cache: FilePath | None) -> None:
        super().__init__(session, f"the subscription to service {service}", latest_only=True)
        # The usable instances and their cumulative weights, in one value so that readers see matching lists.
        self.view: tuple[tuple[Instance, ...], list[int]] = (), []
        self._name = service
        self._random = random.Random()
        self._service = _Service()
        # The part of a new subscription's snapshot that has arrived; None once it has replaced the state.
        self._pending: _Service | None = None
        self._revision = 0
        self._cache = None if cache is None else CacheFile(cache, "service", self.namespace, service)
        self._unsaved = False
        self._saving: asyncio.Task[None] | None = None

    def pick(self) -> Instance:
        self.check_process()
        instances, weights = self.view
        if not instances:
            raise StoreError("INSTANCE_NOT_FOUND", f"service {self._name} has no instance that may get traffic")
        return self._random.choices(instances, cum_weights=weights)[0]

    async def run(self) -> None:
        saved = await in_thread(partial(self._cache.read, pb.WatchServicesResponse)) if self._cache else None
        if saved is not None:
            self.spawn(partial(self._fall_back, saved))
        await self.keep_streaming(self._stream, 0 if saved is None else FALLBACK_SECONDS + 1)

    async def _fall_back(self, saved: pb.WatchServicesResponse) -> None:
        if not await self.changed.wait(lambda: self.ready, FALLBACK_SECONDS):
            self.warn("starts from its cache", "no member has responded")
            self._service.apply(saved)
            self._publish()

    async def _stream(self) -> None:
        revision = max(self._revision, self.session.written_revision)
        request = pb.WatchServicesRequest(namespace=self.namespace, service=self._name, at_least_revision=revision)
        if checksum := self._service.checksum:
            request.known.add(
                service=self._name, revision=self._service.summary.last_change_revision, checksum=checksum
            )
        self._pending = _Service()
        await self.session.subscriptions.start(SubscriptionCommand(services=request), self._receive).wait()

    def _receive(self, update: SubscriptionUpdate) -> None:
        message = update.services
        if message.resumed:
            self._pending = replace(self._service, instances=dict(self._service.instances))
        (self._pending or self._service).apply(message)
        if self._pending:
            if not message.complete:
                return
            self._service, self._pending = self._pending, None
            self.connected()
        self._revision = max(self._revision, message.revision)
        self._publish()
        self._unsaved = True
        if self._cache and (not self._saving or self._saving.done()):
            self._saving = self.session.spawn(self._save(self._cache))

    def _publish(self) -> None:
        usable = self._service.usable()
        if usable != self.view[0] or not self.ready:
            self.view = usable, list(itertools.accumulate(instance.weight for instance in usable))
            self.items.append(usable)
            self.set_ready()

    async def _save(self, cache: CacheFile) -> None:
        while self._unsaved:
            self._unsaved = False
            states = [state for state, _ in self._service.instances.values()]
            await in_thread(
                partial(cache.write, pb.WatchServicesResponse(instances=states, services=[self._service.summary]))
            )

    async def release(self) -> None:
        if self._saving:
            await asyncio.wait([self._saving], timeout=self.session.settings.timeout)
