"""Locks and elections. An election is a lock whose holder publishes a value."""

import asyncio
import math
import os
import queue
import re
import socket
import time
from contextlib import closing

from ._calls import backoff, encode
from ._connection import Method
from ._errors import StoreError
from ._kv import to_bytes
from ._lease import LeaseKeeper
from ._session import Feed, Session
from ._settings import DAY, check_range
from ._values import Leader
from .v1 import lock_pb2 as pb

# The lease and the owner make this call idempotent. An operation id would hold back the client's window during a wait.
_LOCK = Method("Locks/Lock", pb.LockResponse, long_lived=True)
_RENEW = Method("Locks/RenewLock", pb.RenewLockResponse)
_OBSERVE = Method("Locks/ObserveLock", pb.ObserveLockResponse, long_lived=True)


class LockHolder(LeaseKeeper):
    """One acquisition, on a lease of its own, so that two acquisitions in one process exclude each other.

    Revoking the lease releases the lock or leaves the queue. It also stops a request that is still in flight from
    creating an entry later.
    """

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

    async def run(self) -> None:
        await self.grant()
        self.connected()
        failures = 0
        while not self.token:
            try:
                self.token = await self._request()
            except StoreError as error:
                if not self._keeps_waiting(error, retried=failures > 0):
                    raise
                await asyncio.sleep(backoff(failures, 1))
                failures += 1
        self.check_valid()
        self.set_ready()

    async def _request(self) -> int:
        settings = self.session.settings
        async with self.session.attempt() as connection:
            wait = min(DAY, max(0, self._wait_ends - time.monotonic()))
            request = pb.LockRequest(
                namespace=self.namespace,
                name=self.name,
                owner=self._owner,
                lease_id=self.id,
                value=self._value,
                wait_ms=math.ceil(wait * 1000),
            )
            timeout = wait + self.session.attempt_seconds(settings.timeout, DAY)
            return (await connection.call(_LOCK, encode(request), timeout, settings.token.metadata(0))).token

    def _keeps_waiting(self, error: StoreError, *, retried: bool) -> bool:
        overdue = time.monotonic() - self._wait_ends
        if error.code == "WAIT_TIMEOUT":
            return overdue < 0  # One request waits for at most a day.
        # An earlier request that a slow member handles late takes the queue entry away from the current one.
        displaced = retried and error.code == "LOCK_LOST"
        return (displaced or self.can_retry(error)) and overdue < self.session.settings.timeout

    def end(self, error: Exception | None) -> None:
        if isinstance(error, StoreError) and error.code == "LEASE_NOT_FOUND":
            error = StoreError("LOCK_LOST", f"{error.message}; acquire {self.description} again")
        super().end(error)

    async def renew(self) -> float:
        if not self.token:
            return await super().renew()
        # Unlike a keepalive, this fails if an operator has released the lock and left its lease.
        request = pb.RenewLockRequest(
            namespace=self.namespace, name=self.name, owner=self._owner, lease_id=self.id, token=self.token
        )
        return (await self.call_renewal(_RENEW, request)).ttl_ms / 1000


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
        requests: queue.SimpleQueue[bytes | None] = queue.SimpleQueue()
        requests.put(self._request)
        requests.put(None)
        async with self.session.attempt() as connection:
            with closing(connection.stream(_OBSERVE, requests, self.session.settings.token.metadata(0))) as stream:
                while True:
                    self._receive(await stream.read())

    def _receive(self, response: pb.ObserveLockResponse) -> None:
        self.connected()
        if response.header.revision < self._revision:
            return  # This member lags behind the previous one.
        self._revision = response.header.revision
        leader = Leader(response.holder.value, response.holder.token) if response.HasField("holder") else None
        if leader != self._leader or not self.ready:
            self._leader = leader
            self.items.append(leader)
            self.set_ready()
