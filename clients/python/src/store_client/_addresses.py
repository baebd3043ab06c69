"""Looks up the addresses of an endpoint for each new connection.

gRPC would try them in the same order every time, and would not say which one it has chosen. A stopped process still
accepts connections, so the client would never get past it.
"""

import ipaddress
import socket
import time

from ._retries import jitter


def is_literal(endpoint: str) -> bool:
    try:
        ipaddress.ip_address(endpoint.rpartition(":")[0].strip("[]"))
    except ValueError:
        return False
    return True


class Addresses:
    """The addresses of one endpoint, and when each has last failed. Thread-safe."""

    def __init__(self, endpoint: str) -> None:
        self.endpoint = endpoint
        self.host, _, self._port = endpoint.rpartition(":")
        self._failed_at: dict[str, float] = {}

    def look_up(self) -> list[str]:
        """Returns the addresses in random order, but those that have failed last. It blocks, and may raise OSError."""
        found = [str(each[4][0]) for each in socket.getaddrinfo(self.host, self._port, type=socket.SOCK_STREAM)]
        failed_at = self._failed_at = {address: self._failed_at.get(address, 0) for address in found}
        ipv6_first = ":" in found[0]
        return sorted(failed_at, key=lambda one: (failed_at[one], (":" in one) != ipv6_first, jitter.random()))

    def failed(self, address: str) -> None:
        if address in self._failed_at:
            self._failed_at[address] = time.monotonic()

    def target(self, addresses: list[str]) -> str:
        """Returns the name of a gRPC channel that connects to the first of the addresses that accepts it."""
        if not any(":" in one for one in addresses):
            return "ipv4:" + ",".join(f"{one}:{self._port}" for one in addresses)
        return "ipv6:" + ",".join(f"[{one if ':' in one else '::ffff:' + one}]:{self._port}" for one in addresses)
