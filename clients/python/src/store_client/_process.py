"""Keeps gRPC usable across a fork, and stops it before the interpreter exits.

A child that inherits a live gRPC connection shares its socket and poller with the parent, which can hang both. All
connections are therefore closed before a fork. The parent then reconnects as after any lost connection: calls are
retried with their operation ids, and streams resume. The child starts with a new Process, and so with new sessions.
"""

import atexit
import os
import threading
import time
from collections.abc import Callable

FORK_ADVICE = (
    "gRPC does not work in this process, because the parent used it before the fork; leave GRPC_ENABLE_FORK_SUPPORT "
    "unset and close other gRPC channels before forking, or use gRPC only after the fork (gunicorn: omit --preload)"
)


class Process:
    """The gRPC state of all clients in one process."""

    def __init__(self, parent: "Process | None" = None) -> None:
        # Keeps the parent's sessions reachable, so that their finalizers do not run in the child.
        self.parent = parent
        self.sessions: set[object] = set()
        # Held to open a connection or to start a thread, and for the whole of a fork.
        self.lock = threading.RLock()
        self.connection_closers: set[Callable[[], None]] = set()
        self.used_grpc: bool = parent is not None and parent.used_grpc
        self.broken = self.used_grpc and os.environ.get("GRPC_ENABLE_FORK_SUPPORT", "").lower() in ("0", "false", "no")
        self.exiting = False
        self._threads: set[threading.Thread] = set()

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

    def disconnect(self) -> None:
        """Closes all connections, and waits for their threads. The caller holds the lock."""
        if self.broken:
            return
        for close in self.connection_closers.copy():
            close()
        deadline = time.monotonic() + 2
        for thread in self._threads.copy():
            if thread.is_alive():
                thread.join(max(0, deadline - time.monotonic()))


current = Process()


def _before_fork() -> None:
    current.lock.acquire()
    current.disconnect()


def _in_child() -> None:
    global current
    current = Process(current)


@atexit.register
def _at_exit() -> None:
    with current.lock:
        current.exiting = True
        current.disconnect()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_before_fork, after_in_parent=lambda: current.lock.release(), after_in_child=_in_child)
