"""Calls while instances are dead or new."""

import asyncio
import socket
import threading
from collections import Counter
from http.server import BaseHTTPRequestHandler, HTTPServer
from types import SimpleNamespace
from urllib.error import URLError
from urllib.request import urlopen

import pytest
from store_client import _backends, aio
from support import LONG, eventually


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.requests += 1
        if self.path.startswith("/redirect/"):
            self.send_response(303)
            self.send_header("Location", f"http://127.0.0.1:{self.path.removeprefix('/redirect/')}/")
            self.end_headers()
        elif self.path != "/reset":
            self.send_response(204)
            self.end_headers()

    def log_message(self, *args):
        pass


@pytest.fixture
def server():
    with HTTPServer(("127.0.0.1", 0), Handler) as running:
        running.requests = 0
        threading.Thread(target=running.serve_forever, args=(0.01,)).start()
        yield running
        running.shutdown()


@pytest.fixture
def dead_port():
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        yield unused.getsockname()[1]


@pytest.fixture
def clock(monkeypatch):
    clock = SimpleNamespace(now=0.0)
    monkeypatch.setattr(_backends, "time", SimpleNamespace(monotonic=lambda: clock.now))
    return clock


def register(admin, id, port, service="s", zone=""):
    instance = {"service": service, "node": "n", "id": id, "address": "127.0.0.1", "zone": zone}
    admin.call("Discovery.Register", instance=instance | {"ports": [{"number": port}]})


def get(tried, path="/"):
    def request(instance):
        tried.append(instance.id)
        with urlopen(f"http://{instance.endpoint}{path}", timeout=LONG) as response:
            return response.status

    return request


def test_a_refused_call_goes_to_another_zone_and_the_dead_instance_is_avoided(admin, server, dead_port, clock):
    register(admin, "dead", dead_port, zone="a")
    register(admin, "alive", server.server_port, zone="b")
    instances, tried = admin.client.instances("s", zone="a"), []
    assert [instances.call(get(tried)) for _ in range(3)] == [204] * 3
    assert tried == ["dead", "alive", "alive", "alive"]
    clock.now = 2.1
    assert instances.pick().id == "dead"


def test_the_reserve_gets_calls_only_when_no_local_instance_can_be_reached(admin, server, dead_port):
    register(admin, "dead", dead_port)
    register(admin, "standby", server.server_port, service="t")
    admin.call("Discovery.SetPolicy", service="t", policy={"standby_for": ["s"]})
    admin.call("Discovery.SetPolicy", service="s", policy={"failover": ["service:t"]})
    instances, tried = admin.client.instances("s"), []
    assert [instance.id for instance in instances.current] == ["dead"]
    assert instances.call(get(tried)) == 204
    assert tried == ["dead", "standby"]


def test_each_dead_instance_is_tried_once(admin, dead_port):
    register(admin, "a", dead_port)
    register(admin, "b", dead_port)
    tried = []
    with pytest.raises(URLError):
        admin.client.instances("s").call(get(tried))
    assert sorted(tried) == ["a", "b"]


def test_a_request_that_has_arrived_is_not_repeated_even_while_a_refusal_is_handled(admin, server):
    register(admin, "a", server.server_port)
    register(admin, "b", server.server_port)
    instances = admin.client.instances("s")

    def fail(instance):
        server.requests += 1
        raise ValueError

    try:
        raise ConnectionRefusedError
    except ConnectionRefusedError:
        with pytest.raises(ConnectionResetError):
            instances.call(get([], "/reset"))
        with pytest.raises(ValueError, match=r"^$"):
            instances.call(fail)
    assert server.requests == 2


def test_a_request_is_not_repeated_if_the_target_of_its_redirect_refuses(admin, server, dead_port):
    register(admin, "a", server.server_port)
    register(admin, "b", server.server_port)
    with pytest.raises(URLError, match="refused"):
        admin.client.instances("s").call(get([], f"/redirect/{dead_port}"))
    assert server.requests == 1


def test_asyncio_calls_move_on_too(admin, server, dead_port):
    register(admin, "dead", dead_port, zone="a")
    register(admin, "alive", server.server_port)

    async def connect(instance):
        _, writer = await asyncio.open_connection(instance.address, instance.port)
        writer.close()
        return instance.id

    async def main():
        async with aio.Client() as other, other.instances("s", zone="a") as instances:
            return await instances.call(connect)

    assert asyncio.run(main()) == "alive"


def test_a_new_instance_starts_slowly(admin, clock):
    register(admin, "old", 80)
    instances = admin.client.instances("s")
    clock.now = 60
    register(admin, "new", 80)
    eventually(lambda: len(instances.current) == 2)
    for clock.now, percent in (60, 9), (65, 33), (70, 50):
        assert Counter(instances.pick().id for _ in range(10_000))["new"] / 100 == pytest.approx(percent, abs=3)
