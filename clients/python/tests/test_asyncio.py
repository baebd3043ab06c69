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
        return {name: inspect.signature(method).parameters for name, method in found if name[0] != "_"}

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
