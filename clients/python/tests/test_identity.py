import os

import pytest
from store_client import _process
from store_client._identity import DefaultInstanceId
from support import eventually, python

KEY = {"group": "g", "name": "n"}


@pytest.fixture(autouse=True)
def unregistered_process(monkeypatch):
    monkeypatch.setattr(_process.current, "instance_id", DefaultInstanceId(None))


def running(admin):
    receipts = admin.call("Config.Receipts", key=KEY).receipts
    return {receipt.instance.id: receipt.running_version for receipt in receipts}


def test_a_subscription_takes_the_name_of_the_first_registration(client, connect, admin):
    seen = []
    admin.publish("stable")
    client.config("g", "n", lambda version: seen.append(version.content))
    client.config("g", "n", instance="explicit")
    eventually(lambda: any(id.endswith(f"/pid-{os.getpid()}") and number for id, number in running(admin).items()))

    connect().register("s", "127.0.0.1", 80, node="host", id="1")
    client.register("s", "127.0.0.1", 80, node="host", id="2")
    eventually(lambda: running(admin) == {"s/host/1": 1, "explicit": 1})

    admin.call("Config.StartGray", draft={"key": KEY, "content": b"canary"}, rule={"instances": ["s/host/1"]})
    eventually(lambda: running(admin) == {"s/host/1": 2, "explicit": 1})
    assert seen == ["stable", "canary"]
    assert client.resolve_config("g", "n").content == "canary"


def test_the_variable_wins_over_a_registration(client, admin, monkeypatch):
    monkeypatch.setenv("STORE_INSTANCE", "given")
    admin.publish("stable")
    client.register("s", "127.0.0.1", 80)
    client.config("g", "n")
    eventually(lambda: running(admin) == {"given": 1})


def test_a_forked_child_shares_only_a_registered_name(admin):
    admin.publish("stable")
    script = """
import os, time
from store_client import Client
client = Client()
client.config("g", "n")
def fork(port=0):
    if not os.fork():
        if port:
            client.register("s", "127.0.0.1", port, node="host", id="child")
        time.sleep(900)
fork()
client.register("s", "127.0.0.1", 80, node="host", id="parent")
fork()
fork(81)
time.sleep(900)
"""

    def names():
        receipts = admin.call("Config.Receipts", key=KEY).receipts
        return sorted("process" if "/pid-" in one.instance.id else one.instance.id for one in receipts)

    with python("-c", script):
        eventually(lambda: names() == ["process", "s/host/child", "s/host/parent", "s/host/parent"])
