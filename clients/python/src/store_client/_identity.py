"""The instance id of a configuration subscriber that is given none. The cluster finds the subscriber's health by it."""

import os
import re
import socket
import sys
import threading
from collections.abc import Callable


class DefaultInstanceId:
    """$STORE_INSTANCE, or else the name of the first instance that the process has registered, or else of the process.

    It belongs to the process and not to a client, because gunicorn's master registers with a client of its own. A
    forked child keeps its parent's registered name until it registers an instance itself.
    """

    def __init__(self, parent: DefaultInstanceId | None) -> None:
        self._name: str = parent._name if parent else ""
        self._first = threading.Lock()  # The first registration takes it for good.
        # Called after that registration, on any thread.
        self.listeners: set[Callable[[], None]] = set()

    def get(self) -> str:
        return os.environ.get("STORE_INSTANCE") or self._name or _process_name()

    def registered(self, service: str, node: str, id: str) -> None:
        if self._first.acquire(blocking=False):
            self._name = f"{service}/{node}/{id}"
            for listener in self.listeners.copy():
                listener()


def _process_name() -> str:
    """A bare process id could equal a port, which is a usual id of a registered instance."""
    program = re.sub(r"[^\w.@-]", "-", os.path.basename(sys.argv[0] if sys.argv else "")) or "python"
    return f"{program}/{socket.gethostname()}/pid-{os.getpid()}"
