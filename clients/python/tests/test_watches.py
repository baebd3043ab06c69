import random

import pytest
from store_client._watch import Position
from store_client.v1 import watch_pb2
from support import LONG, fails

pytestmark = pytest.mark.usefixtures("history")


def test_watch_and_mirror(client):
    first = client.put("a1", "v")
    watch, mirror = client.watch("a", prefix=True, revision=first), client.mirror("a", prefix=True)
    assert mirror.next(LONG).entries == (watch.next(LONG).entry,)
    client.delete("a1")
    assert watch.next(LONG).deleted and mirror.next(LONG).deleted
    with pytest.raises(TimeoutError):
        watch.next(0)


def test_a_watch_resumes_without_a_gap(proxied, proxy, admin):
    watch = proxied.watch("k")
    for _ in range(3):
        proxy.cut()
        revisions = [admin.client.put("k", "v") for _ in range(3)]
        proxy.heal()
        assert [watch.next(LONG).entry.mod_revision for _ in revisions] == revisions


def test_compaction_during_a_disconnect(proxied, proxy, admin):
    watch, mirror = proxied.watch("k"), proxied.mirror("k")
    assert mirror.next(LONG).entries == ()
    proxy.cut()
    revisions = [admin.client.put("k", value) for value in "abc"]
    admin.call("KV.Compact", revision=revisions[-1])
    proxy.heal()
    with fails("COMPACTED"):
        watch.next(LONG)
    assert mirror.next(LONG).entries[0].value == b"c"


def test_an_unread_watch_delays_nothing_and_loses_nothing(admin):
    slow, fast = admin.client.watch("k"), admin.client.watch("k")
    revisions = []
    for _ in range(20):
        revisions.append(admin.client.put("k", bytes(400_000)))
        assert fast.next(LONG).entry.mod_revision == revisions[-1]
    assert len(slow._resource.items) < 10
    assert [slow.next(LONG).entry.mod_revision for _ in revisions] == revisions


def test_closing_the_client_ends_an_iteration(admin, background):
    reader = background(list, admin.client.watch("k"))
    admin.client.close()
    assert reader.result(LONG) == []


def test_a_stream_may_fail_at_any_fragment():
    for seed in range(200):
        rng = random.Random(seed)
        log = [(revision, bytes([key])) for revision in range(1, 9) for key in range(rng.randint(1, 5))]
        position, delivered = Position(1), []
        while position.revision < 9:
            rest = [event for event in log if event[0] >= position.revision]
            position.stream_started(position.revision)
            while rest and rng.random() < 0.7:
                size = rng.randint(1, 4)
                part, rest = rest[:size], rest[size:]
                events = [{"entry": {"mod_revision": revision, "key": key}} for revision, key in part]
                last = part[-1][0]
                response = watch_pb2.WatchResponse(
                    events=events, revision=last, fragment=bool(rest) and rest[0][0] == last
                )
                delivered += position.new_events(response)
        assert [(event.entry.mod_revision, event.entry.key) for event in delivered] == log, seed
