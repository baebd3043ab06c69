import asyncio
import fcntl
import os
import socket
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack

import pytest
from node import running
from store_client import Client, aio
from support import LONG, Admin, Blocking, Proxy


@pytest.fixture(scope="session")
def node():
    with running() as started:
        yield started


@pytest.fixture(autouse=True)
def environment(node, monkeypatch):
    """Points every client and child process to the node, and to a namespace of this test."""
    for name in [name for name in os.environ if name.startswith("STORE_")]:
        monkeypatch.delenv(name)
    values = {"ENDPOINTS": node.endpoint, "CA": node.ca, "TOKEN": node.token, "TIMEOUT": LONG}
    for name, value in {**values, "NAMESPACE": os.urandom(8).hex()}.items():
        monkeypatch.setenv(f"STORE_{name}", str(value))
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    # A test decides which member fails.
    monkeypatch.setattr("store_client._members.choice", lambda endpoints: endpoints[0])


@pytest.fixture
def history(node):
    """Compaction affects all namespaces, so tests that compact or need the history exclude those of a parallel run."""
    with open(node.directory / "history.lock", "w") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield


@pytest.fixture(scope="session")
def loop():
    loop = asyncio.new_event_loop()
    thread = threading.Thread(target=loop.run_forever, daemon=True)
    thread.start()
    yield loop
    loop.call_soon_threadsafe(loop.stop)
    thread.join()
    loop.close()


@pytest.fixture(params=["blocking", "asyncio"])
def connect(request, loop, proxy):
    """Creates clients of each interface."""

    def create(*arguments, **options):
        if request.param == "blocking":
            created = Client(*arguments, **options)
        else:
            created = Blocking(aio.Client(*arguments, **options), loop)
        stack.callback(created.close)
        return created

    with ExitStack() as stack:
        yield create
        proxy.heal()


@pytest.fixture
def client(connect):
    return connect()


@pytest.fixture
def admin():
    with Client() as client, client.channel() as channel:
        yield Admin(client, channel)


def serve_proxy(admin):
    proxy = Proxy(admin.channel)
    yield proxy
    proxy.stop()


@pytest.fixture
def proxy(admin):
    yield from serve_proxy(admin)


@pytest.fixture
def second_proxy(admin):
    yield from serve_proxy(admin)


@pytest.fixture
def proxied(proxy):
    """A blocking client behind the proxy, for background work that both interfaces share."""
    with Client(proxy.endpoint, ca="") as client:
        yield client
        proxy.heal()


@pytest.fixture
def closed_port():
    with socket.socket() as reserved:
        reserved.bind(("127.0.0.1", 0))
        yield f"127.0.0.1:{reserved.getsockname()[1]}"


@pytest.fixture
def background():
    executor = ThreadPoolExecutor(8)
    yield executor.submit
    executor.shutdown(wait=False)
