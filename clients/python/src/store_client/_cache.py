"""The last-known state on disk, which lets an application start during an outage."""

import hashlib
import os
import tempfile
import time
from contextlib import suppress
from functools import lru_cache
from pathlib import Path

from google.protobuf.message import DecodeError, Message

from ._errors import log
from ._settings import FilePath

# How long a subscription waits for the cluster before it starts from its cache.
FALLBACK_SECONDS = 2.0

_MAGIC = b"STOREPY1"
_HEADER_BYTES = len(_MAGIC) + 32
_MAX_BYTES = 64 << 20
# A younger temporary file may belong to a running process that shares the directory.
_ABANDONED_SECONDS = 24 * 3600


@lru_cache
def _remove_abandoned_files(directory: Path) -> None:
    """Removes the files of processes that exited during a write, once for each directory."""
    with suppress(OSError):
        for path in directory.glob("store-*.part"):
            if time.time() - path.lstat().st_mtime > _ABANDONED_SECONDS:
                path.unlink()


class CacheFile:
    """One file: a magic number with the format's version, the SHA-256 of the rest, and a protobuf message.

    Writers replace the file atomically, so processes can share it. A failure is logged, and never raised.
    """

    def __init__(self, directory: FilePath, kind: str, *names: str) -> None:
        # A digest is a safe file name for any input, also on a file system that ignores case.
        digest = hashlib.sha256("\0".join(names).encode()).hexdigest()[:32]
        self._path = Path(directory).absolute() / f"{digest}.{kind}"

    def read[R: Message](self, message: type[R]) -> R | None:
        try:
            with self._path.open("rb") as file:
                header, body = file.read(_HEADER_BYTES), file.read(_MAX_BYTES)
            if header == _MAGIC + hashlib.sha256(body).digest():
                return message.FromString(body)
            log.warning("ignoring the cache file %s, which is damaged or has a newer format", self._path)
        except FileNotFoundError:
            pass
        except (OSError, DecodeError) as error:
            log.warning("cannot read the cache file %s: %s", self._path, error)
        return None

    def write(self, message: Message | None) -> None:
        """Replaces the file, or removes it if the message is None."""
        try:
            if message is None:
                self._path.unlink(missing_ok=True)
            else:
                self._replace(message.SerializeToString())
        except OSError as error:
            log.warning("cannot write the cache file %s: %s", self._path, error)

    def _replace(self, body: bytes) -> None:
        self._path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        _remove_abandoned_files(self._path.parent)
        descriptor, temporary = tempfile.mkstemp(dir=self._path.parent, prefix="store-", suffix=".part")  # Mode 0600.
        try:
            with open(descriptor, "wb") as file:
                file.write(_MAGIC + hashlib.sha256(body).digest() + body)
                file.flush()
                os.fsync(descriptor)
            os.replace(temporary, self._path)
        finally:
            with suppress(FileNotFoundError):
                os.unlink(temporary)
