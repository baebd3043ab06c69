"""The client's exception, and the properties of the codes in docs/reference/errors.md."""

import logging
from collections.abc import Mapping

log = logging.getLogger("store_client")

# The member did not respond.
TRANSPORT = {"UNREACHABLE", "CONNECTION_LOST", "DEADLINE_EXCEEDED"}
# The attempt may have been applied.
UNKNOWN = {"CONNECTION_LOST", "DEADLINE_EXCEEDED", "OUTCOME_UNKNOWN", "STALE_OPERATION", "CANCELED", "INTERNAL"}
# The state machine's result for the operation id, which therefore also covers all earlier attempts.
FINAL = {"ALREADY_APPLIED", "LEASE_NOT_FOUND", "INSTANCE_NOT_FOUND", "LOCK_NOT_HELD", "RESULT_TOO_LARGE"}


class StoreError(Exception):
    """A failed request. Match on the subclass, or on `code` and `details`, not on the message.

    If `outcome_unknown` is true, the write may have taken effect, or may still do so.
    """

    def __new__(cls, code: str = "", *arguments: object, **options: object) -> StoreError:
        """Chooses the subclass for the code."""
        unknown = options.get("outcome_unknown") or any(arguments[2:3])
        chosen = OutcomeUnknownError if unknown else _CLASSES.get(code, cls)
        return Exception.__new__(chosen if cls is StoreError else cls)

    def __init__(
        self, code: str, message: str, details: Mapping[str, str] | None = None, outcome_unknown: bool = False
    ) -> None:
        super().__init__(code, message)
        self.code = code
        self.message = message
        self.details = dict(details or {})
        self.outcome_unknown = outcome_unknown

    @property
    def not_applied(self) -> bool:
        """Whether it is certain that the request changed nothing."""
        return not self.outcome_unknown and self.code != "ALREADY_APPLIED"

    def __str__(self) -> str:
        return f"{self.code}: {self.message}" + (" (the write may have been applied)" if self.outcome_unknown else "")


class UnavailableError(StoreError):
    """No member could serve the request within the timeout. Nothing was changed, and a later call may succeed."""


class OutcomeUnknownError(StoreError):
    """The write may have taken effect, or may still do so. Read the data before you write again."""


class InvalidArgumentError(StoreError):
    """The request is malformed or too large."""


class NotFoundError(StoreError):
    """The entry, instance, lease or other object does not exist."""


class LeaseLostError(NotFoundError):
    """The lease has expired or was revoked."""


class LockLostError(StoreError):
    """The lock or the leadership is no longer held."""


class WaitTimeoutError(StoreError):
    """The lock was not granted within `wait`."""


class CompactedError(StoreError):
    """The history no longer has the revision."""


class UnauthenticatedError(StoreError):
    """The token or the certificate is wrong or has expired."""


class PermissionDeniedError(StoreError):
    """The caller lacks a permission."""


class QuotaError(StoreError):
    """The namespace has reached a quota."""


_CLASSES: dict[str, type[StoreError]] = {
    **dict.fromkeys([*TRANSPORT, "NO_LEADER", "NOT_READY", "OVERLOADED", "REVISION_NOT_REACHED"], UnavailableError),
    **dict.fromkeys(["INVALID_ARGUMENT", "DUPLICATE_KEY", "TOO_LARGE"], InvalidArgumentError),
    **{f"{name}_NOT_FOUND": NotFoundError for name in ("KEY", "INSTANCE", "CONFIG", "VERSION")},
    **dict.fromkeys(["LOCK_LOST", "LOCK_NOT_HELD"], LockLostError),
    **dict.fromkeys(["QUOTA_EXCEEDED", "QUOTA_RATE"], QuotaError),
    "OUTCOME_UNKNOWN": OutcomeUnknownError,
    "LEASE_NOT_FOUND": LeaseLostError,
    "WAIT_TIMEOUT": WaitTimeoutError,
    "COMPACTED": CompactedError,
    "UNAUTHENTICATED": UnauthenticatedError,
    "PERMISSION_DENIED": PermissionDeniedError,
}


class MovedError(StoreError):
    """Ends a stream that continues at once on a newer connection. Applications never see it."""

    def __init__(self) -> None:
        super().__init__("CONNECTION_LOST", "the client has replaced the connection")


def client_closed() -> StoreError:
    return StoreError("CANCELED", "the client is closed; create a new one")
