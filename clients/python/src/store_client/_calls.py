"""Unary calls with failover and idempotent retries."""

import asyncio
import os
import threading
import time
from collections import OrderedDict
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager, closing
from typing import Any

from google.protobuf.message import Message

from ._certificate import Certificate
from ._connection import PING, Connection, Method, Requests, Stream
from ._errors import FINAL, TRANSPORT, UNKNOWN, MovedError, StoreError
from ._members import LONGEST_WAIT_SECONDS, Members
from ._monitor import HEAD_START_SECONDS
from ._retries import action, backoff, is_transient, requested_delay
from ._settings import DAY, Metadata, Settings, check_range
from ._threads import Attempts
from .v1.common_pb2 import OperationId

_MAX_REQUEST_BYTES = 1536 << 10
_MAX_WRITES_IN_FLIGHT = 4096
# Members keep a write's response for ten minutes. A later retry could be applied a second time.
_MAX_WRITE_SECONDS = 540.0
# An attempt with less time would probably time out, and so turn a definite failure into an unknown outcome.
_MIN_REMAINING_SECONDS = 0.05
# gRPC does not tell whether a failed request was sent. A write therefore follows a ping, unless the member has
# responded within this time. If the ping fails, the write was certainly not applied.
_FRESH_SECONDS = 0.1
# The range of the time after which the client looks for another connection if a call's own is silent.
_MIN_PATIENCE_SECONDS, _MAX_PATIENCE_SECONDS = 0.5, 5.0


def _no_wait() -> float:
    return 0


def _patience(timeout: float, attempt_limit: float = DAY) -> float:
    """The time until the Monitor pings. A renewal's attempt is a fifth of the TTL, so it gets a tenth of the TTL."""
    return max(_MIN_PATIENCE_SECONDS, min(timeout / 3, attempt_limit / 2, _MAX_PATIENCE_SECONDS)) - HEAD_START_SECONDS


def encode(request: Any) -> bytes:
    encoded: bytes = request.SerializeToString()
    if len(encoded) > _MAX_REQUEST_BYTES:
        raise StoreError("TOO_LARGE", f"the request has {len(encoded)} bytes; the limit is {_MAX_REQUEST_BYTES}")
    return encoded


class _Sequencer:
    """Numbers the writes of one client, within the window of responses that members keep (RIFL, SOSP 2015)."""

    def __init__(self) -> None:
        self._client_id = int.from_bytes(os.urandom(8), "big") or 1
        self._lock = threading.RLock()
        self._next = 1
        # Deadlines by ascending sequence number. They free a number that a KeyboardInterrupt has left behind.
        self._in_flight: OrderedDict[int, float] = OrderedDict()

    def begin(self, operation: OperationId, deadline: float) -> None:
        with self._lock:
            while self._in_flight and next(iter(self._in_flight.values())) < time.monotonic():
                self._in_flight.popitem(last=False)
            lowest = next(iter(self._in_flight), self._next)
            if self._next - lowest >= _MAX_WRITES_IN_FLIGHT:
                raise StoreError("OVERLOADED", f"this client has {_MAX_WRITES_IN_FLIGHT} writes in flight; send fewer")
            sequence, self._next = self._next, self._next + 1
            self._in_flight[sequence] = deadline
        operation.client_id, operation.sequence, operation.acknowledged_below = self._client_id, sequence, lowest

    def end(self, operation: OperationId) -> None:
        with self._lock:
            self._in_flight.pop(operation.sequence, None)


class Calls:
    """Runs calls on the caller's own thread or event loop. Thread-safe."""

    def __init__(self, settings: Settings, on_connect: Callable[[], None]) -> None:
        self.settings = settings
        self.members = Members(settings, on_connect)
        self.sequencer = _Sequencer()
        # The revision of this client's latest write. Its subscriptions start no earlier.
        self.written_revision = 0
        # An attempt's timeout and patience for most calls. Computing them would add to the cost of each get.
        self.usual_times = self.times(settings.timeout, DAY)

    def call_blocking[R: Message](self, method: Method[R], request: Any, timeout: float | None = None) -> R:
        retry = _Retry(self, method, request, timeout, DAY, _no_wait)
        try:
            while True:
                try:
                    connection, step, payload, seconds = retry.next_step()
                    response: R = connection.call_blocking(step, payload, seconds, retry.metadata, retry.due)
                    if retry.succeeded(response):
                        return response
                except StoreError as error:
                    time.sleep(retry.failed(error))
        finally:
            retry.end()

    async def call[R: Message](
        self,
        method: Method[R],
        request: Any,
        timeout: float | None = None,
        attempt_limit: float = DAY,
        max_wait: Callable[[], float] = _no_wait,
    ) -> R:
        """With `max_wait`, the call waits for one member after an outage (see Members), even beyond its timeout."""
        retry = _Retry(self, method, request, timeout, attempt_limit, max_wait)
        try:
            while True:
                try:
                    connection, step, payload, seconds = retry.next_step()
                    response: R = await connection.call(step, payload, seconds, retry.metadata, retry.due)
                    if retry.succeeded(response):
                        return response
                except StoreError as error:
                    await asyncio.sleep(retry.failed(error))
        finally:
            retry.end()

    async def renew[R: Message](
        self, method: Method[R], request: Any, attempt: float, max_wait: Callable[[], float]
    ) -> R:
        """Sends a renewal or a heartbeat. It moves on after each `attempt`, but still accepts a late response."""
        retry = _Retry(self, method, request, 3 * attempt, attempt, max_wait)
        retry.attempt_seconds = attempt
        attempts: Attempts[R] = Attempts()
        try:
            retry.claim(True)
            while True:
                try:
                    connection, step, payload, seconds = retry.next_step()
                    call = connection.call(step, payload, seconds + 2 * attempt, retry.metadata, retry.due)
                    if (response := await attempts.add(call, asyncio.sleep(seconds))) is not None:
                        return response
                    raise StoreError("DEADLINE_EXCEEDED", f"{connection.endpoint}: no response in time")
                except StoreError as error:
                    await asyncio.sleep(retry.failed(error))
        finally:
            attempts.cancel()
            retry.end()

    def attempt_seconds(self, timeout: float, limit: float) -> float:
        """The timeout of one attempt, which leaves each further endpoint a share.

        The Monitor ends an attempt earlier if its connection is silent and another one responds.
        """
        shares = min(3, len(self.settings.endpoints))
        return min(limit, max(0.5, timeout / shares)) if shares > 1 else timeout

    def times(self, timeout: float, limit: float) -> tuple[float, float]:
        return self.attempt_seconds(timeout, limit), _patience(timeout, limit)

    def due(self, connection: Connection) -> float:
        """The time at which a stream that has just been opened on the connection should have responded."""
        wait = self.members.wait_seconds(connection, LONGEST_WAIT_SECONDS)
        return time.monotonic() + max(wait, _patience(self.settings.timeout))

    @asynccontextmanager
    async def attempt(self, long_lived: bool) -> AsyncIterator[tuple[Connection, Metadata]]:
        """Provides a connection that has just responded and the token, for a stream or a lock wait.

        Records a failure, and raises MovedError instead if the cause has already been replaced.
        """
        connection, token = self.members.pick(long_lived), self.settings.token.metadata(0)
        try:
            wait = self.members.wait_seconds(connection, LONGEST_WAIT_SECONDS)
            timeout = max(wait, self.attempt_seconds(self.settings.timeout, 3))
            await connection.call(PING, b"", timeout, (), self.due(connection))
            yield connection, token
        except MovedError:
            raise
        except StoreError as error:
            closed = error.code in TRANSPORT and (connection.outdated or connection.forked)
            if closed or self.renewed(error, connection, token):
                raise MovedError from None
            self.members.failed(connection, error, LONGEST_WAIT_SECONDS)
            raise

    @asynccontextmanager
    async def stream[R: Message](
        self, method: Method[R], requests: Requests
    ) -> AsyncIterator[tuple[Connection, Stream[R]]]:
        async with self.attempt(method.long_lived) as (connection, token):
            with closing(connection.stream(method, requests, token)) as stream:
                stream.expect(self.due(connection))
                yield connection, stream

    def renewed(self, error: StoreError, connection: Connection, token: Metadata) -> bool:
        """Whether the error is the refusal of a credential that has since been replaced."""
        return action(error.code) == "renewed" and (
            self.members.credential_replaced(connection) or self.settings.token.metadata(0) != token
        )


class _Retry:
    """The retry state of one call. It does no network I/O, so blocking and asyncio calls share it."""

    metadata: Metadata = ()
    due = 0.0
    # The credentials of the latest attempt. Members recognize an operation id only from the same caller.
    _token: Metadata = ()
    _certificate: Certificate | None = None
    # The connection of the step in flight; None if the step failed before it was started.
    _connection: Connection | None = None
    _pinging = False
    _waiting = False
    _claims = False
    _pinged: Connection | None = None
    _failures = 0
    _maybe_applied = False
    # The latest error other than a timeout, which usually explains more.
    _cause: StoreError | None = None

    def __init__(
        self,
        calls: Calls,
        method: Method[Any],
        request: Any,
        timeout: float | None,
        limit: float,
        max_wait: Callable[[], float],
    ) -> None:
        if timeout is None:
            timeout = calls.settings.timeout
        else:
            check_range("timeout", timeout, 0.001, DAY, "seconds")
        if method.write:
            timeout = min(timeout, _MAX_WRITE_SECONDS)
        self._calls = calls
        self._method = method
        self._request = request
        self._max_wait = max_wait
        self._deadline = time.monotonic() + timeout
        usual = timeout == calls.settings.timeout and limit == DAY
        self.attempt_seconds, self._patience = calls.usual_times if usual else calls.times(timeout, limit)

    def next_step(self) -> tuple[Connection, Method[Any], bytes, float]:
        """Returns the connection, method, request and timeout of the next gRPC call."""
        calls, write = self._calls, self._method.write
        self._connection = None
        if write and not self._request.operation.sequence:
            calls.sequencer.begin(self._request.operation, self._deadline)
        payload = encode(self._request)
        connection = self._connection = calls.members.pick()
        now = time.monotonic()
        wait = calls.members.wait_seconds(connection, self._max_wait())
        self._waiting = wait > 0
        seconds = max(wait, min(self.attempt_seconds, self._deadline - now))
        self.due = now + max(wait, self._patience)
        self._pinging = write and connection is not self._pinged and now - connection.responded_at > _FRESH_SECONDS
        if self._pinging:
            self.metadata = ()
            return connection, PING, b"", seconds
        certificate = connection.credentials.tls.certificate
        if not self._maybe_applied:
            self._token, self._certificate = calls.settings.token.metadata(), certificate
        elif not self._token and certificate and self._certificate and certificate.names != self._certificate.names:
            self._connection = None
            raise StoreError("UNAUTHENTICATED", "the client certificate was replaced with one for another identity")
        self.metadata = self._token
        return connection, self._method, payload, seconds

    def succeeded(self, response: Any) -> bool:
        """Returns whether the response is the result of the call."""
        if self._pinging:
            self._pinged = self._connection
            return False
        if self._method.write:
            self._calls.written_revision = max(self._calls.written_revision, response.header.revision)
        return True

    def failed(self, error: StoreError) -> float:
        """Returns the delay before the next attempt, or raises the error of the call."""
        settings = self._calls.settings
        forked = self._connection is not None and self._connection.forked
        self.claim(forked or (self._claims and error.code == "DEADLINE_EXCEEDED"))
        self._failures += not forked
        self._pinged = None
        renewed = False
        if connection := self._connection:
            self._calls.members.failed(connection, error, self._max_wait())
            # A write that may have been applied keeps its token, so only a renewed certificate can help it.
            token = settings.token.metadata(0) if self._maybe_applied else self.metadata
            renewed = self._calls.renewed(error, connection, token)
            if connection.outdated:
                self._patience *= 3  # The call's own response may have delayed the ping, on a slow network.
            self._maybe_applied |= self._method.write and not self._pinging and error.code in UNKNOWN
        if error.code != "DEADLINE_EXCEEDED" and not (self._cause and "refused" in error.message):
            self._cause = error
        if self._waiting and error.code == "DEADLINE_EXCEEDED":
            # The next member gets an attempt at once, because little of the TTL is left.
            self._deadline = max(self._deadline, time.monotonic() + self.attempt_seconds)
            self._failures = 1
        retries = self._failures - len(settings.endpoints)
        delay = 0.0 if retries < 0 and error.code != "OVERLOADED" else backoff(max(0, retries), 0.5)
        delay = max(delay, requested_delay(error))
        in_time = time.monotonic() + delay + _MIN_REMAINING_SECONDS < self._deadline
        if in_time and (renewed or is_transient(error)):
            return delay
        raise self._final(error) from None

    def _final(self, last: StoreError) -> StoreError:
        code, message = last.code, last.message
        if self._cause and self._cause.message != message:
            message += f"; before: {self._cause}"
        unknown = self._maybe_applied and code not in FINAL
        if unknown and code not in UNKNOWN:
            code, message = "OUTCOME_UNKNOWN", f"the last attempt failed with {code}: {message}"
        elif self._method.write and not unknown and code in TRANSPORT:
            code = "UNREACHABLE"
        return StoreError(code, message, last.details, unknown)

    def claim(self, claims: bool) -> None:
        """Sets whether a fork waits for this call."""
        process, self._claims = self._calls.members.process, claims
        (process.claim if claims else process.unclaim)(self)

    def end(self) -> None:
        if self._claims:
            self.claim(False)
        if self._method.write:
            self._calls.sequencer.end(self._request.operation)
