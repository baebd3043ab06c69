"""Lets the workers of one server share a registration, so that only the last one to exit deregisters it.

Each worker holds a shared lock on a file that is named for the instance. The file has the registration id, so the
heartbeats of all workers count. The kernel releases the lock of a worker that is killed.
"""

import asyncio
import hashlib
import os
import sys
import tempfile
from contextlib import suppress
from pathlib import Path

from ._errors import log
from ._forks import Descriptor
from ._process import Process

if sys.platform != "win32":
    import fcntl

_ID_BYTES = 32


class Share:
    """One worker's part in a registration. Without the file, the worker has the registration for itself."""

    def __init__(self, process: Process, *names: str) -> None:
        self.id = os.urandom(_ID_BYTES // 2).hex()
        self._process = process
        self._name = hashlib.sha256("\0".join(names).encode()).hexdigest()[:32]
        self._path = Path()
        self._file: Descriptor | None = None
        self._note = b""
        self._last = True
        self.joined_others = False

    async def join(self) -> None:
        if sys.platform == "win32":
            return
        try:
            self._path = _private_directory() / self._name
            for _ in range(100):
                if self._try_to_join():
                    return
                await asyncio.sleep(0.01)
            raise TimeoutError(f"{self._path} stays locked")
        except OSError as error:
            log.warning("other processes of this host cannot share the registration: %s", error)

    def _try_to_join(self) -> bool:
        with self._process.lock:
            file = Descriptor(os.open(self._path, os.O_RDWR | os.O_CREAT, 0o600))
            self._process.private_files.add(file)
        try:
            if _lock(file, fcntl.LOCK_EX):
                os.ftruncate(file.number, 0)
                os.pwrite(file.number, self.id.encode(), 0)
            with suppress(FileNotFoundError):  # The last worker removes the file.
                if _lock(file, fcntl.LOCK_SH) and os.path.samestat(os.fstat(file.number), self._path.stat()):
                    content = os.pread(file.number, 256, 0)
                    if len(content) >= _ID_BYTES and content[:_ID_BYTES].isalnum():
                        self.joined_others = content[:_ID_BYTES] != self.id.encode()
                        self.id, self._note, self._file = content[:_ID_BYTES].decode(), content[_ID_BYTES:], file
        finally:
            if not self._file:
                self._close(file)
        return self._file is not None

    def was_left(self, description: bytes) -> bool:
        """Whether a worker with another description of the instance has left since the last call."""
        before = self._note
        if self._file and self._file.is_open():
            with suppress(OSError):
                os.utime(self._file.number)  # Old temporary files are cleaned up.
                self._note = os.pread(self._file.number, 256, _ID_BYTES)
        return self._note != before and not self._note.startswith(hashlib.sha256(description).digest())

    def leave(self, description: bytes) -> bool:
        """Returns whether no other worker remains."""
        file, self._file = self._file, None
        if file and file.is_open():
            with suppress(OSError):
                fcntl.flock(file.number, fcntl.LOCK_UN)
                self._last = _lock(file, fcntl.LOCK_EX)
                if not self._last:
                    os.pwrite(file.number, hashlib.sha256(description).digest() + os.urandom(8), _ID_BYTES)
                elif os.path.samestat(os.fstat(file.number), self._path.stat()):
                    self._path.unlink()
            self._close(file)
        return self._last

    def _close(self, file: Descriptor) -> None:
        file.close()
        self._process.private_files.discard(file)


def _lock(file: Descriptor, mode: int) -> bool:
    try:
        fcntl.flock(file.number, mode | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True


def _private_directory() -> Path:
    directory = Path(tempfile.gettempdir(), f"store-client-{os.geteuid()}")
    directory.mkdir(mode=0o700, exist_ok=True)
    found = directory.lstat()
    if found.st_uid != os.geteuid() or found.st_mode & 0o022:
        raise PermissionError(f"other users can write to {directory}; remove it")
    return directory
