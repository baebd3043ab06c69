"""pytest fixtures that run a Store node. pytest imports this module in every run, so it loads gRPC only on demand."""

import base64
import os
import shutil
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

import store_client

_START_SECONDS = 180
_CANNOT_LISTEN = 4
# Runs the node, and kills its process group on any input, or when the input closes because pytest was killed.
_SUPERVISOR = """
import os, signal, subprocess, sys, threading
node = subprocess.Popen(sys.argv[1:], stdin=subprocess.DEVNULL, start_new_session=True)
threading.Thread(target=lambda: (os.read(0, 1), os.killpg(node.pid, signal.SIGKILL)), daemon=True).start()
sys.exit(node.wait())
"""


@pytest.fixture(scope="session")
def store_node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """The endpoint of a node that all tests share. Its launcher is $STORE_BIN, or else `store` on the PATH."""
    launcher = shutil.which(os.environ.get("STORE_BIN") or "store")
    if not launcher:
        pytest.fail("cannot find the store command; put it on the PATH, or set STORE_BIN to its path", pytrace=False)
    for _ in range(3):  # Another process may take a port before the node does.
        directory = tmp_path_factory.mktemp("store")
        endpoint, process = _start(launcher, directory)
        with process:
            try:
                if _becomes_ready(endpoint, process):
                    yield endpoint
                    return
            finally:
                process.communicate(b"\n")  # Closing is not enough while a forked child has the pipe too.
        if process.returncode != _CANNOT_LISTEN:
            break
    log = (directory / "store.log").read_text(errors="replace")
    pytest.fail(f"the Store node did not start; its log ends with:\n{log[-4000:]}", pytrace=False)


# pytest evaluates annotations without quotes, which would load gRPC.
@pytest.fixture
def store(store_node: str, monkeypatch: pytest.MonkeyPatch) -> "Iterator[store_client.Client]":  # noqa: UP037
    """A client in an empty namespace. The STORE_* variables point other clients of the test to the same namespace."""
    monkeypatch.setenv("STORE_ENDPOINTS", store_node)
    monkeypatch.setenv("STORE_NAMESPACE", f"test-{os.urandom(8).hex()}")
    for name in ("CA", "SERVER_NAME", "CERT", "KEY", "TOKEN", "CONTEXT"):
        monkeypatch.delenv(f"STORE_{name}", raising=False)
    with store_client.Client(timeout=30) as client:
        yield client


def _start(launcher: str, directory: Path) -> tuple[str, subprocess.Popen[bytes]]:
    with socket.create_server(("127.0.0.1", 0)) as first, socket.create_server(("127.0.0.1", 0)) as second:
        endpoint, raft = (f"127.0.0.1:{listener.getsockname()[1]}" for listener in (first, second))
    key = directory / "master.key"
    key.touch(mode=0o600)
    key.write_bytes(base64.b64encode(os.urandom(32)))
    command = [sys.executable, "-I", "-c", _SUPERVISOR, launcher, "server", f"--node.data={directory / 'data'}"]
    command += [f"--client.listen={endpoint}", f"--raft.listen={raft}", "--http.listen=", "--dns.listen="]
    command += [f"--secrets.key-file={key}"]
    # The node would read other STORE_* variables as its settings.
    environment = {name: value for name, value in os.environ.items() if not name.startswith("STORE_")}
    environment.update(STORE_TRAINING="off", STORE_NODE_WARM_UP="false")
    with (directory / "store.log").open("wb") as log:
        return endpoint, subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=log, stderr=log, env=environment, start_new_session=True
        )


def _becomes_ready(endpoint: str, process: subprocess.Popen[bytes]) -> bool:
    deadline = time.monotonic() + _START_SECONDS
    with store_client.Client(
        endpoint, timeout=2, namespace="default", ca="", server_name="", cert="", key="", token=""
    ) as client:
        while process.poll() is None and time.monotonic() < deadline:
            try:
                client.get("ready")
                return True
            except store_client.StoreError:
                time.sleep(0.05)
    return False
