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
    """A failed request. Match on `code` and `details`, not on the message.

    If `outcome_unknown` is true, the write may have taken effect, or may still do so.
    """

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


class MovedError(StoreError):
    """Ends a stream that continues at once on a newer connection. Applications never see it."""

    def __init__(self) -> None:
        super().__init__("CONNECTION_LOST", "the client has replaced the connection")


def client_closed() -> StoreError:
    return StoreError("CANCELED", "the client is closed; create a new one")
