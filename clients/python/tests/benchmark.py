"""Measures gets through the client and the bare stub, with the same node, TLS, token and deadline.

A cold get includes creating the client or channel, and connecting. Warm gets alternate in blocks. The CPU time is that
of the whole process, so it includes gRPC's threads.
"""

import asyncio
import platform
import time
from statistics import median

import grpc
from node import running
from store_client import Client, aio
from store_client.v1 import kv_pb2, kv_pb2_grpc

TIMEOUT = 30


class Subject:
    """One way to read the key, with its samples."""

    def __init__(self, node, asynchronous, bare):
        self.node, self.asynchronous, self.bare = node, asynchronous, bare
        self.options = {"ca": node.ca, "token": node.token, "timeout": TIMEOUT, "namespace": "default"}
        self.metadata = Client(node.endpoint, **self.options).metadata()
        self.latencies, self.cpu = [], []
        self.connection = None

    def connect(self):
        if self.bare:
            credentials = grpc.ssl_channel_credentials(self.node.ca.read_bytes())
            self.connection = (grpc.aio if self.asynchronous else grpc).secure_channel(self.node.endpoint, credentials)
            stub = kv_pb2_grpc.KVStub(self.connection)
            self.get = lambda: stub.Get(
                kv_pb2.GetRequest(namespace="default", key=b"k"), timeout=TIMEOUT, metadata=self.metadata
            )
        else:
            self.connection = (aio.Client if self.asynchronous else Client)(self.node.endpoint, **self.options)
            self.get = lambda: self.connection.get(b"k")

    async def sample(self, gets):
        cpu = time.process_time()
        for _ in range(gets):
            start = time.perf_counter()
            if not self.connection:
                self.connect()
            result = self.get()
            if self.asynchronous:
                await result
            self.latencies.append(time.perf_counter() - start)
        self.cpu.append((time.process_time() - cpu) / gets)

    async def close(self):
        result, self.connection = self.connection.close(), None
        if self.asynchronous:
            await result


async def compare(node, asynchronous, cold):
    stub, client = Subject(node, asynchronous, True), Subject(node, asynchronous, False)
    rounds = 60 if cold else 200
    for index in range(rounds):
        for subject in (stub, client) if index % 2 else (client, stub):
            await subject.sample(1 if cold else 25)
            if cold or index == rounds - 1:
                await subject.close()
    name = f"{'asyncio' if asynchronous else 'blocking'}, {'cold' if cold else 'warm'}"
    for metric, samples in {"latency": (stub.latencies, client.latencies), "CPU": (stub.cpu, client.cpu)}.items():
        bare, wrapped = (median(values) * 1e6 for values in samples)
        print(f"{name:16}{metric:9}{bare:10.0f}{wrapped:12.0f}{wrapped / bare:8.2f}", flush=True)


async def main(node):
    print(f"Python {platform.python_version()}, grpcio {grpc.__version__}, medians")
    print(f"{'stub, µs':>35}{'client, µs':>12}{'ratio':>8}")
    # This client warms the node up, and keeps gRPC initialized between the cold samples.
    with Client(node.endpoint, ca=node.ca, token=node.token, timeout=TIMEOUT, namespace="default") as client:
        client.put("k", bytes(100))
        for _ in range(10_000):
            client.get("k")
        for asynchronous in (False, True):
            for cold in (True, False):
                await compare(node, asynchronous, cold)


if __name__ == "__main__":
    with running() as started:
        asyncio.run(main(started))
