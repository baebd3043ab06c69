"""Registration of a service instance, with heartbeats."""

import asyncio
import math
import socket
import time
from collections.abc import Mapping, Sequence

from ._connection import Method
from ._errors import StoreError
from ._lease import renewal_attempt, renewal_interval
from ._retries import backoff, is_transient
from ._session import Resource, Session
from ._settings import DAY, check_range
from ._sharing import Share
from .v1 import discovery_pb2 as pb

_REGISTER = Method("Discovery/Register", pb.RegisterResponse, write=True)
_DEREGISTER = Method("Discovery/Deregister", pb.DeregisterResponse, write=True)
_UPDATE = Method("Discovery/UpdateInstance", pb.UpdateInstanceResponse, write=True)
_HEARTBEAT = Method("Discovery/Heartbeat", pb.HeartbeatResponse)

_OPTIONAL_WAIT_SECONDS = 2.0


def describe(
    service: str,
    address: str,
    port: int,
    id: str,
    node: str,
    ttl: float,
    weight: int,
    version: str,
    zone: str,
    protocol: str,
    tags: Sequence[str],
    metadata: Mapping[str, str] | None,
) -> pb.Instance:
    check_range("port", port, 1, 65535)
    check_range("ttl", ttl, 1, DAY, "seconds")
    check_range("weight", weight, 1, 6_553_500)
    if isinstance(tags, str):
        raise TypeError("tags must be a list of strings, not one string")
    # The default identity is the same after a restart, so that an operator's drain still applies.
    return pb.Instance(
        service=service,
        node=node or socket.gethostname(),
        id=id or f"{address}:{port}",
        address=address,
        ports=[pb.Port(number=port, protocol=protocol)],
        ttl_ms=round(ttl * 1000),
        weight=weight,
        version=version,
        zone=zone,
        tags=tags,
        metadata=metadata,
    )


class Registrar(Resource):
    """Keeps an instance registered.

    Every request names this registration. It therefore affects neither a process that has since registered the same
    instance, nor an operator's drain. Processes of one host that register the same instance share a registration.
    """

    released_at_exit = True

    def __init__(self, session: Session, instance: pb.Instance, required: bool) -> None:
        super().__init__(session, f"instance {instance.id} of {instance.service}")
        self._instance = instance
        self._required = required
        self._ref = pb.InstanceRef(service=instance.service, node=instance.node, id=instance.id)
        cluster = ",".join(sorted(session.settings.endpoints))
        self._share = Share(session.process, cluster, self.namespace, instance.service, instance.node, instance.id)
        self._description = instance.SerializeToString(deterministic=True)
        self._outdated = False  # The cluster may have the description of a worker that has left.
        self._ttl = instance.ttl_ms / 1000
        self._attempt = renewal_attempt(self._ttl)
        # Orders a drain and a repeated registration, which could otherwise undo it.
        self._writing = asyncio.Lock()
        self._registered = False
        self._left = False  # It is being drained, and other workers keep the instance.
        # The number of registration requests that may still reach the cluster.
        self._unsettled = 0

    async def run(self) -> None:
        await self._share.join()
        self._ref.registration = self._share.id
        # The lease may start now, however late the response comes.
        sent = time.monotonic()
        try:
            await self._register(None if self._required else _OPTIONAL_WAIT_SECONDS)
        except StoreError as error:
            if self._required or not is_transient(error):
                raise
        self.set_ready()
        failures = 0
        due = sent + (renewal_interval(self._ttl) if self._registered else 0)
        while True:
            await asyncio.sleep(due - time.monotonic())
            due = time.monotonic() + renewal_interval(self._ttl)
            try:
                await self._heartbeat()
                failures = 0
            except StoreError as error:
                if error.code in ("INVALID_ARGUMENT", "TOO_LARGE", "CANCELED"):
                    raise
                self.stale_at = -math.inf
                if not failures:
                    self.warn("missed a heartbeat, and keeps trying", error)
                failures += 1
                due = time.monotonic() + backoff(failures, min(2, self._attempt))

    async def _heartbeat(self) -> None:
        if self._left:
            return
        self._outdated |= self._share.was_left(self._description)
        if self._registered and not self._outdated:
            request = pb.HeartbeatRequest(namespace=self.namespace, refs=[self._ref])
            response = await self.session.renew(_HEARTBEAT, request, self._attempt, self._max_wait)
            # An instance that another process has replaced is left alone, until that process has gone too.
            self._confirm(response.outcomes[0] not in (pb.HEARTBEAT_OUTCOME_UNKNOWN, pb.HEARTBEAT_OUTCOME_REPLACED))
            if response.outcomes[0] != pb.HEARTBEAT_OUTCOME_UNKNOWN:
                return
        await self._register(None)

    def _confirm(self, alive: bool) -> None:
        self.stale_at = time.monotonic() + renewal_interval(self._ttl) + self._attempt if alive else -math.inf

    def _max_wait(self) -> float:
        """After an outage, the new leader has restarted the TTL. Its last third is left for the other members."""
        return self._ttl * 2 / 3 - 1  # The client may notice a second late that the cluster is back.

    async def _register(self, timeout: float | None) -> None:
        async with self._writing:
            request = pb.RegisterRequest(
                namespace=self.namespace, instance=self._instance, registration=self._ref.registration
            )
            self._unsettled += 1
            try:
                await self.session.call(_REGISTER, request, timeout, max(1, self._attempt))
            except Exception as error:
                if not (isinstance(error, StoreError) and error.outcome_unknown):
                    self._unsettled -= 1
                raise
            self._unsettled -= 1
            self._registered, self._outdated = True, False
            self._confirm(True)
            self.session.process.instance_id.registered(self._ref.service, self._ref.node, self._ref.id)

    def drain(self, seconds: float) -> None:
        """Starts to drain and then to close, from any thread."""
        check_range("the drain time", seconds, 0, DAY, "seconds")
        if not self.is_closed():
            self.session.submit(lambda: self._drain(seconds))

    async def _drain(self, seconds: float) -> None:
        self._left = not self._share.leave(self._description)
        self._instance.draining = not self._left
        try:
            async with self._writing:
                if not self._left:
                    request = pb.UpdateInstanceRequest(namespace=self.namespace, ref=self._ref, draining=True)
                    await self.session.call(_UPDATE, request)
        except StoreError as error:
            if error.code != "INSTANCE_NOT_FOUND":
                self.warn("could not be drained", error)
        await self.changed.wait(lambda: self.ended, seconds)
        await self.shut_down()

    async def release(self) -> None:
        if not self._share.leave(self._description):
            return
        # A registration in flight may overtake the first request. That request acknowledges its sequence number, so
        # it cannot also overtake the second, unless an older write is in flight. In that case the instance expires.
        for _ in range(2 if self._unsettled else int(self._registered or self._share.joined_others)):
            request = pb.DeregisterRequest(namespace=self.namespace, ref=self._ref)
            await self.session.call(_DEREGISTER, request, max_wait=self.release_wait)
