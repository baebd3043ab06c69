"""Keys, retries, outcomes, TLS and tokens."""

import pickle

import pytest
import store_client
from store_client import Client, Compare, Delete, Get, Put, StoreError
from support import LONG, eventually, fails


def test_keys(client):
    assert client.get("é") is None
    revision = client.put("é", b"\0\xff")
    assert client.get("é") == ("é".encode(), b"\0\xff", 1, revision, revision, 0)
    with fails("INVALID_ARGUMENT"):
        client.delete("", prefix=True)
    assert client.delete("é", prefix=True) > revision
    assert client.get("é") is None


def test_scan_reads_all_pages(client):
    for key in ("a1", "a2", "b"):
        client.put(key, "x" * 600_000)
    assert [entry.key for entry in client.scan("a")] == [b"a1", b"a2"]


def test_reads_with_a_limit_a_range_or_a_revision(client, history):
    def keys(*arguments, **options):
        return [entry.key for entry in client.scan(*arguments, **options)]

    revisions = [client.put(key, "x" * 600_000) for key in ("a1", "a2", "a3", "b", b"\xff\xff")]
    assert keys("a", limit=2) == keys("", end="a3") == keys("", revision=revisions[1]) == [b"a1", b"a2"]
    assert keys("a", start="a2", end="c") == [b"a2", b"a3"]
    assert keys("a", start="b") == keys("", start="b", end="a") == keys("", limit=0) == []
    assert keys(b"\xff", start="a") == [b"\xff\xff"]
    assert client.get("b", revision=revisions[2]) is None and client.get("b", revision=revisions[3])
    with fails("FUTURE_REVISION"):
        client.get("b", revision=1 << 60)


def test_an_error_has_the_class_of_its_code(client):
    with pytest.raises(store_client.InvalidArgumentError):
        client.get("")
    for error, expected in (
        (StoreError("DEADLINE_EXCEEDED", ""), store_client.UnavailableError),
        (StoreError("DEADLINE_EXCEEDED", "", outcome_unknown=True), store_client.OutcomeUnknownError),
        (StoreError("CONNECTION_LOST", "", {}, True), store_client.OutcomeUnknownError),
        (StoreError("A_FUTURE_CODE", ""), StoreError),
    ):
        copy = pickle.loads(pickle.dumps(error))
        assert (type(error), type(copy), vars(copy)) == (expected, expected, vars(error))


def test_both_branches_of_a_transaction(client):
    arguments = [Compare("k", "version", "==", 0)], [Put("k", "v"), Get("k")], [Delete("k"), Get("k")]
    first, second = client.txn(*arguments), client.txn(*arguments)
    assert (first.succeeded, first.entries[0].value) == (True, b"v")
    assert (second.succeeded, second.entries) == (False, (None,))


def test_bad_input(client):
    with fails("TOO_LARGE"):
        client.put("k", bytes(5 << 20))
    for call in (client.get, client.watch, client.lock, client.observe, client.instances):
        with fails("INVALID_ARGUMENT"):
            call("")
    with pytest.raises(TypeError, match="str or bytes"):
        client.put("k", None)
    with pytest.raises(ValueError, match="operators"):
        client.txn([Compare("k", "value", "=", "v")])
    with pytest.raises(ValueError, match="ttl is nan"):
        client.lease(float("nan"))


def test_a_closed_client_refuses_calls(client):
    client.get("k")
    client.close()
    for call in (client.get, client.delete, client.watch):
        with fails("CANCELED", "closed"):
            call("k")


def test_a_write_with_a_lost_response_is_applied_once(connect, proxy):
    client = connect(proxy.endpoint, ca="")
    proxy.script("Put", "lose", "NO_LEADER", "lose")
    revision = client.put("k", "v")
    assert (client.get("k").version, client.get("k").mod_revision) == (1, revision)


def test_a_definite_error_does_not_hide_an_earlier_attempt(connect, proxy):
    client = connect(proxy.endpoint, ca="")
    proxy.script("Put", "lose", "UNAUTHENTICATED")
    with fails("OUTCOME_UNKNOWN", unknown=True) as caught:
        client.put("k", "v")
    assert not pickle.loads(pickle.dumps(caught.value)).not_applied
    proxy.script("Put", "lose")
    with fails("LEASE_NOT_FOUND"):
        client.put("k", "v", lease=1)


def test_a_write_is_not_applied_if_no_member_responds(connect, proxy, closed_port):
    proxy.fault = lambda method: "hang"
    with fails("UNREACHABLE"):
        connect([closed_port, proxy.endpoint], ca="").put("k", "v", timeout=0.2)


def test_failover(connect, node, closed_port):
    assert connect([closed_port, node.endpoint]).put("k", "v")


def test_streams_and_lock_waits_leave_a_hung_member(admin, proxy, second_proxy, background, history):
    with Client([proxy.endpoint, second_proxy.endpoint], ca="") as client:
        watch, instances, held = client.watch("k"), client.instances("s"), admin.client.lock("l", ttl=LONG)
        waiting = background(client.lock, "l", ttl=LONG)
        eventually(admin.waiters)
        proxy.fault = lambda method: "hang"
        background(client.get, "k", timeout=0.1)
        revision = admin.client.put("k", "v")
        admin.client.register("s", "127.0.0.1", 1)
        assert watch.next(LONG).entry.mod_revision == revision
        eventually(lambda: instances.current)
        held.close()
        assert waiting.result(LONG).token > held.token


@pytest.mark.parametrize("mistake", ["port", "name", "ca", "plaintext", "tls"])
def test_a_connection_error_names_its_cause(mistake, closed_port, proxy):
    options, cause = {
        "port": ({"endpoints": closed_port}, "check the port in"),
        "name": ({"server_name": "other.invalid"}, "STORE_SERVER_NAME"),
        "ca": ({"ca": "system"}, "STORE_CA"),
        "plaintext": ({"ca": ""}, "TLS"),
        "tls": ({"endpoints": proxy.endpoint}, "TLS"),
    }[mistake]
    for timeout in (0.2, 2, 20):  # On a busy machine, the handshake may not finish in time.
        with Client(**options, timeout=timeout) as client, pytest.raises(StoreError) as caught:
            client.put("k", "v")
        assert caught.value.not_applied
        if cause in caught.value.message:
            return
    pytest.fail(caught.value.message)


def test_streams_continue_when_the_token_file_is_replaced(admin, tmp_path, history):
    name, file = admin.client.namespace, tmp_path / "token"
    old, new = (admin.call("Access.CreateToken", name=name + end, roles=["administrator"]).secret for end in "ab")
    file.write_text(f"\ufeff{old}\r\n", encoding="utf-8")
    with Client(token=f"@{file}") as client, Client(token=old) as fixed:
        watch, config = client.watch("k"), client.config("g", "n")
        fixed_config = fixed.config("g", "n")
        admin.call("Access.RevokeToken", name=name + "a")
        admin.publish("one")  # A member closes a stream before its next message.
        assert fixed_config.wait_failed(LONG)
        with fails("UNAUTHENTICATED") as caught:
            client.put("k", "v")
        assert old not in repr([caught.value, client, fixed, fixed_config.error])
        revision = admin.client.put("k", "v")
        file.write_text(new)
        assert client.get("k").mod_revision == watch.next(LONG).entry.mod_revision == revision
        eventually(lambda: config.current)


def test_a_token_leaves_loopback_only_with_tls(proxy, monkeypatch):
    remote = proxy.endpoint.replace("127.0.0.1", "0.0.0.0")  # Not a loopback address, but it leads to this machine.
    with pytest.raises(ValueError, match="turns TLS off"):
        Client(remote, ca="", token="")
    monkeypatch.delenv("STORE_CA")
    with pytest.raises(ValueError, match="could read the token"):
        Client([proxy.endpoint, remote])
    with Client(remote, insecure_plaintext=True) as client:
        assert client.get("k") is None
    monkeypatch.setenv("STORE_INSECURE_PLAINTEXT", "true")
    Client(remote).close()


def test_an_empty_value_selects_no_default(node, monkeypatch):
    with pytest.raises(ValueError, match="namespace"):
        Client(namespace="")
    for variable in ("STORE_NAMESPACE", "STORE_CA", "STORE_CERT", "STORE_SERVER_NAME", "STORE_TOKEN"):
        with monkeypatch.context() as patch:
            patch.setenv(variable, "")
            with pytest.raises(ValueError, match=f"{variable} is set but empty"):
                Client()


def test_a_rotated_ca_is_trusted(node, tmp_path):
    ca = tmp_path / "ca"
    ca.write_text("-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n")
    with Client(ca=ca) as client:
        ca.write_bytes(node.ca.read_bytes())
        assert client.get("k") is None


def test_mistakes_name_their_cause(admin, node, tmp_path, monkeypatch):
    (tmp_path / "cut").write_bytes(node.ca.read_bytes()[:200])
    mistakes = {
        "no complete": lambda: Client(ca=tmp_path / "cut"),
        "does not belong": lambda: Client(cert=node.ca, key=node.ca.with_name("node1-key.pem")),
        "@FILE": lambda: Client(token=tmp_path),
        "number of seconds": lambda: Client(timeout="5"),
        "must be strings": lambda: admin.client.config("g/n", print),
        "lock.fence": lambda: admin.client.put("k", "v", fence=5),
        "then=": lambda: admin.client.txn([Put("k", "v")]),
        "STORE_ENDPOINTS": lambda: (monkeypatch.setenv("STORE_ENDPOINTS", ""), Client()),
    }
    for message, mistake in mistakes.items():
        with pytest.raises((TypeError, ValueError), match=message):
            mistake()
