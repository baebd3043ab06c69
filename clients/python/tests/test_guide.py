"""Runs the code of docs/guides/python-client.md."""

import re
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.request import urlopen

import pytest
from support import LONG, PROJECT, eventually, python

GUIDE = (PROJECT / "../../docs/guides/python-client.md").read_text(encoding="utf-8")


class Prices(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"100")


@pytest.fixture
def prices(admin):
    with HTTPServer(("127.0.0.1", 0), Prices) as server:
        threading.Thread(target=server.serve_forever, args=[0.02], daemon=True).start()
        yield admin.client.register("prices", "127.0.0.1", server.server_port, ttl=LONG)
        server.shutdown()


def token_with_the_guides_role(admin):
    name = admin.client.namespace
    grants = [
        {
            "namespace": name,
            "kind": f"ACCESS_KIND_{kind.upper()}",
            "actions": [f"ACCESS_ACTION_{action.upper()}"],
            "names": {"key": key.encode()},
        }
        for action, key, kind in re.findall(r"store role grant \S+ (\w+) (\S+) --kind (\w+)", GUIDE)
    ]
    admin.call("Access.ChangeRole", name=name, create=True, add_grants=grants)
    return admin.call("Access.CreateToken", name=name, roles=[name]).secret


def test_the_example_service(admin, prices, tmp_path):
    admin.publish("fee: 3", "app.yaml", "checkout", type="CONFIG_TYPE_YAML")
    instances = admin.client.instances("checkout")

    def total():
        with urlopen(f"http://{instances.pick().endpoint}/", timeout=LONG) as response:
            return int(response.read())

    with python(PROJECT / "examples/service.py", 0, tmp_path, STORE_TOKEN=token_with_the_guides_role(admin)) as process:
        eventually(lambda: instances.current)
        assert total() == 103
        admin.publish("fee: 4", "app.yaml", "checkout", type="CONFIG_TYPE_YAML")
        eventually(lambda: total() == 104)
        process.terminate()
        assert process.wait(LONG) == 0
    assert not admin.registered("checkout")


def test_each_block_is_part_of_a_tested_file_or_runs(admin, history):
    files = [*PROJECT.glob("examples/*.py"), PROJECT / "tests/programs/installed.py"]
    blocks = re.findall(r"```python\n(.*?)```", GUIDE, re.DOTALL)
    assert blocks
    for block in blocks:
        if not any(block in file.read_text() for file in files):
            assert not re.search("^def (?!apply_all)", block, re.MULTILINE), "the block differs from its file"
            exec(block, {"client": admin.client})
