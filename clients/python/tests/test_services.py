import time
from collections import Counter
from types import SimpleNamespace

import pytest
from store_client import Client, _instances, _registration
from store_client.v1.subscription_pb2 import SubscribeRequest
from support import LONG, eventually, fails

REF = {"service": "s", "node": "n", "id": "a"}


@pytest.fixture(autouse=True)
def frequent_heartbeats(monkeypatch):
    monkeypatch.setattr(_registration, "renewal_interval", lambda ttl: 0.05)


def register(client, id="a", **options):
    return client.register("s", "127.0.0.1", 80, node="n", id=id, ttl=10 * LONG, **options)


def test_picks_follow_the_weights(admin):
    register(admin.client, "a", weight=1)
    register(admin.client, "b", weight=9)
    instances = admin.client.instances("s")
    assert 700 < Counter(instances.pick().id for _ in range(10_000))["a"] < 1300


def test_a_drain_stops_traffic_before_it_deregisters(client, admin, background):
    registration, instances = register(client), client.instances("s")
    assert instances.next(LONG)[0].endpoint == "127.0.0.1:80"
    draining = background(registration.drain, 1000)
    assert instances.next(LONG) == ()
    with fails("INSTANCE_NOT_FOUND"):
        instances.pick()
    assert admin.registered()
    registration.drain(0)
    draining.result(LONG)
    assert not admin.registered()


def test_an_operators_drain_outlasts_a_new_registration(proxied, admin):
    register(proxied)
    admin.call("Discovery.UpdateInstance", ref=REF, draining=True, operation={"client_id": id(admin), "sequence": 1})
    admin.call("Discovery.Deregister", ref=REF)
    assert eventually(admin.registered)[0].instance.draining


def test_closing_leaves_a_successor_on_another_host_registered(client, admin, monkeypatch, tmp_path):
    first = register(client)
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    register(admin.client)
    before = admin.registered()[0].mod_revision
    first.drain(0)
    assert admin.registered()[0].mod_revision == before


def test_a_registration_with_an_unknown_outcome_is_rolled_back(proxied, proxy, admin):
    proxy.script("Register", "lose", "PERMISSION_DENIED")
    with fails("OUTCOME_UNKNOWN", unknown=True):
        register(proxied)
    eventually(lambda: not admin.registered())


def test_a_slow_registration_is_followed_by_a_heartbeat_at_once(proxied, proxy, monkeypatch):
    def clock():
        return time.monotonic() + (3 * LONG if "Register" in dict(proxy.requests) else 0)

    monkeypatch.setattr(_registration, "time", SimpleNamespace(monotonic=clock))
    monkeypatch.setattr(_registration, "renewal_interval", lambda ttl: 3 * LONG)
    register(proxied)
    eventually(lambda: "Heartbeat" in dict(proxy.requests))


def test_subscriptions_resume_with_their_state(proxied, proxy, admin):
    first, _ = register(admin.client, "a"), register(admin.client, "b")
    instances = proxied.instances("s")
    eventually(lambda: len(instances.current) == 2)
    proxy.cut()
    first.close()
    register(admin.client, "c")
    proxy.heal()
    eventually(lambda: [instance.id for instance in instances.current] == ["b", "c"])
    commands = [SubscribeRequest.FromString(sent).commands[0] for name, sent in proxy.requests if name == "Subscribe"]
    assert [command for command in commands if command.HasField("services")][-1].services.known


def test_subscriptions_share_a_stream_and_fail_separately(proxied, proxy, admin):
    proxy.script("Subscribe", None, "UNIMPLEMENTED")
    instances = proxied.instances("s")
    proxied.config("g", "n").close()
    with fails("INVALID_ARGUMENT"):
        proxied.config("g", "bad name")
    register(admin.client)
    eventually(lambda: instances.current)


def test_start_during_an_outage(proxied, proxy, admin, tmp_path, monkeypatch):
    monkeypatch.setattr(_instances, "FALLBACK_SECONDS", 0.05)
    monkeypatch.setattr(_registration, "_OPTIONAL_WAIT_SECONDS", 0.05)
    with Client() as earlier:
        register(earlier, "old")
        earlier.instances("s", cache=tmp_path).close()
    proxy.cut()
    instances = proxied.instances("s", cache=tmp_path)
    register(proxied, "new", required=False)
    assert instances.pick().id == "old"
    proxy.heal()
    eventually(lambda: [instance.id for instance in instances.current] == ["new"])


def test_workers_share_a_registration_until_the_last_one_leaves(admin):
    with Client() as one, Client() as other:
        first, second = register(one, version="1"), register(other, version="2")
        second.drain(0)
        eventually(
            lambda: [(each.instance.version, each.instance.draining) for each in admin.registered()] == [("1", False)]
        )
        assert not first.stale
    assert not admin.registered()
