"""Keeps gRPC usable across a fork, and stops it before the interpreter exits.

gRPC skips its own fork handlers while any thread is inside it. The child then shares sockets with the parent, and can
deadlock while it holds the GIL, where no timeout helps. Before a fork, the client therefore closes all connections and
waits until gRPC is idle. If that cannot be confirmed, the child refuses to enter gRPC at all.

The parent reconnects as after any lost connection: calls are retried with their operation ids, and streams resume. The
child starts with a new Process, and so with new sessions, in which the parent's subscriptions continue.

Continuous forks would leave the parent no time to reconnect. A renewal, and a call or a stream that a fork has
interrupted, therefore hold a claim, and the next fork waits for it.
"""

import atexit
import os
import sys
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Protocol

from ._forks import Descriptor, Family
from ._identity import DefaultInstanceId
from ._threads import Signal

_TASKS = Path("/proc/self/task")
_IDLE_TIMEOUT_SECONDS = 5.0
_CLAIM_SECONDS = 5.0
_EXIT_SECONDS = 3.0


class ProcessSession(Protocol):
    """The part of a client's session that forks and the exit need."""

    def reporting(self) -> list[object]:
        """The subscriptions that a child must add to the rollout status."""

    def continue_in_child(self) -> None: ...

    def release_at_exit(self) -> Callable[[float], object]:
        """Starts to release the locks and instances, and returns a function that waits for some seconds."""


class Process:
    """The gRPC state of all clients in one process."""

    def __init__(self, parent: Process | None = None) -> None:
        # Keeps the parent's sessions reachable, so that their finalizers do not run in the child.
        self._parent = parent
        self.sessions: set[ProcessSession] = set()
        self.instance_id: DefaultInstanceId = DefaultInstanceId(parent.instance_id if parent else None)
        self.family: Family = Family()
        if parent:
            self.family = Family(parent.family, [one for session in parent.sessions for one in session.reporting()])
        # A child closes these, so that it holds none of its parent's file locks.
        self.private_files: set[Descriptor] = set()
        # The thread of each claim. A fork cannot wait for the event loop that it runs on.
        self._claims: dict[object, int] = {}
        self._claims_changed = Signal()
        self._ignore_claims_until = 0.0
        self._exit_hooked = False
        # Held to open a connection or to start a thread, and for the whole of a fork.
        self.lock = threading.RLock()
        self.connection_closers: set[Callable[[bool], None]] = set()
        self.ending = False  # The process is releasing its locks and instances.
        self.exiting = False  # It has done so, and opens no more connections.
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
            os.register_at_fork(before=lambda: current.prepare_fork(), after_in_parent=lambda: current.finish_fork())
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

    def hook_exit(self) -> None:
        if not self._exit_hooked:
            self._exit_hooked = True
            _hook_multiprocessing()

    def claim(self, claimant: object) -> None:
        self._claims[claimant] = threading.get_ident()

    def unclaim(self, claimant: object) -> None:
        if self._claims.pop(claimant, None):
            self._claims_changed.notify()

    def _await_claims(self) -> None:
        own = {threading.get_ident()}
        if time.monotonic() >= self._ignore_claims_until and not self._claims_changed.block(
            lambda: own.issuperset(self._claims.copy().values()), _CLAIM_SECONDS
        ):
            self._ignore_claims_until = time.monotonic() + 1  # Store is down, and the application must make progress.

    def prepare_fork(self) -> None:
        try:
            self._await_claims()
        finally:  # Python ignores an exception such as KeyboardInterrupt here, and forks.
            self.lock.acquire()
            self._quiesce()

    def _quiesce(self) -> None:
        if any(session.reporting() for session in self.sessions.copy()):
            self.family.before_fork()
        if not self._obstacle:
            self._child_obstacle = "gRPC was still busy at the fork"
            self._disconnect()
            if not _TASKS.is_dir() or _becomes_idle():
                self._child_obstacle = _missing_fork_support()

    def finish_fork(self) -> None:
        self.family.after_fork()
        self.lock.release()

    def release_at_exit(self) -> None:
        self.ending = True
        deadline = time.monotonic() + _EXIT_SECONDS
        for wait in [session.release_at_exit() for session in self.sessions.copy()]:
            wait(deadline - time.monotonic())

    def prepare_exit(self) -> None:
        with suppress(KeyboardInterrupt):
            self.release_at_exit()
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


def _hook_multiprocessing() -> None:
    """A child of multiprocessing may exit without running the atexit functions."""
    if (util := sys.modules.get("multiprocessing.util")) and sys.modules["multiprocessing"].parent_process():
        util.Finalize(None, current.release_at_exit, exitpriority=-100)


def _missing_fork_support() -> str:
    if os.environ.get("GRPC_ENABLE_FORK_SUPPORT", "").lower() in ("0", "false", "no"):
        return "GRPC_ENABLE_FORK_SUPPORT is off"
    if not _TASKS.is_dir():
        return "that needs Linux"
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
    parent, current = current, Process(current)
    for file in parent.private_files:
        file.close()
    for session in parent.sessions:
        session.continue_in_child()


current = Process()
atexit.register(lambda: current.prepare_exit())
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_in_child)
