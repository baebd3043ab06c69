"""Locks and elections. An election is a lock whose holder publishes a value."""

import math
import os
import queue
import re
import socket
import time

from ._calls import encode
from ._connection import Method, Requests
from ._errors import MovedError, StoreError
from ._kv import to_bytes
from ._lease import LeaseKeeper
from ._session import Feed, Session
from ._settings import DAY, check_range
from ._threads import Attempts
from ._values import Leader
from .v1 import lock_pb2 as pb

# The lease and the owner make this call idempotent. An operation id would hold back the client's window during a wait.
_LOCK = Method("Locks/Lock", pb.LockResponse, long_lived=True)
_RENEW = Method("Locks/RenewLock", pb.RenewLockResponse)
_OBSERVE = Method("Locks/ObserveLock", pb.ObserveLockResponse, long_lived=True)

_TAKEOVER_SECONDS = 10.0


class LockHolder(LeaseKeeper):
    """One acquisition, on a lease of its own, so that two acquisitions in one process exclude each other.

    Revoking the lease releases the lock or leaves the queue. It also stops a request that is still in flight from
    creating an entry later.
    """

    released_at_exit = True

    def __init__(self, session: Session, name: str, value: str | bytes, ttl: float, wait: float | None) -> None:
        super().__init__(session, ttl)
        if wait is not None:
            check_range("wait", wait, 0, 365 * DAY, "seconds")
        self.description = f"lock {name}"
        self.name = name
        self.token = 0
        self._owner = f"{re.sub('[^A-Za-z0-9._-]', '-', socket.gethostname())[:100]}:{os.getpid()}"
        self._value = to_bytes(value)
        self._wait_ends = math.inf if wait is None else time.monotonic() + wait
        self._requests: Attempts[pb.LockResponse] = Attempts()
        self._sent = 0

    async def run(self) -> None:
        await self.grant()
        self.connected(current=False)
        try:
            await self.keep_streaming(self._request)
        finally:
            self._requests.cancel()
        self.check_valid()
        self.confirmed()
        self.set_ready()

    async def _request(self) -> bool:
        try:
            async with self.session.attempt(_LOCK.long_lived) as (connection, token):
                self.connected(current=False)
                wait = min(DAY, max(0, self._wait_ends - time.monotonic()))
                request = pb.LockRequest(
                    namespace=self.namespace,
                    name=self.name,
                    owner=self._owner,
                    lease_id=self.id,
                    value=self._value,
                    wait_ms=math.ceil(wait * 1000),
                )
                timeout = wait + self.session.attempt_seconds(self.session.settings.timeout, DAY)
                # The cancellation of a request removes its queue entry, unless a newer one has taken that over.
                self._requests.cancel(_TAKEOVER_SECONDS)
                self._sent += 1
                call = connection.call(_LOCK, encode(request), timeout, token, self.session.due(connection))
                response = await self._requests.add(call, connection.changed.wait(lambda: connection.outdated))
                if response is None:
                    raise MovedError
        except StoreError as error:
            if error.code == "WAIT_TIMEOUT" and time.monotonic() < self._wait_ends:
                return False  # One request waits for at most a day.
            if error.code == "LOCK_LOST" and self._sent > 1 and self._in_time():
                raise MovedError from None  # A slow member has handled an earlier request after this one.
            raise
        self.token = response.token
        return True

    def _in_time(self) -> bool:
        return time.monotonic() < self._wait_ends + self.session.settings.timeout

    def can_retry(self, error: StoreError) -> bool:
        return super().can_retry(error) and (self.ended or self._in_time())

    def lost(self, error: StoreError) -> StoreError:
        if error.code != "LEASE_NOT_FOUND":
            return error
        return StoreError("LOCK_LOST", f"{error.message}; acquire {self.description} again")

    async def release(self) -> None:
        if self.verifies and not self.error and not self.closed:
            try:  # An operator may have released the lock since the last renewal.
                await self.session.call(_RENEW, self._renewal(), min(1, self.session.settings.timeout))
            except StoreError as error:
                if error.code in ("LOCK_NOT_HELD", "LEASE_NOT_FOUND"):
                    self.error = self.lost(error)
        await super().release()

    async def renew(self) -> float:
        if not self.token:
            return await super().renew()
        # Unlike a keepalive, this fails if an operator has released the lock and left its lease.
        return (await self.call_renewal(_RENEW, self._renewal())).ttl_ms / 1000

    def _renewal(self) -> pb.RenewLockRequest:
        return pb.RenewLockRequest(
            namespace=self.namespace, name=self.name, owner=self._owner, lease_id=self.id, token=self.token
        )


class Observer(Feed[Leader | None]):
    """Follows the leader of an election."""

    def __init__(self, session: Session, name: str) -> None:
        super().__init__(session, f"the observer of {name}", latest_only=True)
        self._request = encode(pb.ObserveLockRequest(namespace=self.namespace, name=name))
        self._revision = 0
        self._leader: Leader | None = None

    async def run(self) -> None:
        await self.keep_streaming(self._stream)

    async def _stream(self) -> None:
        requests: Requests = queue.SimpleQueue()
        requests.put(self._request)
        requests.put(None)
        async with self.session.stream(_OBSERVE, requests) as (_, stream):
            while True:
                self._receive(await stream.read())

    def _receive(self, response: pb.ObserveLockResponse) -> None:
        if response.header.revision < self._revision:
            raise StoreError("REVISION_NOT_REACHED", "the member lags behind the previous one")
        self.connected()
        self._revision = response.header.revision
        leader = Leader(response.holder.value, response.holder.token) if response.HasField("holder") else None
        if leader != self._leader or not self.ready:
            self._leader = leader
            self.items.append(leader)
            self.set_ready()
