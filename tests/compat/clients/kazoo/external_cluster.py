"""A pytest plugin that gives kazoo's tests the running servers, so that they do not start their own."""

import os
import subprocess
import sys
from pathlib import Path
from types import ModuleType


class Server:
    """A relay to one server. Tests stop the relay, because a real restart can take longer than their sessions."""

    secure_address = "127.0.0.1:7504"

    def __init__(self, number: int) -> None:
        self.server_port = 7394 + 10 * number
        self.port = 8000 + number
        self.address = f"127.0.0.1:{self.port}"
        self.relay: subprocess.Popen[bytes] | None = None

    @property
    def running(self) -> bool:
        return self.relay is not None

    def run(self) -> None:
        if self.relay is None:
            command = [sys.executable, Path(__file__).with_name("relay.py"), str(self.port), str(self.server_port)]
            self.relay = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
            assert self.relay.stdout and self.relay.stdout.readline(), "the relay did not start"

    def stop(self) -> None:
        if self.relay is not None:
            self.relay.communicate()
            self.relay = None


class Cluster(list[Server]):
    """The part of kazoo's ZookeeperCluster that the tests use."""

    def start(self) -> None:
        for server in self:
            server.run()

    def terminate(self) -> None:
        """Leaves the servers running for the next test class. Each test has its own chroot."""

    def get_logs(self) -> list[str]:
        return []

    def get_ssl_client_configuration(self) -> dict[str, bytes]:
        directory = Path(os.environ["SUITE_WORK"], "tls")
        return {name: (directory / name).read_bytes() for name in ("client_key", "client_cert", "ca_cert")}


def pytest_configure() -> None:
    # kazoo imports these modules only to create certificates for its own servers.
    for name in ("jks", "OpenSSL"):
        sys.modules[name] = ModuleType(name)
    from kazoo.testing import harness

    for name in ("jks", "OpenSSL"):
        del sys.modules[name]
    cluster = Cluster(Server(number) for number in (1, 2, 3))
    harness.get_global_cluster = lambda: cluster
