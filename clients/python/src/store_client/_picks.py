"""The state of a service, and the shares of the picks that its instances get under a traffic policy."""

import itertools
import random
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from ._backends import DEFAULT_SLOW_START_SECONDS, Attempts, Backend, Candidate, Candidates
from ._errors import StoreError
from ._values import Instance
from .v1 import discovery_pb2 as pb
from .v1.traffic_pb2 import TrafficMatch, TrafficPolicy, TrafficSubset

_Known = tuple[pb.InstanceState, Instance]
Backends = dict[tuple[str, str, str, str], Backend]
_EVERY_CALL = (TrafficMatch(), TrafficMatch(path_prefix="/"))
_EQUAL_SHARES = (pb.BALANCING_ROUND_ROBIN, pb.BALANCING_RANDOM)


@dataclass(frozen=True)
class Caller:
    """Where a caller runs, and the id and labels by which a canary release of a policy selects it."""

    zone: str = ""
    region: str = ""
    instance: str = ""
    labels: Mapping[str, str] | None = None


class Target(NamedTuple):
    """A target of a route. An empty subset means all instances, and an empty port the first."""

    service: str
    subset: str = ""
    port: str = ""
    weight: int = 100


def route_targets(service: str, policy: TrafficPolicy) -> list[Target]:
    """Returns the targets that get picks.

    A member sends only the route of a call without attributes. An older one sends all routes, of which the first
    without conditions applies.
    """
    for route in policy.routes:
        if not route.matches or any(match in _EVERY_CALL for match in route.matches):
            only = len(route.targets) == 1
            # Only proxies apply a target's TLS, and its port would not accept a call without it.
            return [
                Target(one.service or service, one.subset, "" if one.HasField("tls") else one.port, one.weight or 100)
                for one in route.targets
                if one.weight or only
            ]
    return []


@dataclass
class ServiceState:
    """All instances of a service, and its reserve. A checksum of 0 means that a subscription cannot resume from it."""

    instances: dict[tuple[str, str], _Known] = field(default_factory=dict)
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

    def encode(self) -> pb.WatchServicesResponse:
        states = [state for state, _ in self.instances.values()]
        return pb.WatchServicesResponse(instances=states, services=[self.summary])

    def usable(self, subset: TrafficSubset | None = None, *, reserve: bool = False) -> list[_Known]:
        """Applies the rules of Discovery.Resolve to a subset, or else to the default version."""
        version = self.summary.policy.default_version if subset is None else subset.version
        tags, metadata = (set(), {}) if subset is None else (set(subset.tags), dict(subset.metadata))
        return [
            (state, instance)
            for _, (state, instance) in sorted(self.instances.items())
            if version in ("", instance.version)
            and tags.issubset(instance.tags)
            and metadata.items() <= instance.metadata.items()
            and state.reserve == reserve
            and self.gets_traffic(state)
        ]

    def gets_traffic(self, state: pb.InstanceState) -> bool:
        if state.instance.draining:
            return False
        return _is_healthy(state) or (self.summary.protected and not any(check.never_well for check in state.checks))

    def candidates(self, target: Target, policy: TrafficPolicy, caller: Caller, backends: Backends) -> Candidates:
        """Returns the instances that get a target's picks: the nearest ones, those of all zones, and the reserve."""
        subset = next((one for one in policy.subsets if one.name == target.subset), None)
        equal = (policy.balancing or self.summary.policy.balancing) in _EQUAL_SHARES

        def of(*, reserve: bool) -> list[_Known]:
            usable = [] if target.subset and subset is None else self.usable(subset, reserve=reserve)
            if port := target.port:
                return [(state, replace(one, port=one.ports[port])) for state, one in usable if port in one.ports]
            return usable

        usable = of(reserve=False)
        tiers = [
            [Candidate(one, 1 if equal else one.weight, backends[_key(state)]) for state, one in tier]
            for tier in (self._nearest(usable, policy, caller), usable, of(reserve=True))
        ]
        return Candidates(tiers, policy.slow_start_ms / 1000 or DEFAULT_SLOW_START_SECONDS)

    def _nearest(self, usable: list[_Known], policy: TrafficPolicy, caller: Caller) -> list[_Known]:
        """Returns the first with enough healthy instances: the caller's zone, a failover zone, its region, or all."""
        places = [("zone", zone) for zone in (caller.zone, *policy.failover_zones) if caller.zone]
        places += [("region", caller.region)] if caller.region else []
        for kind, name in [] if self.summary.policy.no_zone_preference else places:
            inside = [known for known in usable if getattr(known[0].instance, kind) == name]
            if sum(_is_healthy(state) for state, _ in inside) >= max(1, self.summary.policy.zone_min_healthy):
                return inside
        return usable


def _key(state: pb.InstanceState) -> tuple[str, str, str, str]:
    return state.instance.service, state.instance.node, state.instance.id, state.instance.address


def _backends(states: Iterable[ServiceState], before: Backends) -> Backends:
    """Keeps what is known of the instances that still get traffic. A process that restarts registers again."""
    backends: Backends = {}
    for service in states:
        for state, _ in service.instances.values():
            if service.gets_traffic(state):
                known = before.get(_key(state))
                if known is None or (known.failures and known.revision != state.mod_revision):
                    known = Backend(state.mod_revision)
                known.revision = state.mod_revision
                backends[_key(state)] = known
    return backends


def _is_healthy(state: pb.InstanceState) -> bool:
    return state.status != pb.HEALTH_STATUS_CRITICAL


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


class View:
    """What an application sees of a service. Immutable. A target whose service is not in `states` gets no share."""

    def __init__(
        self,
        service: str,
        policy: TrafficPolicy,
        states: Mapping[str, ServiceState],
        caller: Caller,
        before: View | None = None,
    ) -> None:
        self.usable = tuple(instance for _, instance in states[service].usable())
        self.backends: Backends = _backends(states.values(), before.backends if before else {})
        targets = [one for one in route_targets(service, policy) if one.service in states] or [Target(service)]
        self._targets = [(one, states[one.service].candidates(one, policy, caller, self.backends)) for one in targets]
        self._weights = list(itertools.accumulate(target.weight for target in targets))

    def begin(self, chance: random.Random) -> Attempts:
        targets = self._targets
        target, candidates = (chance.choices(targets, cum_weights=self._weights) if targets[1:] else targets)[0]
        if (first := candidates.pick(chance)) is None:
            name = target.service + (target.subset and f" subset {target.subset}")
            name += target.port and f" port {target.port}"
            raise StoreError("INSTANCE_NOT_FOUND", f"service {name} has no instance that may get traffic")
        return Attempts(candidates, first, chance)
