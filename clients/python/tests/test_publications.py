"""Subscriptions to several entries."""

import time

import pytest
from store_client import Client, _config
from support import eventually, fails


def publish(admin, *entries, **fields):
    pairs = [entry.replace("/", "=", 1).split("=") for entry in entries]
    drafts = [
        {"key": {"group": group, "name": name}, "content": text.encode(), **fields} for group, name, text in pairs
    ]
    admin.call("Config.Publish", drafts=drafts)


def contents(snapshot):
    return {entry: version.content for entry, version in snapshot.items()}


def refuse_bad(snapshot):
    if "bad" in contents(snapshot).values():
        raise ValueError("bad content")


def test_entries_and_groups_arrive_together(client, admin):
    seen = []
    publish(admin, "g/a=1", "h/b=1", "h/other=1")
    configs = client.configs(["g", "h/b", "h/missing"], seen.append, instance="i")
    publish(admin, "g/a=2", "g/new=2", "h/b=2")
    admin.call("Config.Delete", deletions=[{"key": {"group": "g", "name": "new"}}])
    eventually(lambda: len(seen) == 3 and admin.receipts("a") == [(2, "")])
    assert [(contents(each), each.changed) for each in seen] == [
        ({"g/a": "1", "h/b": "1"}, {"g/a", "h/b"}),
        ({"g/a": "2", "g/new": "2", "h/b": "2"}, {"g/a", "g/new", "h/b"}),
        ({"g/a": "2", "h/b": "2"}, {"g/new"}),
    ]
    eventually(lambda: configs.current is seen[-1])  # A snapshot becomes current after the function has accepted it.
    assert not configs.stale
    assert configs._resource.known.keys() == {("g", "a"), ("h", "b")}


def test_a_publication_that_the_member_splits_arrives_whole(admin):
    seen, large = [], f'["{"x" * 600_000}"]'
    admin.client.configs(["g"], lambda snapshot: seen.append([each.version for each in snapshot.values()]))
    publish(admin, f"g/a={large}", f"g/b={large}", type="CONFIG_TYPE_JSON")
    publish(admin, "g/a=1", "g/b=1", secret=True)
    eventually(lambda: seen[-1] == [2, 2])
    assert seen == [[], [1, 1], [2, 2]]


def test_missed_publications_arrive_as_one(proxied, proxy, admin):
    seen = []
    publish(admin, "g/a=1", "g/b=1")
    proxied.configs(["g"], seen.append, instance="i")
    proxy.cut()
    eventually(lambda: not admin.receipts("a"))
    for content in "23":
        publish(admin, f"g/a={content}", f"g/b={content}")
    proxy.heal()
    eventually(lambda: admin.receipts("a") == admin.receipts("b") == [(3, "")])
    assert [list(contents(each).values()) for each in seen] == [["1", "1"], ["3", "3"]]


def test_a_rejection_covers_the_whole_publication(client, admin, tmp_path):
    publish(admin, "g/a=1", "g/b=1", "g/c=1")
    configs = client.configs(["g"], refuse_bad, instance="i", cache=tmp_path)
    publish(admin, "g/a=2", "g/b=bad")
    rejected = [(1, "ValueError: bad content")]
    eventually(lambda: [admin.receipts(name) for name in "abc"] == [rejected, rejected, [(1, "")]])
    restarted = client.configs(["g"], refuse_bad, cache=tmp_path)
    assert set(contents(configs.current).values()) == set(contents(restarted.current).values()) == {"1"}
    publish(admin, "g/b=3")
    eventually(lambda: [admin.receipts(name, "i") for name in "ab"] == [[(2, "")], [(3, "")]])
    assert configs.current.changed == {"g/a", "g/b"}


def test_placeholders_without_a_value_hold_the_publication_back(admin):
    publish(admin, "g/a=1", "g/b=1")
    configs = admin.client.configs(["g"], instance="i", resolve=True)
    publish(admin, "g/a=2", "g/b=${h/db:password}")
    assert eventually(lambda: configs.unresolved).code == "PLACEHOLDER_UNRESOLVED"
    assert contents(configs.current) == {"g/a": "1", "g/b": "1"}
    with fails("PLACEHOLDER_UNRESOLVED"):
        admin.client.configs(["g"], resolve=True)
    publish(admin, "h/db=password: horse", type="CONFIG_TYPE_YAML")
    eventually(lambda: admin.receipts("a") == admin.receipts("b") == [(2, "")])
    assert contents(configs.current) == {"g/a": "2", "g/b": "horse"}


def test_one_secret_keeps_the_whole_state_out_of_the_cache(admin, tmp_path):
    publish(admin, "g/a=1")
    admin.client.configs(["g"], cache=tmp_path)
    assert list(tmp_path.iterdir())
    publish(admin, "g/b=horse", secret=True)
    eventually(lambda: not list(tmp_path.iterdir()))


def test_a_start_from_the_cache_waits_once(admin, proxy, tmp_path, monkeypatch):
    def subscribe(client):
        each = [client.config("g", name, cache=tmp_path) for name in "abcdefgh"]
        return [*each, client.instances("s", cache=tmp_path), client.configs(["g"], cache=tmp_path)]

    publish(admin, "g/a=1", "g/b=1")
    with Client() as earlier:
        subscribe(earlier)
    publish(admin, "g/a=2")
    proxy.cut()
    with Client(proxy.endpoint, ca="") as client:
        started = time.monotonic()
        resources = subscribe(client)
        assert time.monotonic() - started < 4 * _config.FALLBACK_SECONDS
        assert all(each.stale for each in resources) and resources[-1].current["g/a"].cached
        proxy.heal()
        eventually(lambda: not any(each.stale for each in resources))
        assert contents(resources[-1].current) == {"g/a": "2", "g/b": "1"}


def test_bad_input(client):
    with pytest.raises(TypeError, match="list"):
        client.configs("g")
    with pytest.raises(ValueError, match="empty"):
        client.configs([])
    for entry in ("", "g/", "/n"):
        with fails("INVALID_ARGUMENT"):
            client.configs([entry])
