"""What a caller learns about instances: which are new, and which cannot be reached."""

import contextlib
import errno
import itertools
import random
import socket
import sys
import time
from collections.abc import Container, Sequence
from typing import NamedTuple

from ._values import Instance

DEFAULT_SLOW_START_SECONDS = 10.0
# The share of its weight with which an instance starts.
_COLD = 0.1
# The avoidance of an instance doubles with each failed connection.
_FIRST_AVOIDANCE_SECONDS = 2.0
_MAX_DOUBLINGS = 4
_DRAWS = 16
# Each failed connection can take the caller's whole connection timeout.
_MAX_REFUSALS = 10
_PROBE_SECONDS = 1.0
# The errors of urllib3, requests, HTTPX and aiohttp for a connection that was not made. They need not be installed.
_CONNECT_ERRORS = frozenset(
    (
        "NewConnectionError",
        "ConnectTimeoutError",
        "ConnectError",
        "ConnectTimeout",
        "ClientConnectorError",
        "ConnectionTimeoutError",
    )
)


class Backend:
    """The state of one instance. Threads race only over how long it is avoided."""

    def __init__(self, revision: int) -> None:
        self.revision = revision
        self.started = time.monotonic()  # In the future while the instance is avoided.
        self.failures = 0

    def unreachable(self) -> None:
        if self.started <= (now := time.monotonic()):
            self.started = now + _FIRST_AVOIDANCE_SECONDS * 2 ** min(self.failures, _MAX_DOUBLINGS)
            self.failures += 1

    def reachable(self) -> None:
        if self.failures:
            self.failures, self.started = 0, min(self.started, time.monotonic())

    def warmth(self, now: float, slow_start: float) -> float:
        """The share of its weight that the instance has; 0 while it is avoided."""
        return 0 if self.started > now else min(1, max(_COLD, (now - self.started) / slow_start))


class Candidate(NamedTuple):
    instance: Instance
    weight: int
    backend: Backend


class Candidates:
    """The instances of one target. A tier gets picks while all instances before it are avoided."""

    def __init__(self, tiers: Sequence[Sequence[Candidate]], slow_start: float) -> None:
        self.tiers = tiers
        self._slow_start = slow_start
        self._weights = list(itertools.accumulate(one.weight for one in tiers[0]))
        self._oldest = min((one.backend for one in tiers[0]), key=lambda backend: backend.started, default=None)

    def pick(self, chance: random.Random, refused: Container[Backend] = ()) -> Candidate | None:
        """Returns None if there is no instance, except those to which the call could not connect."""
        if self._oldest is None:
            return None
        now = time.monotonic()
        warmest = self._oldest.warmth(now, self._slow_start)
        for _ in range(_DRAWS):
            one = chance.choices(self.tiers[0], cum_weights=self._weights)[0]
            if chance.random() * warmest < one.backend.warmth(now, self._slow_start) and one.backend not in refused:
                return one
        for even_avoided, tier in itertools.product((False, True), self.tiers):
            rest = [one for one in tier if one.backend not in refused and (even_avoided or one.backend.started <= now)]
            if rest:
                return chance.choices(rest, [one.weight for one in rest])[0]
        return None


class Attempts:
    """The attempts of one call, which goes to another instance only if it has not reached any."""

    def __init__(self, candidates: Candidates, first: Candidate, chance: random.Random) -> None:
        self._candidates, self._current, self._chance = candidates, first, chance
        self._refused: set[Backend] = set()
        self._handled = sys.exception()

    @property
    def instance(self) -> Instance:
        return self._current.instance

    def succeeded[T](self, result: T) -> T:
        self._current.backend.reachable()
        return result

    def move_on(self) -> bool:
        """Returns whether there is another attempt after a failed connection. It may block for a second."""
        with contextlib.suppress(OSError):
            socket.create_connection((self.instance.address, self.instance.port), _PROBE_SECONDS).close()
            return False  # The connection was another one, as after a redirect, so the request may have arrived.
        self._current.backend.unreachable()
        self._refused.add(self._current.backend)
        other = self._candidates.pick(self._chance, self._refused) if len(self._refused) < _MAX_REFUSALS else None
        self._current = other or self._current
        return other is not None

    def is_failed_connection(self, error: BaseException) -> bool:
        """The outermost error that names a cause decides. One that was being handled before the call is not its own."""
        seen: list[BaseException | None] = [None, self._handled]
        cause: BaseException | None = error
        while cause is not None and cause not in seen:
            if isinstance(cause, ConnectionRefusedError | socket.gaierror):
                return True
            if any(kind.__name__ in _CONNECT_ERRORS for kind in type(cause).__mro__):
                return True
            if isinstance(cause, ConnectionError | TimeoutError) or getattr(cause, "errno", None):
                return getattr(cause, "errno", None) == errno.ENETUNREACH
            seen.append(cause)
            cause = cause.__cause__ or cause.__context__
        return False
