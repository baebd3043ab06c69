"""Which errors are retried, and when. A test compares the table with clients/cases/retries.tsv, which explains it."""

import random
from typing import Literal, NamedTuple

from ._errors import StoreError

Action = Literal["move", "retry", "renewed", "wait", "fail"]
Kind = Literal["call", "watch", "subscription"]


class _Row(NamedTuple):
    call: Action
    watch: Action
    subscription: Action


_MOVE = _Row("move", "move", "move")
_RETRY = _Row("retry", "retry", "retry")
_FAIL = _Row("fail", "fail", "fail")
_TABLE = {
    "UNREACHABLE": _MOVE,
    "CONNECTION_LOST": _MOVE,
    "DEADLINE_EXCEEDED": _MOVE,
    "OUTCOME_UNKNOWN": _MOVE,
    "NO_LEADER": _MOVE,
    "NOT_READY": _MOVE,
    "REVISION_NOT_REACHED": _MOVE,
    "OVERLOADED": _MOVE,
    "QUOTA_RATE": _RETRY,
    "LOGIN_SLOWED": _RETRY,
    "MEMBERSHIP_BUSY": _RETRY,
    "LEARNER_NOT_READY": _RETRY,
    "UNAUTHENTICATED": _Row("renewed", "wait", "wait"),
    "INTERNAL": _Row("fail", "retry", "retry"),
    "CANCELED": _Row("fail", "retry", "retry"),
    "PROVIDER_UNAVAILABLE": _Row("fail", "retry", "retry"),
    "PERMISSION_DENIED": _Row("fail", "fail", "retry"),
    "QUOTA_EXCEEDED": _Row("fail", "fail", "retry"),
}

# Independent of the application's seed, and different in each forked worker.
jitter = random.SystemRandom()


def action(code: str, kind: Kind = "call") -> Action:
    found: Action = getattr(_TABLE.get(code, _FAIL), kind)
    return found


def is_transient(error: StoreError) -> bool:
    """Whether the same call may succeed later, without a change by the application or an operator."""
    return action(error.code) in ("move", "retry")


def backoff(failures: int, longest: float) -> float:
    return min(longest, 0.025 * (1 << min(failures, 10))) * jitter.uniform(0.5, 1)


def requested_delay(error: StoreError) -> float:
    requested = error.details.get("retry_after_ms", "")
    return float(requested) / 1000 if requested.isdecimal() else 0
