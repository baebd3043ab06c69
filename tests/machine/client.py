"""A client of the JSON API. In the emulator, a JVM or a TLS handshake for each write would be too slow."""

import base64
import hashlib
import http.client
import itertools
import json
import os
import socket
import ssl
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

ADDRESS = ("127.0.0.1", 7400)
CA = Path("/etc/store/ca.pem")
TOKEN = Path("/root/client.token")
TIMEOUT_SECONDS = 600
WRITERS = 4
MIB = 1 << 20


class Client:
    """One connection to the node, with TLS and a token if the machine has them."""

    def __init__(self) -> None:
        self.connection = http.client.HTTPConnection(*ADDRESS, timeout=TIMEOUT_SECONDS)
        if CA.exists():
            context = ssl.create_default_context(cafile=CA)
            self.connection = http.client.HTTPSConnection(*ADDRESS, timeout=TIMEOUT_SECONDS, context=context)
        self.headers = {"Content-Type": "application/json"}
        if TOKEN.exists():
            self.headers["Authorization"] = f"Bearer {TOKEN.read_text().strip()}"

    def send(self, method: str, request: object) -> None:
        self.connection.request("POST", f"/api/v1/{method}", json.dumps(request).encode(), self.headers)

    def status(self) -> int:
        """Waits for the response, and leaves all of it in the socket."""
        return int(self.connection.sock.recv(12, socket.MSG_PEEK | socket.MSG_WAITALL).split()[1])

    def call(self, method: str, request: object) -> Any:
        self.send(method, request)
        response = json.load(self.connection.getresponse())
        if "error" in response:
            raise RefusedError(response["error"]["reason"], response["error"]["message"])
        return response


class RefusedError(Exception):
    """An error response, with its reason and message."""


def encode(data: bytes) -> str:
    return base64.b64encode(data).decode()


def report(*words: object) -> None:
    """One system call writes the line, so that the lines of different threads do not mix."""
    os.write(1, (" ".join(map(str, words)) + "\n").encode())


def describe(key: str, revision: str, value: str) -> str:
    return f"{key} {revision} {hashlib.sha256(value.encode()).hexdigest()[:16]}"


def ready() -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while time.monotonic() < deadline:
        connection = Client().connection
        try:
            connection.request("GET", "/readyz")
            if connection.getresponse().status == 200:
                return
        except OSError:
            pass
        finally:
            connection.close()
        time.sleep(1)
    sys.exit(f"the node is not ready after {TIMEOUT_SECONDS} s")


def write(count: str, started: str = "") -> None:
    """Writes `count` new keys, or without end if it is 0. After 100 writes, it writes a line to the file `started`."""
    prefix = os.urandom(4).hex()
    numbers = itertools.count(1)

    def run(_: int) -> None:
        client = Client()
        while (number := next(numbers)) <= int(count) or count == "0":
            key, value = encode(f"test/{prefix}/{number}".encode()), encode(os.urandom(2048))
            response = client.call("kv/put", {"put": {"key": key, "value": value}})
            report("acknowledged", describe(key, response["header"]["revision"], value))
            if started and number == 100:
                Path(started).write_text("started\n")
            if started and number > 100:
                # Otherwise the writes would leave no CPU time for a backup.
                time.sleep(0.5)

    with ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(run, range(WRITERS)))


def list_keys() -> None:
    client = Client()
    query: dict[str, object] = {"keys": {"prefix": encode(b"test/")}}
    while True:
        page = client.call("kv/range", {"range": query})["result"]
        for entry in page.get("entries", []):
            report("stored", describe(entry["key"], entry["mod_revision"], entry["value"]))
        if not page.get("more"):
            return
        query["continuation"] = page["continuation"]


def version() -> None:
    report(Client().call("maintenance/status", {})["version"])


def until_full(method: str, request: Callable[[int], object]) -> None:
    """Repeats a request until a memory budget refuses it."""
    client = Client()
    for number in itertools.count():
        try:
            client.call(method, request(number))
        except RefusedError as error:
            if error.args[0] != "OVERLOADED":
                raise
            report(f"{method} is refused after {number} calls: {error.args[1]}")
            return
        if number % 1000 == 0:
            report(f"{method}: call {number + 1}")


def instance(number: int) -> object:
    metadata = {f"m{i}": os.urandom(2048).hex() for i in range(15)}
    names = {"service": f"s{number // 20}", "node": "node", "id": str(number)}
    return {"instance": {**names, "address": "127.0.0.1", "metadata": metadata}}


def labeled_entries(number: int) -> object:
    labels = {f"l{i}": os.urandom(127).hex() for i in range(32)}
    return {"drafts": [{"key": {"group": f"g{number}", "name": f"e{i}"}, "labels": labels} for i in range(64)]}


def leave_responses_unread() -> list[Client]:
    """Requests large responses on new connections, and reads only their status, until the node refuses one."""
    for number in range(4):
        Client().call("kv/put", {"put": {"key": encode(f"large/{number}".encode()), "value": encode(bytes(10**6))}})
    readers: list[Client] = []
    for _ in range(200):
        readers.append(reader := Client())
        reader.send("kv/range", {"range": {"keys": {"prefix": encode(b"large/")}, "max_bytes": 4 * MIB}})
        if (status := reader.status()) != 200:
            report(f"kv/range gets {status} after {len(readers) - 1} unread responses")
            return readers
    sys.exit("the node never refused a response")


def fill() -> None:
    """Fills the caches of contents and records, the budget for client data, and the buffers for unread responses."""
    client = Client()
    for number in range(150):
        content = encode(os.urandom(450_000).hex().encode())
        key = {"group": "large", "name": f"e{number}"}
        client.call("config/publish", {"drafts": [{"key": key, "content": content}]})
    until_full("discovery/register", instance)
    until_full("config/publish", labeled_entries)
    readers = leave_responses_unread()
    for share in Client().call("maintenance/status", {})["memory"]:
        report(f"{share['of']}: {int(share.get('held_bytes', 0)) // MIB} of {int(share['max_bytes']) // MIB} MiB")
    for reader in readers:
        reader.connection.close()


if __name__ == "__main__":
    commands: dict[str, Callable[..., None]] = {"ready": ready, "write": write, "list": list_keys}
    commands |= {"version": version, "fill": fill}
    commands[sys.argv[1]](*sys.argv[2:])
