import shutil
import threading

import pytest
from store_client import Client, StoreError, _config
from support import PROJECT, eventually

KEY = {"group": "g", "name": "n"}


def number(version):
    int(version.content)


@pytest.fixture
def quick_fallback(monkeypatch):
    monkeypatch.setattr(_config, "FALLBACK_SECONDS", 0.05)


def test_creation_and_deletion(client, admin):
    seen = []
    config = client.config("g", "n", seen.append)
    assert config.current is None and not config.wait_failed(0)
    admin.publish("a: 1", type="CONFIG_TYPE_YAML")
    assert eventually(lambda: config.current).data() == {"a": 1}
    admin.call("Config.Delete", deletions=[{"key": KEY}])
    eventually(lambda: config.current is None)
    assert [version.deleted for version in seen] == [False, True]


def test_a_rejected_version_replaces_nothing(client, admin, tmp_path):
    admin.publish("1")
    config = client.config("g", "n", number, instance="i", cache=tmp_path)
    admin.publish("x")
    eventually(lambda: any(running == 1 and "ValueError" in failure for running, failure in admin.receipts()))
    assert config.current.content == "1"
    assert client.config("g", "n", number, cache=tmp_path).current.content == "1"


def test_resume_delivers_each_version_and_acknowledges_again(proxied, proxy, admin):
    seen = []
    admin.publish("a")
    proxied.config("g", "n", seen.append, instance="i")
    for contents in ("bc", ""):
        proxy.cut()
        eventually(lambda: not admin.receipts())
        for content in contents:
            admin.publish(content)
        proxy.heal()
        eventually(lambda: admin.receipts() == [(3, "")])
    assert [version.content for version in seen] == list("abc")


def test_a_blocked_callback_delays_nothing_and_loses_nothing(client, admin, monkeypatch):
    monkeypatch.setattr(_config, "_MAX_QUEUED_VERSIONS", 3)
    gate, seen = threading.Event(), []
    client.config("g", "n", lambda version: (gate.wait(), seen.append(version.version)), instance="i")
    other = client.config("g", "n")
    for content in range(1, 11):
        admin.publish(str(content))
        assert admin.receipts(instance="i") in ([(0, "")], [])
    eventually(lambda: other.current and other.current.version == 10 and not admin.receipts(instance="i"))
    gate.set()
    eventually(lambda: admin.receipts(instance="i") == [(10, "")])
    assert seen == list(range(1, 11))


def test_canary_release(client, admin):
    admin.publish("stable")
    canary, other = (client.config("g", "n", labels={"ring": ring}) for ring in "01")
    admin.call("Config.StartGray", draft={"key": KEY, "content": b"new"}, rule={"labels": {"ring": "0"}})
    eventually(lambda: canary.current.content == "new")
    assert other.current.content == "stable"
    admin.call("Config.AbortGray", key=KEY)
    eventually(lambda: canary.current.content == "stable")


def test_the_only_version_is_aborted_while_it_is_applied(admin):
    seen = []

    def apply(version):
        if version.content == "new":
            admin.call("Config.AbortGray", key=KEY)
        seen.append(version.content)

    admin.client.config("g", "n", apply, instance="i")
    admin.call("Config.StartGray", draft={"key": KEY, "content": b"new"}, rule={"instances": ["i"]})
    eventually(lambda: seen == ["new", ""])
    admin.publish("stable")
    eventually(lambda: seen == ["new", "", "stable"])


def test_start_from_the_cache(proxied, proxy, admin, tmp_path, quick_fallback):
    admin.publish("1")
    for name in ("n", "missing"):
        admin.client.config("g", name, cache=tmp_path).close()
    assert [file.stat().st_mode & 0o777 for file in tmp_path.iterdir()] == [0o600, 0o600]
    proxy.cut()
    seen = []
    config = proxied.config("g", "n", seen.append, instance="i", cache=tmp_path)
    assert config.current.cached
    assert proxied.config("g", "missing", cache=tmp_path).current is None
    proxy.heal()
    eventually(lambda: admin.receipts() == [(1, "")])
    assert not config.current.cached and len(seen) == 1


def test_the_first_cache_format_stays_readable(closed_port, tmp_path, quick_fallback):
    cache = shutil.copytree(PROJECT / "tests/cache-v1", tmp_path / "cache")
    with Client(closed_port, namespace="default", timeout=0.1) as client:
        assert client.config("g", "n", cache=cache).current.data() == {"fee": 3}
        assert client.instances("s", cache=cache).pick().endpoint == "127.0.0.1:8080"
        with pytest.raises(StoreError):
            client.config("g", "uncached", cache=cache)


def test_an_unwritable_cache_is_only_logged(admin, tmp_path, caplog):
    (tmp_path / "file").touch()
    admin.publish("1")
    assert admin.client.config("g", "n", cache=tmp_path / "file").current
    assert "cannot write" in caplog.text


def test_secrets_stay_out_of_caches_and_messages(client, admin, tmp_path, caplog):
    admin.publish("plain")
    config = client.config("g", "n", cache=tmp_path)
    admin.publish("correct-horse", secret=True)
    eventually(lambda: not list(tmp_path.iterdir()))
    assert config.current.content == "correct-horse"
    client.config("g", "n", number)
    assert "ValueError at test_config.py:" in caplog.text and "horse" not in caplog.text + repr(config.current)
    client.config("g", "n", cache=tmp_path, cache_secrets=True)
    assert b"horse" in next(tmp_path.iterdir()).read_bytes()


def test_a_restart_keeps_the_version_before_a_rejected_deletion(admin, tmp_path):
    admin.publish("1")
    admin.client.config("g", "n", number, cache=tmp_path).close()
    admin.call("Config.Delete", deletions=[{"key": KEY}])
    assert admin.client.config("g", "n", number, cache=tmp_path).current.content == "1"
    assert admin.client.config("g", "n", cache=tmp_path).current is None


def test_a_cached_version_is_reported_as_running(admin, tmp_path):
    admin.publish("1")
    admin.client.config("g", "n", cache=tmp_path).close()
    admin.publish("x")
    admin.client.config("g", "n", number, instance="i", cache=tmp_path)
    eventually(lambda: any(running == 1 and failure for running, failure in admin.receipts()))


def test_a_placeholder_leads_to_a_secret(client, admin):
    admin.publish("password: horse", "db", type="CONFIG_TYPE_YAML", secret=True)
    admin.publish('password: "${g/db:password}"', type="CONFIG_TYPE_YAML")
    assert client.resolve_config("g", "n").data() == {"password": "horse"}


def test_a_rejection_does_not_quote_a_secret_that_the_callback_has_resolved(admin, caplog):
    admin.publish("password: horse", "db", type="CONFIG_TYPE_YAML", secret=True)
    admin.publish("${g/db:password}")
    admin.client.config("g", "n", lambda _: number(admin.client.resolve_config("g", "n")), instance="i")
    failure = eventually(lambda: "".join(failure for _, failure in admin.receipts()))
    assert "ValueError" in caplog.text and "horse" not in caplog.text + failure
