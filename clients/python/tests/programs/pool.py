"""Forks continuously for longer than the TTL, and meanwhile calls, receives events and renews."""

import multiprocessing
import threading
import time

from store_client import Client

client, done = Client(), threading.Event()


def use_the_client():
    try:
        with client.watch("k") as watch:
            for _ in range(3):
                assert client.put("k", "v") == watch.next(90).entry.mod_revision
    finally:
        done.set()


client.config("g", "n", instance="i")
with client.lock("l", ttl=12), multiprocessing.get_context("fork").Pool(4, maxtasksperchild=1) as pool:
    threading.Thread(target=use_the_client).start()
    end = time.monotonic() + 15
    for _ in pool.imap(abs, range(100_000)):
        if time.monotonic() > end and done.is_set():
            break
assert client.get("k").version == 3
