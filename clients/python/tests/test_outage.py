"""After all members were unreachable, the client waits for a busy member, and still leaves a faulty one in time."""

import socket
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress

from store_client import Client
from support import Admin, Proxy, eventually

FAULTS = ["hangs", "hangs when connected", "has no leader"]


class Gate:
    """The port of a member. It closes new connections while it is down, and holds their data until it is serving."""

    def __init__(self, proxy: Proxy) -> None:
        self.proxy = proxy
        self.down = False
        self.refused = self.accepted = 0
        self.serving = threading.Event()
        self.serving.set()
        self._sockets: list[socket.socket] = []
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.endpoint = f"127.0.0.1:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self) -> None:
        with suppress(OSError):
            while True:
                near = self._listener.accept()[0]
                if self.down:
                    near.close()
                    self.refused += 1
                    continue
                far = socket.create_connection(("127.0.0.1", int(self.proxy.endpoint.rpartition(":")[2])))
                self._sockets += [near, far]
                self.accepted += 1
                for ends in ((near, far), (far, near)):
                    threading.Thread(target=self._copy, args=ends, daemon=True).start()

    def _copy(self, source: socket.socket, target: socket.socket) -> None:
        with suppress(OSError):
            while data := source.recv(1 << 16):
                self.serving.wait()
                target.sendall(data)

    def stop(self) -> None:
        self.down = True
        self.accepted = 0
        while self._sockets:
            with suppress(OSError), self._sockets.pop() as end:
                end.shutdown(socket.SHUT_RDWR)

    def requests(self, method: str) -> int:
        return sum(name == method for name, _ in self.proxy.requests)

    def close(self) -> None:
        self.stop()
        with suppress(OSError), self._listener:
            self._listener.shutdown(socket.SHUT_RDWR)
        self.proxy.stop()


class Cluster:
    """Three gates, and their client."""

    def __init__(self, gates: list[Gate], client: Client) -> None:
        self.gates, self.client = gates, client
        self.restarted_at = 0.0

    def restart(self) -> Gate:
        """Refuses the client twice at each member, and returns the one that it then connects to. None is serving."""
        for gate in self.gates:
            gate.stop()
        eventually(lambda: all(gate.refused >= 2 for gate in self.gates))
        self.restarted_at = time.monotonic()
        for gate in self.gates:
            gate.proxy.requests.clear()
            gate.serving.clear()
            gate.down = False
        return eventually(lambda: next((gate for gate in self.gates if gate.accepted), None))

    def resume(self, faulty: Gate | None = None, fault: str = "") -> None:
        if faulty:
            faulty.proxy.fault = lambda method: "NO_LEADER" if fault == "has no leader" else "hang"
        for gate in self.gates:
            if gate is not faulty or fault != "hangs":
                gate.serving.set()

    def connections(self) -> int:
        return sum(gate.accepted for gate in self.gates)


@contextmanager
def restarting(admin: Admin) -> Iterator[Cluster]:
    with ExitStack() as stack:
        gates = [Gate(Proxy(admin.channel)) for _ in range(3)]
        for gate in gates:
            stack.callback(gate.close)
        yield Cluster(gates, stack.enter_context(Client([gate.endpoint for gate in gates], ca="")))
        for gate in gates:
            gate.proxy.heal()
            gate.serving.set()


def for_each_fault(check: Callable[[str], None]) -> None:
    """The checks mostly wait for timers, so they run at the same time."""
    with ThreadPoolExecutor(len(FAULTS)) as threads:
        list(threads.map(check, FAULTS))


def test_heartbeats_and_subscriptions_wait_for_a_busy_member(admin: Admin) -> None:
    with restarting(admin) as cluster:
        cluster.client.register("s", "127.0.0.1", 1, ttl=30)
        instances = cluster.client.instances("s")
        first = cluster.restart()
        time.sleep(11)  # Longer than the interval of heartbeats and the timeout of an attempt together.
        first.proxy.script("Subscribe", "NOT_READY", "NO_LEADER")
        cluster.resume()
        admin.client.register("s", "127.0.0.1", 2, ttl=3600)
        eventually(lambda: first.requests("Heartbeat") and any(one.port == 2 for one in instances.current))
        assert cluster.connections() == 1


def test_a_faulty_member_costs_no_instance(admin: Admin) -> None:
    def check(fault: str) -> None:
        with restarting(admin) as cluster:
            cluster.client.register("s", "127.0.0.1", 1 + FAULTS.index(fault), ttl=15)
            first = cluster.restart()
            cluster.resume(first, fault)
            eventually(lambda: any(gate.requests("Heartbeat") for gate in cluster.gates if gate is not first))
            assert time.monotonic() - cluster.restarted_at < 15, fault

    for_each_fault(check)


def test_a_faulty_member_costs_no_lease_or_lock(admin: Admin) -> None:
    def check(fault: str) -> None:
        with restarting(admin) as cluster:
            lease, lock = cluster.client.lease(18), cluster.client.lock(f"l{FAULTS.index(fault)}", ttl=18)
            expiry = time.monotonic() + 18
            cluster.resume(cluster.restart(), fault)
            eventually(lambda: time.monotonic() > expiry)
            assert lease.valid and lock.valid, fault

    for_each_fault(check)
