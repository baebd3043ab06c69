"""Validates the client's options, and reads the missing ones from the STORE_* variables."""

import codecs
import ipaddress
import os
import re
import ssl
import time
from collections.abc import Sequence
from contextlib import suppress
from datetime import UTC, datetime
from typing import NamedTuple

from . import _certificate

FilePath = str | os.PathLike[str]
Metadata = tuple[tuple[str, str], ...]

DAY = 86400.0
_DEFAULT_ENDPOINTS = "127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420"
_MAY_BE_EMPTY = ("STORE_TIMEOUT", "STORE_KEY", "STORE_INSECURE_PLAINTEXT")
_MAX_ENDPOINTS = 64
_USUAL_FILE_BYTES = 16 << 10
_MAX_FILE_BYTES = 4 << 20
_MAX_TOKEN_CHARACTERS = 48 << 10
_ADDRESS = re.compile(r"(?:http://)?(\[[0-9a-fA-F:.]{2,45}\]|[\w.-]{1,253})(?::(\d{1,5}))?/?", re.ASCII)
_NUMBER = r"([0-9]+(?:\.[0-9]+)?)"
_UNITS = {"ms": 0.001, "s": 1.0, "min": 60.0, "m": 60.0, "h": 3600.0, "d": DAY}


def check_range(name: str, value: float, low: float, high: float, unit: str = "") -> None:
    if not isinstance(value, int | float):
        raise TypeError(f"{name} must be a number{unit and ' of '}{unit}, not {type(value).__name__}")
    if not low <= value <= high:
        raise ValueError(f"{name} is {value}; it must be from {low:.12g} to {high:.12g} {unit}".rstrip())


def parse_duration(text: str) -> float:
    """Returns the seconds of a duration in the syntax of the command line."""
    plain = text.strip().lower()
    part = f"{_NUMBER} ?({'|'.join(_UNITS)}) ?"
    if len(plain) <= 64:
        if re.fullmatch(_NUMBER, plain):
            return float(plain)
        if re.fullmatch(f"(?:{part})+|p(?=.)([0-9]+d)?(t(?=.)([0-9]+h)?([0-9]+m)?({_NUMBER}s)?)?", plain):
            return sum(float(number) * _UNITS[unit] for number, unit in re.findall(part, plain))
    raise ValueError(f"STORE_TIMEOUT is {text[:64]!r}; expected a duration such as 500ms, 5s or 1m30s")


def parse_endpoints(endpoints: str | Sequence[str]) -> list[str]:
    parts = [part.strip() for part in (endpoints.split(",") if isinstance(endpoints, str) else endpoints)]
    addresses = []
    for part in filter(None, parts):
        match = _ADDRESS.fullmatch(part)
        if not match or not 0 < int(match[2] or 7400) < 65536:
            shown = part.rpartition("@")[2][:100]  # A URL may contain a password.
            raise ValueError(f"endpoint {shown!r} is invalid; expected HOST:PORT, without a user or https://")
        addresses.append(f"{match[1]}:{int(match[2] or 7400)}")
    check_range("the number of endpoints (STORE_ENDPOINTS)", len(addresses), 1, _MAX_ENDPOINTS)
    return list(dict.fromkeys(addresses))


def _read(name: str, path: str) -> str:
    if "-----BEGIN" in path:
        raise ValueError(f"{name} must be the path of a PEM file, not its content")
    try:
        with open(path, "rb") as file:
            data = file.read(_USUAL_FILE_BYTES)  # A read allocates a buffer of the size that it asks for.
            if len(data) == _USUAL_FILE_BYTES:
                data += file.read(_MAX_FILE_BYTES)
    except OSError as error:
        raise ValueError(f"cannot read the {name} file {path}: {error.strerror}") from None
    if len(data) > _MAX_FILE_BYTES:
        raise ValueError(f"the {name} file {path} is larger than 4 MiB; check the path")
    wide = data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    return data.decode("utf-16" if wide else "utf-8-sig", "replace").replace("\r\n", "\n")


def _pem(name: str, path: str, label: str) -> bytes | None:
    if not path:
        return None
    text = _read(name, path)
    ends = re.findall("-----END ([^-]*)-----", text)
    complete = any(end.endswith(label) for end in ends) and len(ends) >= text.count("-----BEGIN")
    if not complete or re.search("BEGIN ENCRYPTED|4,ENCRYPTED", text):
        raise ValueError(f"the {name} file {path} has no complete, unencrypted {label} in PEM format")
    return text.encode()


class Tls(NamedTuple):
    """The contents of the CA, key and certificate files."""

    ca: bytes | None = None
    key: bytes | None = None
    chain: bytes | None = None
    certificate: _certificate.Certificate | None = None

    def __repr__(self) -> str:
        return "Tls(...)"


class Credentials(NamedTuple):
    """The credentials at one time. The client replaces a connection once they differ from those at its start."""

    tls: Tls
    token: Metadata


def _load_tls(ca: str, key: str, cert: str, previous: Tls) -> Tls:
    def read() -> tuple[bytes | None, bytes | None, bytes | None]:
        chain = _pem("cert", cert, "CERTIFICATE")
        return _pem("CA", ca, "CERTIFICATE"), _pem("key", key, "PRIVATE KEY"), chain

    pems = read()
    if pems == previous[:3]:
        return previous
    if os.path.isfile(cert) and os.path.isfile(key):
        try:
            ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_cert_chain(cert, key, "")
        except OSError as error:
            if re.search("MISMATCH|NO_CERTIFICATE_ASSIGNED", str(error)):
                raise ValueError(f"the key in {key} does not belong to the certificate in {cert}") from None
        if pems[1:] != (_pem("key", key, "PRIVATE KEY"), _pem("cert", cert, "CERTIFICATE")):
            return _load_tls(ca, key, cert, previous)  # The check was of other contents.
    try:
        return Tls(*pems, _certificate.parse(pems[2]) if pems[2] else None)
    except ValueError as error:
        raise ValueError(f"the certificate in {cert} is malformed: {error}") from None


def _option(value: FilePath | None, variable: str) -> str:
    if value is not None:
        return os.fspath(value)
    text = os.environ.get(variable, "").strip()
    # NAME=$UNSET must not select another namespace or identity, or turn TLS off.
    if not text and variable in os.environ and variable not in _MAY_BE_EMPTY:
        raise ValueError(f"{variable} is set but empty; give it a value, or unset it")
    return text


def _allows_plaintext(option: bool | None) -> bool:
    if option is not None:
        if not isinstance(option, bool):
            raise TypeError(f"insecure_plaintext must be True or False, not {type(option).__name__}")
        return option
    text = _option(None, "STORE_INSECURE_PLAINTEXT").lower()
    if text not in ("true", "1", "false", "0", ""):
        raise ValueError(f"STORE_INSECURE_PLAINTEXT is {text[:64]!r}; expected true or false")
    return text in ("true", "1")


def _is_loopback(endpoint: str) -> bool:
    """Resolves no name, because its addresses can change."""
    host = endpoint.rpartition(":")[0].strip("[]")
    try:
        return host.lower() == "localhost" or ipaddress.ip_address(host).is_loopback
    except ValueError:
        return False


class Token:
    """A fixed token, or one that is reloaded from a file. It has no lock, so it also works after a fork."""

    def __init__(self, option: str) -> None:
        self._path = os.path.abspath(option[1:]) if option.startswith("@") else ""
        # A pipe can be read only once.
        self.reloads = os.path.isfile(self._path)
        self._read_at = time.monotonic()
        self._metadata = self._header(_read("token", self._path) if self._path else option) if option else ()

    def metadata(self, max_age: float = 1.0) -> Metadata:
        if self.reloads and time.monotonic() - self._read_at >= max_age:
            self._read_at = time.monotonic()
            # The file may be in the middle of a replacement. The member decides whether the last token is valid.
            with suppress(ValueError):
                self._metadata = self._header(_read("token", self._path))
        return self._metadata

    def __str__(self) -> str:
        return f"the token in {self._path}" if self._path else "the token"

    def _header(self, text: str) -> Metadata:
        token = text.strip()
        if len(token) > _MAX_TOKEN_CHARACTERS or not re.fullmatch("[!-~]+", token):
            raise ValueError(f"{self} must be 1 to {_MAX_TOKEN_CHARACTERS} ASCII characters without spaces")
        return (("authorization", f"Bearer {token}"),)


class Settings:
    """The validated settings of a client."""

    def __init__(
        self,
        endpoints: str | Sequence[str] | None,
        timeout: float | None,
        namespace: str | None,
        ca: FilePath | None,
        server_name: str | None,
        cert: FilePath | None,
        key: FilePath | None,
        token: str | None,
        insecure_plaintext: bool | None,
    ) -> None:
        if endpoints is None:
            endpoints = os.environ.get("STORE_ENDPOINTS", _DEFAULT_ENDPOINTS)
        self.endpoints = parse_endpoints(endpoints)
        self.timeout = parse_duration(_option(None, "STORE_TIMEOUT") or "5") if timeout is None else timeout
        check_range("timeout", self.timeout, 0.001, DAY, "seconds")
        self.namespace = (_option(None, "STORE_NAMESPACE") or "default") if namespace is None else namespace
        if not re.fullmatch("[a-z0-9][a-z0-9-]{0,62}", self.namespace):
            raise ValueError(f"namespace {self.namespace[:100]!r} must be 1 to 63 characters of a-z, 0-9 and '-'")
        if isinstance(token, os.PathLike):
            raise TypeError('token must be a string; pass a file as "@FILE"')
        self.token = Token(_option(token, "STORE_TOKEN"))
        self.server_name = _option(server_name, "STORE_SERVER_NAME")
        if not re.fullmatch(r"[\w.:-]{0,253}", self.server_name, re.ASCII):
            raise ValueError(f"server name {self.server_name[:100]!r} must be a host name or an IP address")
        drops_tls = ca == ""
        ca, cert, key = _option(ca, "STORE_CA"), _option(cert, "STORE_CERT"), _option(key, "STORE_KEY")
        if key and not cert:
            raise ValueError("a private key needs its client certificate; set cert (STORE_CERT)")
        if (cert or self.server_name) and not ca:
            raise ValueError("a client certificate or a server name needs TLS; set ca (STORE_CA)")
        self.tls = bool(ca)
        # A member that requires TLS can refuse a connection only after the first request is on the network.
        exposed = not _allows_plaintext(insecure_plaintext) and not self.tls
        remote = next((endpoint for endpoint in self.endpoints if not _is_loopback(endpoint)), None)
        if exposed and remote and (drops_tls or self.token.metadata()):
            harm = "ca is empty, which turns TLS off" if drops_tls else "without TLS, others could read the token"
            raise ValueError(
                f"{remote}: {harm}; set ca (STORE_CA), or accept that risk with insecure_plaintext=True"
                " (STORE_INSECURE_PLAINTEXT=true)"
            )
        if ca == "system":
            ca = ssl.get_default_verify_paths().cafile or ""  # Without a file, gRPC uses its own list.
        self._paths = [path and os.path.abspath(path) for path in (ca, key or cert, cert)]
        self._tls = _load_tls(ca, key or cert, cert, Tls())
        self._read_at = time.monotonic()
        # A member ignores the certificate of a caller that has a token.
        self.replaceable = self.token.reloads if self.token.metadata() else os.path.isfile(cert)

    def credentials(self, max_age: float = 0.5) -> Credentials:
        """Reads the files again, so that they can be rotated."""
        if self.tls and time.monotonic() - self._read_at >= max_age:
            self._read_at = time.monotonic()
            # A pipe can be read only once, and a file may be in the middle of a replacement.
            if all(os.path.isfile(path) for path in self._paths if path):
                ca, key, cert = self._paths
                with suppress(ValueError):
                    self._tls = _load_tls(ca, key, cert, self._tls)
        return Credentials(self._tls, self.token.metadata(max_age))

    def credential_name(self) -> str:
        if self.token.metadata():
            return str(self.token)
        return f"the client certificate in {self._paths[2]}" if self._paths[2] else "no credential"

    def certificate_problem(self, tls: Tls) -> str:
        """Explains a refused handshake, of which TLS tells a client little."""
        if tls.certificate and tls.certificate.expires <= datetime.now(UTC):
            return f"the client certificate in {self._paths[2]} expired at {tls.certificate.expires}; renew it"
        return ""
