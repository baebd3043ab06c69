"""Keeps gRPC usable across a fork, and stops it before the interpreter exits.

gRPC skips its own fork handlers while any thread is inside it. The child then shares sockets with the parent, and can
deadlock while it holds the GIL, where no timeout helps. Before a fork, the client therefore closes all connections and
waits until gRPC is idle. If that cannot be confirmed, the child refuses to enter gRPC at all.

The parent reconnects as after any lost connection: calls are retried with their operation ids, and streams resume. The
child starts with a new Process, and so with new sessions.
"""

import atexit
import os
import sys
import threading
import time
from collections.abc import Callable
from pathlib import Path

import grpc

_TASKS = Path("/proc/self/task")
_IDLE_TIMEOUT_SECONDS = 5.0


class Process:
    """The gRPC state of all clients in one process."""

    def __init__(self, parent: "Process | None" = None) -> None:
        # Keeps the parent's sessions reachable, so that their finalizers do not run in the child.
        self._parent = parent
        self.sessions: set[object] = set()
        # Held to open a connection or to start a thread, and for the whole of a fork.
        self.lock = threading.RLock()
        self.connection_closers: set[Callable[[bool], None]] = set()
        # Each is called at the next fork, to warn about something that the child does not inherit.
        self.fork_warnings: set[Callable[[], None]] = set()
        self.exiting = False
        self._threads: set[threading.Thread] = set()
        self._hooked: bool = parent is not None and parent._hooked
        # Why gRPC is unusable in this process, and in its next child; empty if it is usable.
        self._obstacle: str = parent._child_obstacle if parent else ""
        self._child_obstacle: str = self._obstacle

    def check_usable(self) -> None:
        # gRPC would block all greenlets, and the client's event loop would appear to run in the application's thread.
        if threading.get_ident.__module__.startswith(("gevent", "eventlet")):
            raise RuntimeError(
                "the Store client needs real threads, but gevent or eventlet has patched them "
                "(gunicorn: use sync, gthread or asyncio workers)"
            )
        if self._obstacle:
            raise RuntimeError(
                f"a Store client was used before this process was forked, and {self._obstacle}; make the first call "
                "after the fork (gunicorn: omit --preload; multiprocessing: use the start method spawn)"
            )

    def grpc_started(self) -> None:
        # With GRPC_ENABLE_FORK_SUPPORT=1, the first channel registers a hook that pauses the threads which closing a
        # channel needs. Later hooks run first, so this one is registered only now.
        if not self._hooked and hasattr(os, "register_at_fork"):
            os.register_at_fork(before=lambda: current.prepare_fork(), after_in_parent=lambda: current.lock.release())
        self._hooked = True

    def start_thread(self, function: Callable[[], None]) -> None:
        """Starts a thread that calls gRPC. It must return once the connections are closed."""

        def run() -> None:
            try:
                function()
            finally:
                self._threads.discard(threading.current_thread())

        with self.lock:
            if not self.exiting:
                thread = threading.Thread(target=run, name="store-grpc", daemon=True)
                self._threads.add(thread)
                thread.start()

    def prepare_fork(self) -> None:
        self.lock.acquire()
        for warn in self.fork_warnings.copy():
            self.fork_warnings.discard(warn)
            warn()
        if not self._obstacle:
            self._child_obstacle = "gRPC was still busy at the fork"
            self._disconnect()
            if not _TASKS.is_dir() or _becomes_idle():
                self._child_obstacle = _missing_fork_support()

    def prepare_exit(self) -> None:
        with self.lock:
            self.exiting = True
            self._disconnect()

    def _disconnect(self) -> None:
        for close in self.connection_closers.copy():
            close(not self.exiting)
        deadline = time.monotonic() + 2
        for thread in self._threads.copy():
            if thread.is_alive():
                thread.join(max(0, deadline - time.monotonic()))


def _missing_fork_support() -> str:
    if os.environ.get("GRPC_ENABLE_FORK_SUPPORT", "").lower() in ("0", "false", "no"):
        return "GRPC_ENABLE_FORK_SUPPORT is off"
    if not _TASKS.is_dir() or [int(part) for part in grpc.__version__.split(".")[:2]] < [1, 83]:
        return "that needs Linux and grpcio 1.83 or newer"
    return ""


def _becomes_idle() -> bool:
    """Waits for the cleanup that gRPC does in the background after a close. It has no API that tells."""
    deadline = time.monotonic() + _IDLE_TIMEOUT_SECONDS
    idle_samples = 0
    while idle_samples < 4 and time.monotonic() < deadline:
        time.sleep(0.005)
        idle_samples = idle_samples + 1 if _is_idle() else 0
    return idle_samples == 4


def _is_idle() -> bool:
    """Whether all threads sleep, except Python threads that run code outside gRPC."""
    modules = {ident: str(frame.f_globals.get("__name__")) for ident, frame in sys._current_frames().items()}
    outside = {threading.get_native_id()}
    for thread in threading.enumerate():
        if not modules.get(thread.ident or 0, "grpc").startswith("grpc"):
            outside.add(thread.native_id or 0)
    try:
        stats = [(task / "stat").read_bytes() for task in _TASKS.iterdir() if int(task.name) not in outside]
    except OSError:  # A thread has just exited.
        return False
    return all(stat.rpartition(b") ")[2].startswith(b"S") for stat in stats)


def _in_child() -> None:
    global current
    current = Process(current)


current = Process()
atexit.register(lambda: current.prepare_exit())
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_in_child)
