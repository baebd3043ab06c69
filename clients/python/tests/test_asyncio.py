import asyncio
import inspect
from contextlib import suppress

import pytest
import store_client
from store_client import _calls, aio
from store_client.v1 import kv_pb2, kv_pb2_grpc
from support import LONG, eventually


def run(test, *arguments, **options):
    async def main():
        async with aio.Client(*arguments, **options) as client:
            await asyncio.wait_for(test(client), 2 * LONG)

    asyncio.run(main())


def test_both_interfaces_have_the_same_parameters():
    def methods(cls):
        found = inspect.getmembers(cls, inspect.isfunction)
        return {name: parameters(method) for name, method in found if name[0] != "_"}

    def parameters(method):
        found = inspect.signature(method).parameters.values()
        return [each.name if each.name == "work" else each for each in found]  # Each interface has its own Lock.

    for name in set(aio.__all__) - {"Opening"}:
        assert methods(getattr(aio, name)) == methods(getattr(store_client, name))


def test_a_cancelled_acquisition_leaves_the_queue(admin):
    async def test(client):
        async with client.lock("l", ttl=LONG):
            waiting = asyncio.create_task(client.lock("l", ttl=10 * LONG))
            await asyncio.to_thread(eventually, admin.waiters)
            waiting.cancel()
            with pytest.raises(asyncio.CancelledError):
                await waiting
            eventually(lambda: not admin.waiters())

    run(test)


def test_cancelling_at_any_moment_leaves_no_holder(admin):
    async def hold(client):
        async with client.lock("l", ttl=10 * LONG), client.register("s", "127.0.0.1", 1, ttl=10 * LONG):
            pass

    async def test(client):
        for step in range(20):
            with suppress(asyncio.TimeoutError):
                await asyncio.wait_for(hold(client), step * 0.002)
        await hold(client)

    run(test)


def test_a_cancelled_read_loses_no_event(history):
    async def test(client):
        async with client.watch("k") as watch:
            writes = asyncio.gather(*(client.put("k", "v") for _ in range(50)))
            revisions = []
            while len(revisions) < 50:
                read = asyncio.ensure_future(anext(watch))
                await asyncio.wait([read], timeout=0.0005)
                if not read.cancel():
                    revisions.append(read.result().entry.mod_revision)
            assert revisions == sorted(await writes)

    run(test)


def test_a_hung_call_does_not_block_the_loop(proxy):
    async def test(client):
        proxy.script("Put", "hang")
        hung = asyncio.create_task(client.put("k", "v"))
        await client.get("k")
        assert hung.cancel()

    run(test, proxy.endpoint, ca="")


def test_writes_beyond_the_window_wait(monkeypatch):
    async def test(client):
        await asyncio.gather(*(client.put("k", "v") for _ in range(12)))
        assert (await client.get("k")).version == 12

    monkeypatch.setattr(_calls, "_MAX_WRITES_IN_FLIGHT", 4)
    run(test)


def test_a_coroutine_callback_runs_on_the_callers_loop(admin):
    loops = []

    async def apply(version):
        loops.append(asyncio.get_running_loop())
        raise ValueError("no")

    async def test(client):
        assert (await client.config("g", "n", apply)).current is None
        assert loops == [asyncio.get_running_loop()]

    admin.publish("1")
    run(test)
    with pytest.raises(TypeError, match="aio"):
        admin.client.config("g", "n", apply)


def test_generated_stub():
    async def test(client):
        async with await client.channel() as channel:
            await kv_pb2_grpc.KVStub(channel).Get(kv_pb2.GetRequest(key=b"k"), metadata=client.metadata())

    run(test)


def test_the_work_of_a_leader_is_cancelled_after_a_loss_and_a_close(admin):
    async def test(client):
        terms, cancelled = asyncio.Queue(), []

        async def work(lock):
            terms.put_nowait(lock)
            try:
                await asyncio.Event().wait()
            finally:
                cancelled.append(lock)

        async with client.lead("l", "me", work, ttl=6):
            first = await terms.get()
            admin.call("Lease.Revoke", lease_id=first.id)
            second = await terms.get()
            assert cancelled == [first]
        assert cancelled == [first, second] and not admin.call("Lease.List").leases

    run(test)


def test_leaving_the_block_of_a_lost_lock_raises(admin):
    async def test(client):
        with pytest.raises(store_client.LockLostError):
            async with client.lock("l", ttl=LONG) as lock:
                admin.call("Lease.Revoke", lease_id=lock.id)

    run(test)
