"""Tells a process which of its forked children are still missing from the rollout status.

Each child inherits the writing end of a pipe. It closes that once its inherited subscriptions have reached a member,
or when it exits or executes another program.
"""

import os
import select
import threading
from collections.abc import Sequence
from contextlib import suppress


class Descriptor:
    """A file descriptor that the application may have closed and used again, as a daemon does after a fork."""

    def __init__(self, number: int) -> None:
        self.number = number
        self._file: os.stat_result | None = os.fstat(number)

    def is_open(self) -> bool:
        with suppress(OSError):
            return self._file is not None and os.path.samestat(self._file, os.fstat(self.number))
        return False

    def close(self) -> None:
        if self.is_open():
            self._file = None
            os.close(self.number)


class Child(Descriptor):
    """The reading end of the pipe to one child."""

    def is_unreported(self) -> bool:
        poll = select.poll()
        poll.register(self.number, select.POLLIN)
        return self.is_open() and not poll.poll(0)


class Family:
    """The pipes of one process. Thread-safe."""

    def __init__(self, parent: Family | None = None, unreported: Sequence[object] = ()) -> None:
        self._lock = threading.RLock()
        self._children: list[Child] = []
        # The ends that this process holds for its ancestors, until all these subscriptions have been reported.
        self._held: list[Descriptor] = parent._held + parent._for_next_child if parent else []
        self._unreported: set[object] = {*unreported, *(parent._unreported if parent else ())}
        self._for_next_child: list[Descriptor] = []
        for sibling in parent._children if parent else ():
            sibling.close()
        self.reported(None)

    def before_fork(self) -> None:
        with self._lock, suppress(OSError):
            self.unreported_children()
            reading, writing = os.pipe()
            self._children.append(Child(reading))
            self._for_next_child = [Descriptor(writing)]

    def after_fork(self) -> None:
        while self._for_next_child:
            self._for_next_child.pop().close()

    def unreported_children(self) -> list[Child]:
        with self._lock:
            for child in self._children:
                if not child.is_unreported():
                    child.close()
            self._children = [child for child in self._children if child.is_open()]
            return self._children.copy()

    def reported(self, subscription: object) -> None:
        """Records that a subscription has reached a member, or has been closed."""
        with self._lock:
            self._unreported.discard(subscription)
            while self._held and not self._unreported:
                self._held.pop().close()
