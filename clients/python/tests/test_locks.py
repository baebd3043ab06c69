"""Leases, locks and elections."""

import queue

import pytest
from store_client import Leader, LeaseLostError, LockLostError, _lease
from support import LONG, eventually, fails


@pytest.fixture(autouse=True)
def frequent_renewals(monkeypatch):
    """A short TTL would be as fast, but could expire on a busy machine."""
    monkeypatch.setattr(_lease, "renewal_interval", lambda ttl: 0.05)


def test_closing_a_lease_deletes_its_keys(client):
    lease = client.lease(LONG)
    client.put("k", "v", lease=lease.id)
    assert lease.valid and not lease.wait_lost(0)
    lease.close()
    assert not lease.valid and not lease.wait_lost()
    assert client.get("k") is None


def test_renewals_continue_after_errors(proxied, proxy):
    proxy.script("KeepAlive", "lose", "UNAUTHENTICATED", "NO_LEADER")
    lease = proxied.lease(LONG)
    first = lease._resource._expires_at
    eventually(lambda: lease._resource._expires_at > first)
    assert lease.valid


def test_a_revoked_lease_is_lost(client, admin):
    lease = client.lease(10 * LONG)
    admin.call("Lease.Revoke", lease_id=lease.id)
    assert lease.wait_lost(LONG) and lease.error.code == "LEASE_NOT_FOUND"


def test_a_lock_is_lost_when_its_ttl_passes_without_a_renewal(proxied, proxy, monkeypatch):
    monkeypatch.setattr(_lease, "_MAX_INTERVAL_SECONDS", 0.2)
    lock = proxied.lock("l", ttl=LONG)
    proxy.cut()
    later = _lease._now() + LONG
    monkeypatch.setattr(_lease, "_now", lambda: later)
    assert not lock.valid
    assert lock.wait_lost(LONG) and lock.error.code == "LOCK_LOST"


def test_acquisitions_of_one_client_exclude_each_other(client, admin, background):
    first = client.lock("l", ttl=LONG)
    waiting = background(client.lock, "l", ttl=LONG)
    eventually(admin.waiters)
    client.put("k", "v", fence=first.fence)
    assert not waiting.done()
    first.close()
    assert waiting.result(LONG).token > first.token
    with fails("LOCK_NOT_HELD"):
        client.delete("k", fence=first.fence)


def test_a_timed_out_acquisition_leaves_nothing(client, admin):
    client.lock("l", ttl=LONG)
    for wait in (0, 0.1):
        with fails("WAIT_TIMEOUT"):
            client.lock("l", ttl=10 * LONG, wait=wait)
    eventually(lambda: not admin.waiters() and len(admin.call("Lease.List").leases) == 1)


def test_a_lost_grant_is_found_again(proxied, proxy, admin):
    proxy.script("Lock", "lose", "LOCK_LOST")
    assert admin.call("Locks.Verify", name="l", token=proxied.lock("l", ttl=LONG).token).held


def test_a_lock_that_an_operator_releases_is_lost(client, admin):
    lock = client.lock("l", ttl=10 * LONG)
    holder = admin.call("Locks.DescribeLock", name="l").holders[0]
    admin.call("Locks.Unlock", name="l", owner=holder.owner, lease_id=holder.lease_id)
    assert lock.wait_lost(LONG) and not lock.valid


def test_election(client):
    leaders = client.observe("e")
    assert leaders.next(LONG) is None
    leadership = client.campaign("e", "me", ttl=LONG)
    assert leaders.next(LONG) == Leader(b"me", leadership.token)
    leadership.close()
    assert leaders.next(LONG) is None


def test_leaving_the_block_of_a_lost_lock_or_lease_raises(admin, monkeypatch):
    monkeypatch.setattr(_lease, "renewal_interval", lambda ttl: LONG)  # No renewal notices the loss.
    client = admin.client
    with pytest.raises(LeaseLostError), client.lease(10 * LONG) as lease:
        admin.call("Lease.Revoke", lease_id=lease.id)
    with pytest.raises(LockLostError), client.lock("l", ttl=10 * LONG) as lock:
        admin.call("Locks.Unlock", name="l", owner=lock._resource._owner, lease_id=lock.id)
    with pytest.raises(LockLostError), client.campaign("l", "me", ttl=10 * LONG) as lock:
        lock._resource._expires_at = 0
    with pytest.raises(KeyError), client.lock("l", ttl=10 * LONG) as lock:
        admin.call("Lease.Revoke", lease_id=lock.id)
        raise KeyError
    with client.lock("l", ttl=LONG) as lock:
        lock.close()
    assert not lock.error


def test_the_election_loop_leads_again_after_a_loss_or_a_failure(admin, caplog):
    terms, held_until_the_end = queue.SimpleQueue(), []

    def work(lock):
        terms.put(lock)
        if "has failed\n" not in caplog.text:
            raise KeyError
        assert lock.wait_lost() and not lock.valid
        held_until_the_end.append(admin.call("Locks.Verify", name="l", token=lock.token).held)

    with admin.client.lead("l", "me", work, ttl=LONG) as leadership:
        first, second = terms.get(timeout=LONG), terms.get(timeout=LONG)
        admin.call("Lease.Revoke", lease_id=second.id)
        assert first.token < second.token < terms.get(timeout=LONG).token
        assert leadership.leads
    assert held_until_the_end == [False, True] and not leadership.leads
    assert not admin.call("Lease.List").leases
    assert admin.client.lead("", "me", work).wait_failed(LONG)
