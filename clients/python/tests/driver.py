"""The scenario driver of clients/README.md. Usage: python driver.py blocking|asyncio

One table of commands serves both interfaces. With `blocking`, every call of the client runs on a thread of its own.
"""

import asyncio
import logging
import sys
import threading
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor

from store_client import Client, Compare, Fence, Put, Snapshot, StoreError, aio

END = object()
OUTPUT = threading.Lock()


def say(*words):
    line = " ".join(word.decode() if isinstance(word, bytes) else str(word) for word in words)
    with OUTPUT:
        print(line.replace("\n", " "), flush=True)


def open_gate():
    gate = threading.Event()
    gate.set()
    return gate


def change_words(change):
    if isinstance(change, Snapshot):
        return ["snapshot", *(entry.key for entry in change.entries)]
    return ["delete" if change.deleted else "put", change.entry.key, change.entry.mod_revision]


class Driver:
    def __init__(self, blocking):
        self.blocking = blocking
        self.client = Client() if blocking else aio.Client()
        self.resources = {}
        self.gates = defaultdict(open_gate)
        self.tasks = set()

    async def run(self):
        asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(4096))
        while line := await asyncio.to_thread(sys.stdin.readline):
            if line.strip():
                self.spawn(self.handle(*line.rstrip("\r\n").split(" ")))
        await self.call(self.client.close)
        self.resources.clear()
        for gate in self.gates.values():
            gate.set()
        await asyncio.gather(*self.tasks)

    def spawn(self, work):
        task = asyncio.create_task(work)
        self.tasks.add(task)
        task.add_done_callback(self.tasks.discard)

    def call(self, function, *arguments, **options):
        if self.blocking:
            return asyncio.to_thread(function, *arguments, **options)
        return function(*arguments, **options)

    async def handle(self, id, command, *arguments):
        try:
            say(id, "ok", *(await getattr(self, "do_" + command.replace("-", "_"))(id, *arguments) or ()))
        except StoreError as error:
            say(id, "error", error.code, "unknown" if error.outcome_unknown else "definite", error.message)
        except ValueError as error:
            say(id, "error", "INVALID_ARGUMENT", "definite", error)
        except Exception as error:
            logging.exception("request %s failed", id)
            say(id, "error", "INTERNAL", "unknown", repr(error))

    async def pass_gate(self, id):
        if not self.gates[id].is_set():
            await asyncio.to_thread(self.gates[id].wait)

    def follow(self, id, updates, words):
        async def read():
            try:
                while (update := await self.call(next if self.blocking else anext, updates, END)) is not END:
                    await self.pass_gate(id)
                    say(id, *words(update))
            except StoreError as error:
                say(id, "failed", error.code)

        self.resources[id] = updates
        self.spawn(read())

    def hold(self, id, lease):
        async def report():
            if await self.call(lease.wait_lost):
                say(id, "lost")

        self.resources[id] = lease
        self.spawn(report())
        return lease

    async def do_put(self, id, key, value, lease="0"):
        return [await self.call(self.client.put, key, value, lease=int(lease))]

    async def do_get(self, id, key):
        entry = await self.call(self.client.get, key)
        return entry and [entry.value, entry.version]

    async def do_delete(self, id, key):
        return [await self.call(self.client.delete, key)]

    async def do_swap(self, id, key, old, new):
        result = await self.call(self.client.txn, [Compare(key, "value", "==", old)], [Put(key, new)])
        return [str(result.succeeded).lower()]

    async def do_fenced_put(self, id, lock, token, key, value):
        return [await self.call(self.client.put, key, value, fence=Fence(lock, int(token)))]

    async def do_watch(self, id, prefix, revision):
        self.follow(id, await self.call(self.client.watch, prefix, prefix=True, revision=int(revision)), change_words)

    async def do_mirror(self, id, prefix):
        self.follow(id, await self.call(self.client.mirror, prefix, prefix=True), change_words)

    async def do_stall(self, id, target):
        self.gates[target].clear()

    async def do_resume(self, id, target):
        self.gates[target].set()

    async def do_lease(self, id, ttl):
        return [self.hold(id, await self.call(self.client.lease, int(ttl) / 1000)).id]

    async def do_register(self, id, service, instance, port, weight, ttl):
        options = {"id": instance, "weight": int(weight), "ttl": int(ttl) / 1000}
        self.resources[id] = await self.call(self.client.register, service, "127.0.0.1", int(port), **options)

    async def do_drain(self, id, target, duration):
        await self.call(self.resources[target].drain, int(duration) / 1000)

    async def do_instances(self, id, service):
        instances = await self.call(self.client.instances, service)
        self.follow(id, instances, lambda found: ["instances", *sorted(instance.id for instance in found)])

    async def do_pick(self, id, target, count):
        return [self.resources[target].pick().id for _ in range(int(count))]

    async def do_config(self, id, group, name, instance, cache):
        gate = self.gates[id]

        def judge(version):
            if version.content == "bad":
                say(id, "rejected", version.version)
                raise ValueError("bad content")
            say(id, *(["deleted"] if version.deleted else ["applied", version.version, version.content]))

        def apply_blocking(version):
            gate.wait()
            judge(version)

        async def apply_async(version):
            await self.pass_gate(id)
            judge(version)

        async def report(config):
            if await self.call(config.wait_failed):
                say(id, "failed", config.error.code)

        apply = apply_blocking if self.blocking else apply_async
        self.resources[id] = await self.call(self.client.config, group, name, apply, instance=instance, cache=cache)
        self.spawn(report(self.resources[id]))

    async def do_lock(self, id, name, ttl):
        return [self.hold(id, await self.call(self.client.lock, name, ttl=int(ttl) / 1000)).token]

    async def do_campaign(self, id, name, value, ttl):
        return [self.hold(id, await self.call(self.client.campaign, name, value, ttl=int(ttl) / 1000)).token]

    async def do_observe(self, id, name):
        leaders = await self.call(self.client.observe, name)
        self.follow(id, leaders, lambda leader: ["leader", leader.value] if leader else ["leader"])

    async def do_stale(self, id, target):
        return [str(self.resources[target].stale).lower()]

    async def do_close(self, id, target):
        await self.call(self.resources[target].close)


if __name__ == "__main__":
    if sys.argv[1:] not in (["blocking"], ["asyncio"]):
        sys.exit("usage: python driver.py blocking|asyncio")
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(message)s")
    asyncio.run(Driver(sys.argv[1] == "blocking").run())
