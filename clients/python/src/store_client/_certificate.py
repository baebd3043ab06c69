"""Reads the few fields of an X.509 certificate that the client needs. The standard library has no parser."""

import base64
import re
from collections.abc import Iterator
from datetime import UTC, datetime
from typing import NamedTuple

_COMMON_NAME = bytes.fromhex("550403")
_ALTERNATIVE_NAMES = bytes.fromhex("551d11")
_ED25519 = bytes.fromhex("2b6570")
_VERSION_TAG, _EXTENSIONS_TAG = 0xA0, 0xA3


class Certificate(NamedTuple):
    """A client certificate. Two with the same `names` authenticate the same caller."""

    names: tuple[bytes, ...]
    expires: datetime
    ed25519: bool


def parse(pem: bytes) -> Certificate:
    """Parses the first certificate of a chain, or raises ValueError."""
    try:
        encoded = re.findall(b"-----BEGIN [A-Z0-9 ]*CERTIFICATE-----([^-]*)", pem)[0]
        fields = list(_elements(_values(_values(base64.b64decode(encoded))[0])[0]))
        validity, subject, key = [value for tag, value in fields if tag != _VERSION_TAG][3:6]
        attributes = [_values(attribute) for part in _values(subject) for attribute in _values(part)]
        extensions = [
            _values(one) for tag, value in fields if tag == _EXTENSIONS_TAG for one in _values(_values(value)[0])
        ]
        names = [one[-1] for one in attributes + extensions if one[0] in (_COMMON_NAME, _ALTERNATIVE_NAMES)]
        end = _values(validity)[1].decode()
        expires = datetime.strptime(end, "%y%m%d%H%M%SZ" if len(end) == 13 else "%Y%m%d%H%M%SZ")
        algorithm = _values(_values(key)[0])[0]
    except IndexError:
        raise ValueError("a field is missing") from None
    return Certificate(tuple(names), expires.replace(tzinfo=UTC), algorithm == _ED25519)


def _values(der: bytes) -> list[bytes]:
    return [value for _, value in _elements(der)]


def _elements(der: bytes) -> Iterator[tuple[int, bytes]]:
    offset = 0
    while offset < len(der):
        tag, size = der[offset], der[offset + 1]
        offset += 2
        if size > 0x7F:
            digits = der[offset : offset + (size & 0x7F)]
            size, offset = int.from_bytes(digits, "big"), offset + len(digits)
        if offset + size > len(der):
            raise ValueError("a field is cut off")
        yield tag, der[offset : offset + size]
        offset += size
