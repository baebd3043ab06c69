"""Subscriptions with `resolve`."""

import pytest
from store_client import Client, _config
from store_client.v1.subscription_pb2 import SubscribeRequest
from support import eventually, fails

DB = {"group": "g", "name": "db"}


def rotate(admin, password, secret=True, key="password"):
    admin.publish(f"{key}: {password}", "db", type="CONFIG_TYPE_YAML", secret=secret)


def refuse_bad(version):
    if "bad" in version.content:
        raise ValueError(version.content)


def ignore_resolve(method, encoded):
    """Makes a proxy behave like a member that does not know the field."""
    if method != "Subscribe":
        return encoded
    request = SubscribeRequest.FromString(encoded)
    for command in request.commands:
        if command.HasField("config"):
            command.config.resolve = False
    return request.SerializeToString()


@pytest.fixture(autouse=True)
def entry(environment, admin):
    admin.publish("${g/db:password}")


def test_a_rotation_reaches_only_a_resolved_subscription(client, admin):
    rotate(admin, "one")
    seen, raw = [], []
    client.config("g", "n", raw.append)
    client.config("g", "n", seen.append, instance="i", resolve=True)
    rotate(admin, "two")
    eventually(lambda: admin.receipts("db") == [(2, "")])
    assert [(each.version, each.content, each.secret) for each in seen] == [(1, "one", True), (1, "two", True)]
    assert [each.content for each in raw] == ["${g/db:password}"]


def test_a_rejected_rotation_counts_for_the_secret_and_does_not_show_it(client, admin, caplog):
    rotate(admin, "one")
    config = client.config("g", "n", refuse_bad, instance="i", resolve=True)
    rotate(admin, "bad-horse")
    eventually(lambda: any(running == 1 and failure for running, failure in admin.receipts("db")))
    assert config.current.content == "one"
    assert "horse" not in f"{admin.receipts()} {admin.receipts('db')} {caplog.text}"


def test_resume_delivers_only_a_missed_rotation(proxied, proxy, admin):
    rotate(admin, "one")
    seen = []
    proxied.config("g", "n", seen.append, instance="i", resolve=True)
    for passwords in (["two"], []):
        proxy.cut()
        eventually(lambda: not admin.receipts())
        for password in passwords:
            rotate(admin, password)
        proxy.heal()
        eventually(lambda: admin.receipts("db") == [(2, "")])
    assert [version.content for version in seen] == ["one", "two"]


def test_a_failed_resolution_keeps_the_last_value(client, admin, tmp_path):
    rotate(admin, "one", secret=False)
    config = client.config("g", "n", instance="i", cache=tmp_path, resolve=True)
    rotate(admin, "two", secret=False, key="renamed")
    assert eventually(lambda: config.unresolved).code == "PLACEHOLDER_UNRESOLVED"
    restarted = client.config("g", "n", instance="j", cache=tmp_path, resolve=True)
    assert (config.current.content, restarted.current.content) == ("one", "one") and restarted.unresolved
    eventually(lambda: [(running, bool(failure)) for running, failure in admin.receipts("db")] == [(1, True)] * 2)
    with fails("PLACEHOLDER_UNRESOLVED"):
        client.config("g", "n", resolve=True)
    rotate(admin, "three", secret=False)
    eventually(lambda: admin.receipts("db") == [(3, "")] * 2)
    assert (config.current.content, config.unresolved) == ("three", None)


def test_an_aborted_canary_that_broke_a_placeholder_changes_nothing(admin):
    rotate(admin, "one", secret=False)
    seen = []
    config = admin.client.config("g", "n", seen.append, instance="i", resolve=True)
    draft = {"key": DB, "content": b"a: 1", "type": "CONFIG_TYPE_YAML"}
    admin.call("Config.StartGray", draft=draft, rule={"instances": ["i"]})
    eventually(lambda: config.unresolved)
    admin.call("Config.AbortGray", key=DB)
    eventually(lambda: not config.unresolved and admin.receipts() == [(1, "")])
    assert len(seen) == 1


def test_the_cache_keeps_resolved_and_raw_values_apart(admin, closed_port, tmp_path, monkeypatch):
    rotate(admin, "horse")
    admin.client.config("g", "n", cache=tmp_path).close()
    admin.client.config("g", "n", cache=tmp_path, resolve=True).close()
    assert [b"horse" in file.read_bytes() for file in tmp_path.iterdir()] == [False]
    with Client(closed_port, timeout=0.1) as offline:
        with fails("UNREACHABLE"):
            offline.config("g", "n", cache=tmp_path, resolve=True)
        admin.client.config("g", "n", cache=tmp_path, cache_secrets=True, resolve=True).close()
        monkeypatch.setattr(_config, "FALLBACK_SECONDS", 0.05)
        for resolve, content in ((True, "horse"), (False, "${g/db:password}")):
            config = offline.config("g", "n", cache=tmp_path, cache_secrets=True, resolve=resolve)
            assert config.current.content == content


def test_an_older_member_delivers_nothing(admin, proxy, second_proxy):
    rotate(admin, "one")
    proxy.rewrite = ignore_resolve
    seen = []
    with Client(proxy.endpoint, ca="", timeout=3) as client, fails("NOT_READY", "too old"):
        client.config("g", "n", seen.append, resolve=True)
    with Client([proxy.endpoint, second_proxy.endpoint], ca="") as client:
        client.config("g", "n", seen.append, resolve=True)
    assert [version.content for version in seen] == ["one"]
