"""Chooses the member for each attempt, and detects members that hang."""

import math
import time
from secrets import choice

from . import _process
from ._connection import PING, Connection
from ._errors import RETRYABLE, TRANSPORT, StoreError, client_closed
from ._settings import Settings

_PING_SECONDS = 2.0
_AVOID_HUNG_SECONDS = 5.0
_AVOID_UNREACHABLE_SECONDS = 1.0
# The limit of every wait after an outage, and the only one for streams.
LONGEST_WAIT_SECONDS = 20.0
# The errors of a member that is still starting.
_STARTING = {"NO_LEADER", "NOT_READY", "REVISION_NOT_REACHED"}


class Members:
    """The connections of one client. It stays with a member until that member fails. Thread-safe.

    After an outage, in which all members were unreachable, the client waits for the first member that it reaches. A
    restarted cluster is busy with reconnects, and leaving would add one. The member may also hang, so each caller
    limits the wait with its `max_wait`, in seconds from the start of the wait.
    """

    def __init__(self, settings: Settings) -> None:
        self.process = _process.current
        self.process.check_usable()
        self.closed = False
        self._settings = settings
        # These four change only under the process's lock.
        self._preferred = choice(settings.endpoints)  # The clients of a fleet then spread over the members.
        self._connections: dict[str, Connection] = {}
        self._unreachable: set[str] = set()  # Since the last attempt that had another result.
        self._awaited: tuple[Connection | None, float] = (None, -math.inf)  # With the start of the wait.
        self._avoid_until = dict.fromkeys(settings.endpoints, 0.0)
        self._suspects: set[Connection] = set()

    def pick(self) -> Connection:
        connection = self._connections.get(self._preferred)
        if connection and not connection.retired:
            return connection
        with self.process.lock:
            if self.closed or self.process.exiting:
                raise client_closed()
            connection = self._connections.get(self._preferred)
            if not connection or connection.retired:
                connection = Connection(self.process, self._settings, self._preferred)
                self._connections[self._preferred] = connection
                if self._unreachable.issuperset(self._settings.endpoints):
                    self._unreachable.remove(self._preferred)
                    self._awaited = connection, time.monotonic()
            return connection

    def wait_seconds(self, connection: Connection, max_wait: float) -> float:
        """How much longer a caller waits for this connection after an outage; 0 if it does not."""
        awaited, since = self._awaited
        remaining = since + min(max_wait, LONGEST_WAIT_SECONDS) - time.monotonic()
        return max(0, remaining) if connection is awaited else 0

    def failed(self, connection: Connection, error: StoreError, max_wait: float) -> None:
        """Records a failure, and moves to the next member if that may help."""
        if error.code not in RETRYABLE or error.code == "QUOTA_RATE":
            return
        with self.process.lock:
            if error.code in _STARTING and self.wait_seconds(connection, max_wait):
                return
            if connection is self._awaited[0]:
                self._awaited = None, -math.inf
            if not connection.retired and (error.code != "UNREACHABLE" or connection.responded_at > 0):
                self._unreachable.clear()
            address, move = connection.address, True
            if connection.retired:
                # A connection that was closed for a fork says nothing about its member.
                move = self._avoid_until[address] > time.monotonic()
            elif error.code == "UNREACHABLE":
                # The next attempt gets a new channel, which connects at once instead of after gRPC's backoff.
                self._avoid_until[address] = time.monotonic() + _AVOID_UNREACHABLE_SECONDS
                self._unreachable.add(address)
                connection.retired = error.message
                self.process.start_thread(connection.close)
            elif error.code == "CONNECTION_LOST":
                connection.responded_at = min(connection.responded_at, 0)
            elif error.code == "DEADLINE_EXCEEDED" and len(self._avoid_until) > 1 and connection not in self._suspects:
                self._avoid_until[address] = time.monotonic() + _AVOID_HUNG_SECONDS
                self._suspects.add(connection)
                self.process.start_thread(lambda: self._examine(connection))
            if move and address == self._preferred:
                self._preferred = self._after(address)

    def _after(self, address: str) -> str:
        endpoints = self._settings.endpoints
        start = endpoints.index(address) + 1
        candidates = endpoints[start:] + endpoints[:start]
        return next((other for other in candidates if self._avoid_until[other] <= time.monotonic()), candidates[0])

    def _examine(self, connection: Connection) -> None:
        """Closes the connection of a hung member, which moves its streams and lock waits to another one.

        A timeout alone proves nothing: the caller's deadline may be short, or the member may wait for a hung leader.
        """
        started = time.monotonic()
        hung = False
        try:
            connection.call_blocking(PING, b"", _PING_SECONDS, ())
        except StoreError as error:
            hung = error.code in TRANSPORT and connection.responded_at < started
        self._avoid_until[connection.address] = time.monotonic() + _AVOID_HUNG_SECONDS if hung else 0
        if hung:
            connection.retired = f"{connection.address}: the member does not respond"
            connection.close()
        self._suspects.discard(connection)

    def close(self) -> None:
        with self.process.lock:
            self.closed = True
        for connection in self._connections.values():
            connection.close()
