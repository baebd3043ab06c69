"""Traffic policies that change, are refused, or come from the cache. test_cases.py has the shares."""

import pytest
from store_client import Client, _instances
from store_client.v1.subscription_pb2 import SubscribeRequest
from support import eventually

SUBSETS = "subsets: {old: {version: 1}, new: {version: 2}}\n"
ROLLED_BACK = SUBSETS + "routes: [{targets: [{subset: old, weight: 100}, {subset: new, weight: 0}]}]"


@pytest.fixture(autouse=True)
def services(admin):
    for service, id, version in ("s", "a", "1"), ("s", "b", "2"), ("t", "c", "1"):
        instance = {"service": service, "node": "n", "id": id, "version": version, "address": "127.0.0.1"}
        admin.call("Discovery.Register", instance=instance)


def apply(admin, policy):
    admin.publish(policy, "s", "store.traffic", type="CONFIG_TYPE_YAML")


def picked(instances):
    return {instances.pick().id for _ in range(200)}


def test_picks_follow_the_policy_and_the_list_does_not(client, admin):
    apply(admin, ROLLED_BACK)
    instances = client.instances("s")
    assert picked(instances) == {"a"}
    apply(admin, "routes: [{target: {service: t}}]")
    eventually(lambda: picked(instances) == {"c"})
    admin.call("Config.Delete", deletions=[{"key": {"group": "store.traffic", "name": "s"}}])
    eventually(lambda: picked(instances) == {"a", "b"})


def test_the_cache_has_the_policy_and_its_targets(proxied, proxy, admin, tmp_path, monkeypatch):
    monkeypatch.setattr(_instances, "FALLBACK_SECONDS", 0.05)
    apply(admin, SUBSETS + "routes: [{targets: [{subset: old, weight: 50}, {service: t, weight: 50}]}]")
    admin.client.instances("s", cache=tmp_path).close()
    proxy.cut()
    instances = proxied.instances("s", cache=tmp_path)
    assert (picked(instances), instances.stale) == ({"a", "c"}, True)
    assert [instance.id for instance in instances.current] == ["a", "b"]
    apply(admin, ROLLED_BACK)
    proxy.heal()
    eventually(lambda: not instances.stale)
    assert picked(instances) == {"a"}


def test_an_older_member_sends_all_routes(proxied, proxy, admin):
    def drop_new_field(method, request):
        if method != "Subscribe":
            return request
        parsed = SubscribeRequest.FromString(request)
        for command in parsed.commands:
            if command.HasField("traffic"):
                command.traffic.default_route_only = False
        return parsed.SerializeToString()

    proxy.rewrite = drop_new_field
    admin.publish("timeout: 1s", "t", "store.traffic", type="CONFIG_TYPE_YAML")
    routes = "routes: [{match: {headers: {x: y}}, target: {service: t}}, {target: {subset: old}}]"
    apply(admin, SUBSETS + routes)
    assert picked(proxied.instances("s")) == {"a"}


def test_a_role_picks_with_what_it_may_read(admin, caplog):
    def grant(kind, name, create=False):
        added = {"namespace": role, "actions": ["ACCESS_ACTION_READ"], "kind": kind, "names": {"key": name}}
        admin.call("Access.ChangeRole", name=role, create=create, add_grants=[added])

    role = admin.client.namespace
    apply(admin, SUBSETS + "routes: [{targets: [{subset: old, weight: 50}, {service: t, weight: 50}]}]")
    grant("ACCESS_KIND_SERVICES", b"s", create=True)
    with Client(token=admin.call("Access.CreateToken", name=role, roles=[role]).secret) as client:
        instances = client.instances("s")
        assert (picked(instances), instances.stale) == ({"a", "b"}, False)
        assert "store.traffic/s" in caplog.text
        grant("ACCESS_KIND_CONFIGURATION", b"store.traffic/s")
        eventually(lambda: picked(instances) == {"a"})
        assert instances.stale  # It may not read t.
