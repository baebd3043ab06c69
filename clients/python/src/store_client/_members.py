"""Chooses the connection for each attempt.

An endpoint is an address, not a member. It may be a balancer or a name with several addresses, so a new connection to
the same endpoint may reach another member.
"""

import math
import time
from collections.abc import Callable
from secrets import choice

from . import _process
from ._addresses import Addresses
from ._connection import Connection
from ._errors import StoreError, client_closed
from ._retries import action
from ._settings import Settings

_AVOID_SECONDS = {"UNREACHABLE": 1.0, "DEADLINE_EXCEEDED": 5.0}
# A balancer may pass a connection to the one member that is down, so a single refusal is no outage.
_REFUSALS_OF_AN_OUTAGE = 3
# The limit of every wait after an outage, and the only one for streams.
LONGEST_WAIT_SECONDS = 20.0
# The errors of a member that is still starting.
_STARTING = {"NO_LEADER", "NOT_READY", "REVISION_NOT_REACHED"}


class Pace:
    """Spaces out new connections, so that a cluster in trouble gets no storm of them."""

    def __init__(self, longest: float) -> None:
        self._longest = longest
        self._pause = 0.0
        self._allowed_at = self._asked_at = -math.inf

    def allows(self) -> bool:
        now = time.monotonic()
        if now - self._asked_at > 15:
            self.reset()
        self._asked_at = now
        if now - self._allowed_at < self._pause:
            return False
        self._allowed_at, self._pause = now, min(self._longest, max(0.35, self._pause * 1.5))
        return True

    def reset(self) -> None:
        self._pause = 0


class Members:
    """The connections of one client. It stays with a connection until that fails. Thread-safe.

    Long-lived calls have connections of their own, so that they cannot use up a member's limit of streams for
    heartbeats and requests.

    After an outage, in which all members were unreachable, the client waits for the first member that it reaches. A
    restarted cluster is busy with reconnects, and leaving would add one. The member may also hang, so each caller
    limits the wait with its `max_wait`, in seconds from the start of the wait.
    """

    def __init__(self, settings: Settings, on_connect: Callable[[], None]) -> None:
        self.process = _process.current
        self.process.check_usable()
        self.settings = settings
        self.closed = False
        self._on_connect = on_connect
        self._addresses = {endpoint: Addresses(endpoint) for endpoint in settings.endpoints}
        # The rest changes only under the process's lock.
        self.connections: set[Connection] = set()
        self._preferred = choice(settings.endpoints)  # The clients of a fleet then spread over the members.
        # The connections that new calls may use, by endpoint and `long_lived`.
        self._current: dict[tuple[str, bool], Connection] = {}
        self._unreachable: set[str] = set()  # Since the last attempt that had another result.
        self._refusals = 0  # Likewise.
        self._awaited = "", -math.inf  # An endpoint, and the start of the wait.
        self._avoid_until = dict.fromkeys(settings.endpoints, 0.0)
        self._pace = Pace(LONGEST_WAIT_SECONDS)

    def pick(self, long_lived: bool = False) -> Connection:
        connection = self._current.get((self._preferred, long_lived))
        if connection and not connection.retired and not connection.failed:
            return connection
        with self.process.lock:
            connection = self.current(long_lived)
            if connection and not (connection.failed and self._pace.allows()):
                connection.failed = False
                return connection
            connection = self._current[self._preferred, long_lived] = self.connect(self._preferred, long_lived)
            if self._refusals >= _REFUSALS_OF_AN_OUTAGE and self._unreachable.issuperset(self.settings.endpoints):
                self._unreachable.remove(self._preferred)
                self._awaited = self._preferred, time.monotonic()
            return connection

    def current(self, long_lived: bool) -> Connection | None:
        connection = self._current.get((self._preferred, long_lived))
        return None if connection is None or connection.retired else connection

    def is_current(self, connection: Connection) -> bool:
        return self._current.get((connection.endpoint, connection.long_lived)) is connection

    def connect(self, endpoint: str, long_lived: bool) -> Connection:
        """Opens a connection, which no call uses yet."""
        with self.process.lock:
            if self.closed or self.process.exiting:
                raise client_closed()
            self.process.check_usable()
            connection = Connection(self.process, self.settings, self._addresses[endpoint], long_lived)
            self.connections = {connection, *(other for other in self.connections if not other.retired)}
            self._on_connect()
            return connection

    def adopt(self, connection: Connection) -> None:
        """Sends new calls to a connection that has responded."""
        with self.process.lock:
            self._current[connection.endpoint, connection.long_lived] = connection
            self._preferred = connection.endpoint
            self._awaited = "", -math.inf

    def drop(self, connection: Connection) -> None:
        """Sends no more calls to a connection. The Monitor closes it after its last one."""
        with self.process.lock:
            if self.is_current(connection):
                del self._current[connection.endpoint, connection.long_lived]

    def wait_seconds(self, connection: Connection, max_wait: float) -> float:
        """How much longer a caller waits for this connection after an outage; 0 if it does not."""
        awaited, since = self._awaited
        if connection.endpoint != awaited:
            return 0
        return max(0, since + min(max_wait, LONGEST_WAIT_SECONDS) - time.monotonic())

    def failed(self, connection: Connection, error: StoreError, max_wait: float) -> None:
        """Records a failure, and moves to another connection if that may help."""
        if connection.retired or action(error.code) != "move":
            return
        with self.process.lock:
            if not self.is_current(connection) or (error.code in _STARTING and self.wait_seconds(connection, max_wait)):
                return
            endpoint = connection.endpoint
            if endpoint == self._awaited[0]:
                self._awaited = "", -math.inf
            if error.code != "UNREACHABLE" or connection.responded_at > -math.inf:
                self._unreachable.clear()
                self._refusals = 0
            self.avoid(connection, _AVOID_SECONDS.get(error.code, 0))
            connection.failed = True
            if error.code == "UNREACHABLE":
                # The next attempt gets a new channel, which connects at once instead of after gRPC's backoff.
                self._unreachable.add(endpoint)
                self._refusals += 1
                connection.retire(error.message)
            elif error.code == "CONNECTION_LOST":
                self.drop(connection)  # gRPC would reconnect to the same address, with the same certificate.
            elif error.code == "DEADLINE_EXCEEDED":
                self.suspect(endpoint)
            if endpoint == self._preferred:
                self._preferred = self.after(endpoint)

    def avoid(self, connection: Connection, seconds: float) -> None:
        connection.avoid_address()
        self._avoid_until[connection.endpoint] = time.monotonic() + seconds

    def suspect(self, endpoint: str) -> None:
        """Has the Monitor check all connections to an endpoint."""
        for connection in self.connections:
            if connection.endpoint == endpoint:
                connection.suspected_at = time.monotonic()

    def after(self, endpoint: str) -> str:
        endpoints = self.settings.endpoints
        start = endpoints.index(endpoint) + 1
        candidates = endpoints[start:] + endpoints[:start]
        return next((other for other in candidates if self._avoid_until[other] <= time.monotonic()), candidates[0])

    def credential_replaced(self, connection: Connection) -> bool:
        """After a refusal: whether the certificate files have changed. The connection is then replaced at once."""
        if connection.credentials.tls == self.settings.credentials(0).tls:
            return False
        self.drop(connection)
        return True

    def close(self) -> None:
        with self.process.lock:
            self.closed = True
        for connection in self.connections:
            connection.close()
