"""Translates the status of a failed gRPC call to a StoreError."""

import re
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

from ._errors import StoreError

_CODES = {
    "UNAVAILABLE": "CONNECTION_LOST",
    # A member that is shut down resets its streams. A caller that cancels never sees the status.
    "CANCELLED": "CONNECTION_LOST",
    "UNKNOWN": "CONNECTION_LOST",
    "DEADLINE_EXCEEDED": "DEADLINE_EXCEEDED",
    "UNIMPLEMENTED": "UNIMPLEMENTED",
    "UNAUTHENTICATED": "UNAUTHENTICATED",
    "PERMISSION_DENIED": "PERMISSION_DENIED",
}
# gRPC reports these only for a call that it could not assign to any connection.
_NEVER_SENT = re.compile("failed to connect to all addresses")
_CAUSES = (
    ("refused", "nothing listens there; check the port in STORE_ENDPOINTS"),
    ("peer name|hostname verification", "the member's certificate is for another name; check STORE_SERVER_NAME"),
    ("CERTIFICATE_VERIFY_FAILED", "the member's certificate has expired or is from another CA; check STORE_CA"),
    ("WRONG_VERSION_NUMBER", "the member does not use TLS; unset STORE_CA"),
    (r"http1\.x", "this is not a member's client port; check STORE_ENDPOINTS"),
)
_TLS_HINT = "check that the port uses TLS, that STORE_CA has its CA, and that it accepts STORE_CERT or its absence"
_PLAIN_HINT = "if the member requires TLS, set STORE_CA; otherwise check the port"


def translate(status: Any, address: str, *, tls: bool, responded: bool, hint: str = "") -> StoreError:
    """Returns the error for a grpc.RpcError. `responded` tells whether the connection has ever worked."""
    message = status.details() or ""
    for name, value in status.trailing_metadata() or ():
        if name == "grpc-status-details-bin" and (info := error_info(value)):
            return StoreError(info[0], message, info[1])
    code = _CODES.get(status.code().name, "INTERNAL")
    if "gRPC message exceeds maximum size" in message:
        code = "TOO_LARGE"
    elif code == "DEADLINE_EXCEEDED":
        message = "no response in time"
    elif code == "UNIMPLEMENTED":
        message += "; this client needs the client port of a member of version 0.3.0 or newer"
    elif code == "CONNECTION_LOST" and (not responded or _NEVER_SENT.match(message)):
        # A write is sent only after a response on its connection, so no write was sent.
        causes = (cause for pattern, cause in _CAUSES if re.search(pattern, message, re.IGNORECASE))
        code, message = "UNREACHABLE", f"{next(causes, hint or (_TLS_HINT if tls else _PLAIN_HINT))} ({message})"
    return StoreError(code, f"{address}: {message}")


def error_info(status: bytes) -> tuple[str, dict[str, str]] | None:
    """Returns the reason and the metadata of Store's ErrorInfo in an encoded google.rpc.Status.

    Generated code for google.rpc would conflict with an application's googleapis-common-protos.
    """
    with suppress(ValueError):
        for detail in _messages(status, 3):
            encoded = detail.get(2, b"")
            if detail.get(1, b"").endswith(b"/google.rpc.ErrorInfo"):
                info = dict(_fields(encoded))
                if info.get(2) == b"store.dev" and info.get(1):
                    pairs = _messages(encoded, 3)
                    return info[1].decode(), {pair.get(1, b"").decode(): pair.get(2, b"").decode() for pair in pairs}
    return None


def _messages(data: bytes, wanted: int) -> list[dict[int, bytes]]:
    return [dict(_fields(value)) for number, value in _fields(data) if number == wanted]


def _fields(data: bytes) -> Iterator[tuple[int, bytes]]:
    """Yields the length-delimited fields of a message, and skips its integers."""
    offset = 0
    while offset < len(data):
        tag, offset = _varint(data, offset)
        size, offset = _varint(data, offset)
        if tag & 7 == 2 and offset + size <= len(data):
            yield tag >> 3, data[offset : offset + size]
            offset += size
        elif tag & 7 != 0:
            raise ValueError("malformed field")


def _varint(data: bytes, offset: int) -> tuple[int, int]:
    value = 0
    for index, byte in enumerate(data[offset : offset + 10]):
        value |= (byte & 0x7F) << 7 * index
        if byte < 0x80:
            return value, offset + index + 1
    raise ValueError("malformed integer")
