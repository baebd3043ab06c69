"""Balancers, names with several addresses, renewed credentials, and the staleness of resources."""

import socket
import time

import pytest
from network import Balancer, issue
from store_client import Client, StoreError, _certificate, _retries
from support import LONG, PROJECT, eventually, fails
from test_parsers import mutations


@pytest.fixture
def balancer(node):
    with Balancer(node.endpoint) as started:
        yield started


@pytest.fixture
def user(admin):
    def create(suffix=""):
        name = f"u{admin.client.namespace}{suffix}"
        admin.call("Access.ChangeUser", name=name, create=True, add_roles=["administrator"])
        return name

    return create


def streams(client):
    return [client.watch("k"), client.mirror("k"), client.instances("s"), client.config("g", "n"), client.observe("l")]


def test_the_table_of_retries_is_the_shared_one():
    lines = (PROJECT / "../cases/retries.tsv").read_text().splitlines()
    shared = {code: actions for code, *actions in (line.split("\t") for line in lines if line and line[0] != "#")}
    documented = (PROJECT / "../../docs/reference/errors.md").read_text(encoding="utf-8").splitlines()
    for code in {*shared, *_retries._TABLE, *(line.split("`")[1] for line in documented if line.startswith("| `"))}:
        actions = [_retries.action(code, kind) for kind in ("call", "watch", "subscription")]
        assert actions == shared.get(code, shared["*"]), code


def test_a_hung_member_behind_a_balancer_costs_nothing(admin, balancer, history):
    with Client(balancer.endpoint) as client:
        lock, watch, config = client.lock("l", ttl=10), client.watch("k"), client.config("g", "n")
        registration = client.register("s", "127.0.0.1", 1, ttl=10)
        expiry = time.monotonic() + 10
        balancer.hang(and_next=3)
        revision = admin.client.put("k", "v")
        admin.publish("new")
        assert watch.next(LONG).entry.mod_revision == revision
        eventually(lambda: config.current and time.monotonic() > expiry)
        assert lock.valid and admin.client.instances("s").current
        eventually(lambda: not any(each.stale for each in (lock, watch, config, registration)))
        eventually(lambda: sum(link.open for link in balancer.links) == 2)


def test_calls_leave_a_hung_connection(connect, balancer):
    client = connect(balancer.endpoint, timeout=9)
    client.put("k", "v")
    balancer.hang(and_next=2)
    client.put("k", "v")
    balancer.hang(and_next=2)
    assert client.get("k").version == 2


def test_a_slow_call_keeps_its_connection_and_its_whole_timeout(connect, proxy):
    with Balancer(proxy.endpoint) as balancer:
        client = connect(balancer.endpoint, ca="")
        client.put("k", "v")
        proxy.fault = lambda method: time.sleep(4.5) if method == "Get" else None
        assert client.get("k", timeout=6)
        assert len(balancer.links) == 1


def test_a_member_without_a_leader_is_left_without_a_storm(proxy):
    with Balancer(proxy.endpoint) as balancer, Client(balancer.endpoint, ca="") as client:
        proxy.fault = lambda method: "NO_LEADER"
        with fails("NO_LEADER"):
            client.get("k", timeout=3)
        assert 2 <= len(balancer.links) <= 6


def test_a_name_is_looked_up_for_each_connection(node, proxy, monkeypatch):
    addresses, look_up = ["127.0.0.2"], socket.getaddrinfo

    def fake(host, port, *arguments, **options):
        if host == "store.test" and not addresses:
            raise socket.gaierror("no such name")
        hosts = addresses if host == "store.test" else [host]
        return [found for one in hosts for found in look_up(one, port, *arguments, **options)]

    monkeypatch.setattr(socket, "getaddrinfo", fake)
    with (
        Balancer(node.endpoint, "127.0.0.2") as first,
        Balancer(node.endpoint, "127.0.0.3", first.port) as second,
        Client(f"store.test:{first.port}", server_name="127.0.0.1", timeout=9) as client,
    ):
        client.put("k", "v")
        addresses.append("127.0.0.3")
        first.hang(and_next=1000)
        assert client.get("k") and len(first.links) == 1
        addresses.clear()
        first.refusing = second.refusing = True
        second.reset()
        with fails("UNREACHABLE", "host name is unknown"):
            client.get("k", timeout=1)
        second.refusing = False
        addresses.extend(["::1", "127.0.0.3"])
        assert client.get("k")


def test_the_name_of_an_endpoint_is_checked_against_the_certificate(node, monkeypatch):
    look_up = socket.getaddrinfo
    monkeypatch.setattr(socket, "getaddrinfo", lambda _, *rest, **options: look_up("127.0.0.1", *rest, **options))
    with Client(node.endpoint.replace("127.0.0.1", "localhost")) as client:
        assert client.get("k") is None
    with Client(node.endpoint.replace("127.0.0.1", "store.test")) as client, fails("UNREACHABLE", "SERVER_NAME"):
        client.get("k", timeout=3)


def test_resources_are_stale_during_an_outage(admin, balancer, history):
    with Client(balancer.endpoint) as client:
        resources = [*streams(client), client.register("s", "127.0.0.1", 1, ttl=3)]
        eventually(lambda: not any(resource.stale for resource in resources))
        balancer.refusing = True
        balancer.reset()
        eventually(lambda: all(resource.stale for resource in resources))
        resources[1].next(LONG)
        balancer.refusing = False
        eventually(lambda: not any(resource.stale or resource.error for resource in resources))


def test_what_was_given_up_during_an_outage_is_removed_afterwards(admin, proxy, monkeypatch):
    with Client(proxy.endpoint, ca="", timeout=2) as client:
        lost, closed = client.lock("l", ttl=10 * LONG), client.lock("m", ttl=10 * LONG)
        registration = client.register("s", "127.0.0.1", 1, ttl=10 * LONG)
        proxy.cut()
        closed.close()
        registration.close()
        lost._resource._expires_at = 0
        assert lost.wait_lost(LONG)
        proxy.heal()
        eventually(lambda: not admin.registered() and not admin.call("Lease.List").leases)


def test_a_renewed_certificate_costs_nothing(admin, node, user, tmp_path, background, history):
    name, expiry = user(), time.monotonic() + 8
    with Client(**issue(node, tmp_path, name, 8)) as client:
        resources = [*streams(client), client.lock("m", ttl=9), client.register("s", "127.0.0.1", 1, ttl=9)]
        resources[1].next(LONG)
        held = admin.client.lock("l", ttl=LONG)
        first = background(client.lock, "l", ttl=LONG)
        eventually(admin.waiters)
        second = background(admin.client.lock, "l", ttl=LONG)
        eventually(lambda: admin.waiters() == 2)
        issue(node, tmp_path, name, 1000)
        while time.monotonic() < expiry + 5:
            assert not any(resource.stale for resource in resources)
            revision = client.put("k", "v")
            assert [each.next(LONG).entry.mod_revision for each in resources[:2]] == [revision] * 2
        held.close()
        first.result(LONG).close()
        assert second.result(LONG).valid


def test_an_idle_client_survives_the_expiry_of_its_first_certificate(admin, node, user, tmp_path, balancer, history):
    name = user()
    with Client(balancer.endpoint, **issue(node, tmp_path, name, 60)) as client:
        watch = client.watch("k")
        old = balancer.links.copy()
        (tmp_path / "current/cert.pem").write_text("-----BEGIN CERTIFICATE-----\nAAAA")
        assert client._settings.credentials(0).tls.certificate
        issue(node, tmp_path, name, 1000)
        eventually(lambda: not any(link.open for link in old))
        assert admin.client.put("k", "v") == watch.next(LONG).entry.mod_revision


def test_a_certificate_that_is_renewed_late_is_named_and_awaited(admin, node, user, tmp_path, history):
    name = user()
    with Client(**issue(node, tmp_path, name, 8)) as client:
        watch = client.watch("k")
        with pytest.raises(StoreError, match="client certificate.*expired"):
            eventually(lambda: client.get("k", timeout=5))
        eventually(lambda: watch.stale)
        issue(node, tmp_path, name, 1000)
        assert client.put("k", "v") == watch.next(LONG).entry.mod_revision


def test_a_certificate_that_the_members_refuse_leaves_the_connection_alone(node, user, tmp_path, caplog):
    name = user()
    with Client(**issue(node, tmp_path, name, 1000)) as client:
        client.put("k", "v")
        issue(node, tmp_path, name, -10)
        eventually(lambda: "cannot connect with the renewed credentials" in caplog.text)
        assert client.get("k")


@pytest.mark.parametrize("same", [True, False], ids=["same identity", "other identity"])
def test_a_write_is_repeated_only_under_its_identity(admin, node, user, tmp_path, balancer, background, same):
    name, other = user(), user("b")
    with Client(balancer.endpoint, **issue(node, tmp_path, name, 1000)) as client:
        client.get("k")
        client._session().members.pick().responded_at = float("inf")  # Omits the ping before the write.
        balancer.links[0].passes = ("requests",)
        write = background(client.put, "k", "v")
        eventually(lambda: admin.client.get("k"))
        issue(node, tmp_path, name if same else other, 1000)
        client._settings.credentials(0)
        balancer.reset()
        if same:
            assert write.result(LONG) == admin.client.get("k").mod_revision
        else:
            with fails("OUTCOME_UNKNOWN", "another identity", unknown=True):
                write.result(LONG)
    assert admin.client.get("k").version == 1


def test_a_damaged_certificate_is_only_a_value_error(node):
    pem = node.ca.with_name("node1.pem").read_bytes()
    assert len(_certificate.parse(pem).names) == 2
    for damaged in mutations(pem, 2000):
        try:
            assert _certificate.parse(damaged).expires
        except ValueError as error:
            assert str(error)


def test_an_ed25519_certificate_is_refused_at_once(node, user, tmp_path):
    with (
        Client(**issue(node, tmp_path, user(), 1000, "ed25519")) as client,
        fails("UNAUTHENTICATED", "cannot sign with the Ed25519 key"),
    ):
        client.put("k", "v")
