"""The node that all tests share, with TLS and access control. Usage: python node.py COMMAND...

It runs the command with TEST_STORE_CLUSTER set, so that several test runs can use one node.
"""

import os
import random
import re
import signal
import socket
import subprocess
import sys
import tempfile
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

LAUNCHER = os.environ.get("STORE_BIN") or "store"


class Node:
    def __init__(self, directory):
        self.directory = Path(directory)
        self.endpoint = re.search(r"listen: (\S+)", (self.directory / "node1/store.yaml").read_text())[1]
        self.ca = self.directory / "certificates/ca.pem"
        self.token = f"@{self.directory / 'administrator.token'}"


def free_base_port():
    """Returns the first of five free ports, below the range of outgoing connections."""
    while True:
        base = random.randrange(10300, 11000, 10)  # Below the ports of the Java and Go tests.
        with suppress(OSError), ExitStack() as stack:
            for port in range(base, base + 5):
                stack.enter_context(socket.create_server(("127.0.0.1", port)))
            return base


@contextmanager
def running():
    if shared := os.environ.get("TEST_STORE_CLUSTER"):
        yield Node(shared)
        return
    with tempfile.TemporaryDirectory() as home:
        directory = Path(home, "cluster")
        environment = {name: value for name, value in os.environ.items() if not name.startswith("STORE_")}
        environment.update(XDG_CONFIG_HOME=home, STORE_TRAINING="off", STORE_NODE_WARM_UP="false")

        def cluster(*arguments):
            command = [LAUNCHER, "cluster", *arguments, "--dir", directory]
            return subprocess.run(command, env=environment, stdout=subprocess.DEVNULL)

        try:
            cluster("start", "--nodes=1", "--secure", "--wait=5m", f"--base-port={free_base_port()}").check_returncode()
            yield Node(directory)
        finally:
            cluster("kill", "1")


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with running() as node:
        sys.exit(subprocess.call(sys.argv[1:], env={**os.environ, "TEST_STORE_CLUSTER": str(node.directory)}))
