"""Forks while it has every kind of resource. Usage: forks.py COUNT"""

import asyncio
import os
import sys
from unittest import TestCase

from store_client import Client, aio

SUPPORT = os.environ.get("GRPC_ENABLE_FORK_SUPPORT")

raises = TestCase().assertRaisesRegex
client, async_client = Client(), aio.Client()
lock, watch, config = client.lock("l", ttl=90), client.watch("k"), client.config("g", "n")
own = client.config("g", "n", inherit=False)
registration = client.register("s", "127.0.0.1", 1, ttl=90)
asyncio.run(async_client.get("k"))


def child():
    assert not lock.valid
    assert isinstance(watch.error, RuntimeError)
    for use in (watch.next, lock.wait_lost, lambda: own.current):
        with raises(RuntimeError, "parent process"):
            use()
    if SUPPORT == "0":
        for use in (client.get, client.watch):
            with raises(RuntimeError, "make the first call after the fork"):
                use("k")
        with raises(RuntimeError, "parent process"):
            print(config.current)
    else:
        assert config.current is None
        # With the parent's client id, a write would count as the retry of another one.
        client.put("children", "", lease=client.lease(90).id)
        assert asyncio.run(async_client.get("children")).version == 1
    registration.drain(0)
    lock.close()
    client.close()


for count in range(1, int(sys.argv[1]) + 1):
    if not (pid := os.fork()):
        child()
        sys.exit()
    code = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    assert code == 0
    client.put("k", "v", fence=lock.fence)
    assert watch.next(90).entry.version == count
    assert client.instances("s").current
client.close()
