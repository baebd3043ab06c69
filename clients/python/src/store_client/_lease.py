"""Leases that renew themselves."""

import asyncio
import sys
import time

from google.protobuf.message import Message

from ._connection import Method
from ._errors import StoreError
from ._retries import backoff
from ._session import Resource, Session
from ._settings import DAY, check_range
from .v1 import lease_pb2 as pb

_GRANT = Method("Lease/Grant", pb.LeaseGrantResponse, write=True)
_REVOKE = Method("Lease/Revoke", pb.LeaseRevokeResponse, write=True)
# On the wire, a stream of one request and one response is a unary call.
_KEEP_ALIVE = Method("Lease/KeepAlive", pb.LeaseKeepAliveResponse)

# The holder of a long lease must also learn soon that an operator or a restore has removed it.
_MAX_INTERVAL_SECONDS = 5.0
# This clock of Linux also runs while the machine is suspended. Some builds of Python lack the constant.
_CLOCK_BOOTTIME = 7


def renewal_interval(ttl: float) -> float:
    return min(ttl / 3, _MAX_INTERVAL_SECONDS)


def renewal_attempt(ttl: float) -> float:
    """The timeout of one attempt to renew. Three attempts fit between the start of a renewal and the expiry."""
    return min(ttl / 5, _MAX_INTERVAL_SECONDS)


def _now() -> float:
    if sys.platform == "linux":
        return time.clock_gettime(_CLOCK_BOOTTIME)
    else:
        return time.monotonic()


class LeaseKeeper(Resource):
    """Grants and renews a lease.

    The cluster counts the TTL from the time at which it handles a request. The client counts from before it sent the
    request, so the lease always expires here first.
    """

    def __init__(self, session: Session, ttl: float) -> None:
        check_range("ttl", ttl, 1, 365 * DAY, "seconds")
        super().__init__(session, "the lease")
        self.id = 0
        self.ttl = int(ttl * 1000) / 1000
        self._renewed_at = self._expires_at = 0.0
        self._renewal_error: StoreError | None = None
        self.resigning = False  # An election loop asks its work to end.
        self.verifies = False  # The close finds out whether the resource was held until then.

    def valid(self) -> bool:
        """Reads the clock, so it is also right when the process has just been paused."""
        return not self.ended and not self.inherited and _now() < self._expires_at

    def confirmed(self) -> None:
        self.stale_at = time.monotonic() + renewal_interval(self.ttl) + renewal_attempt(self.ttl)

    def end(self, error: Exception | None) -> None:
        if error and self.id and not self.ended:
            self.release_later()  # The cluster may still have the lease.
        super().end(self.lost(error) if isinstance(error, StoreError) else error)

    async def run(self) -> None:
        await self.grant()
        self.description = f"lease {self.id}"
        self.confirmed()
        self.set_ready()

    async def grant(self) -> None:
        sent = _now()
        request = pb.LeaseGrantRequest(namespace=self.namespace, ttl_ms=round(self.ttl * 1000))
        self.id = (await self.session.call(_GRANT, request, None, max(1, renewal_attempt(self.ttl)))).lease_id
        remaining = self.ttl
        if _now() - sent > self.ttl / 3:  # A failover has used up much of the TTL.
            sent = _now()
            remaining = await self.renew()
        self._renewed_at, self._expires_at = sent, sent + remaining
        self.spawn(self._keep_alive)
        self.spawn(self._expire)

    async def renew(self) -> float:
        """Renews once, and returns the remaining seconds."""
        request = pb.LeaseKeepAliveRequest(namespace=self.namespace, lease_ids=[self.id])
        result = (await self.call_renewal(_KEEP_ALIVE, request)).results[0]
        if result.ttl_ms <= 0:
            raise StoreError("LEASE_NOT_FOUND", f"lease {self.id} has expired or was revoked")
        return result.ttl_ms / 1000

    async def call_renewal[R: Message](self, method: Method[R], request: Message) -> R:
        """After an outage, waits for one member for up to half of the time that the lease has left."""
        return await self.session.renew(
            method, request, renewal_attempt(self.ttl), lambda: (self._expires_at - _now()) / 2
        )

    async def _keep_alive(self) -> None:
        failures = 0
        while True:
            await asyncio.sleep(self._renewed_at + renewal_interval(self.ttl) - _now())
            sent = _now()
            try:
                remaining = await self.renew()
            except StoreError as error:
                if error.code in ("LEASE_NOT_FOUND", "LOCK_NOT_HELD", "PERMISSION_DENIED"):
                    raise
                self._renewal_error = error
                failures += 1
                await asyncio.sleep(backoff(failures, min(1, self.ttl / 10)))
            else:
                self.check_valid()  # A late response must not revive a lease that the application saw as lost.
                self._renewed_at, self._expires_at = sent, sent + remaining
                self._renewal_error, failures = None, 0
                self.confirmed()

    async def _expire(self) -> None:
        while True:
            self.check_valid()
            await asyncio.sleep(min(self._expires_at - _now(), _MAX_INTERVAL_SECONDS))

    def check_valid(self) -> None:
        if not self.valid():
            raise self._expired()

    def _expired(self) -> StoreError:
        cause = self._renewal_error or "no response"
        return StoreError("LEASE_NOT_FOUND", f"lease {self.id} was not renewed within its TTL ({cause})")

    async def shut_down(self) -> None:
        self.verifies &= self.ready and not self.ended
        if self.verifies and not self.valid():
            self.end(self._expired())
        await super().shut_down()

    def lost(self, error: StoreError) -> StoreError:
        """Returns the error for the application."""
        return error

    async def release(self) -> None:
        try:
            if self.id:
                request = pb.LeaseRevokeRequest(namespace=self.namespace, lease_id=self.id)
                await self.session.call(_REVOKE, request, max_wait=self.release_wait)
        except StoreError as error:
            if error.code != "LEASE_NOT_FOUND":
                raise
            if self.verifies and not self.closed:
                self.error = self.error or self.lost(error)
