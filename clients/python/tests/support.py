"""Waiting, child processes, administration, and a proxy that injects faults."""

import asyncio
import importlib
import inspect
import os
import signal
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path

import grpc
import pytest
from google.protobuf import descriptor_pool
from google.rpc import error_details_pb2, status_pb2
from store_client import StoreError, aio
from store_client.v1 import config_pb2

PROJECT = Path(__file__).resolve().parent.parent
LONG = 90


def eventually(condition):
    deadline = time.monotonic() + LONG
    while not (result := condition()):
        assert time.monotonic() < deadline, "the condition did not become true"
        time.sleep(0.02)
    return result


@contextmanager
def fails(code, match=None, unknown=False):
    with pytest.raises(StoreError, match=match) as caught:
        yield caught
    assert (caught.value.code, caught.value.outcome_unknown) == (code, unknown), caught.value


@contextmanager
def python(*arguments, **environment):
    command = [sys.executable, *map(str, arguments)]
    variables = {name: value for name, value in {**os.environ, **environment}.items() if value is not None}
    with subprocess.Popen(command, env=variables, start_new_session=True) as process:
        try:
            yield process
        finally:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)


def encoded_status(reason, details):
    status = status_pb2.Status(code=14, message="injected")
    status.details.add().Pack(error_details_pb2.ErrorInfo(reason=reason, domain="store.dev", metadata=details))
    return status.SerializeToString()


class Blocking:
    """Drives an object of the asyncio interface from a test that is written for the blocking one."""

    def __init__(self, target, loop):
        self._target, self._loop = target, loop

    def __getattr__(self, name):
        attribute = getattr(self._target, name)

        async def call(arguments, options):
            result = attribute(*arguments, **options)
            if isinstance(result, aio.Opening):
                return Blocking(await result, self._loop)
            if inspect.isasyncgen(result):
                return [item async for item in result]
            return await result if inspect.isawaitable(result) else result

        def run(*arguments, **options):
            return asyncio.run_coroutine_threadsafe(call(arguments, options), self._loop).result(2 * LONG)

        return run if callable(attribute) else attribute


class Admin:
    """An operator, who uses the generated stubs."""

    def __init__(self, client, channel):
        self.client, self.channel = client, channel

    def call(self, method, **fields):
        service, rpc = method.split(".")
        module = "store_client.v1." + {"Locks": "lock"}.get(service, service.lower())
        stub = getattr(importlib.import_module(module + "_pb2_grpc"), service + "Stub")(self.channel)
        message = descriptor_pool.Default().FindServiceByName(f"store.v1.{service}").methods_by_name[rpc].input_type
        if "namespace" in message.fields_by_name:
            fields["namespace"] = self.client.namespace
        if "allow" in message.fields_by_name:
            # The tests show how subscribers cope with such changes.
            fields["allow"] = ["broken-references", "empty-content", "lost-protection", "lost-readers"]
        request = getattr(sys.modules[module + "_pb2"], message.name)(**fields)
        return getattr(stub, rpc)(request, metadata=self.client.metadata(), timeout=LONG)

    def publish(self, content, name="n", group="g", **fields):
        draft = config_pb2.ConfigDraft(key={"group": group, "name": name}, content=content.encode(), **fields)
        self.call("Config.Publish", drafts=[draft])

    def receipts(self, name="n", instance=None):
        receipts = self.call("Config.Receipts", key={"group": "g", "name": name}).receipts
        return [(one.running_version, one.failure) for one in receipts if instance in (None, one.instance.id)]

    def waiters(self):
        return self.call("Locks.DescribeLock", name="l").waiter_count

    def registered(self, service="s"):
        return self.call("Discovery.Resolve", service=service, every=True, read={}).instances


class Proxy(grpc.GenericRpcHandler):
    """A plaintext member that forwards to the node. `fault(method)` returns None, "hang", "lose" or an error code."""

    def __init__(self, upstream):
        self.fault = lambda method: None
        self.rewrite = lambda method, request: request
        self.requests = []
        self._upstream = upstream
        self._active = set()
        self._server = grpc.server(ThreadPoolExecutor(64), [self], options=[("grpc.so_reuseport", 0)])
        self.endpoint = f"127.0.0.1:{self._server.add_insecure_port('127.0.0.1:0')}"
        self._server.start()

    def service(self, details):
        return grpc.stream_stream_rpc_method_handler(lambda *arguments: self._forward(details.method, *arguments))

    def _record(self, name, requests):
        with suppress(grpc.RpcError):
            for request in requests:
                self.requests.append((name, request))
                yield self.rewrite(name, request)

    def _forward(self, path, requests, context):
        name = path.rpartition("/")[2]
        self._active.add(context)
        self._inject(fault := self.fault(name), context)
        metadata = [pair for pair in context.invocation_metadata() if pair[0] == "authorization"]
        call = self._upstream.stream_stream(path)(self._record(name, requests), metadata=metadata)
        if not context.add_callback(call.cancel):
            call.cancel()
        try:
            for response in call:
                if fault == "lose":
                    context.abort(grpc.StatusCode.UNAVAILABLE, "the response was lost")
                self._inject(self.fault("response"), context)
                yield response
        except grpc.RpcError:
            context.set_trailing_metadata(call.trailing_metadata())
            context.abort(call.code(), call.details())

    def _inject(self, fault, context):
        if fault == "hang":
            ended = threading.Event()
            if context.add_callback(ended.set):
                ended.wait()
        if fault not in (None, "lose"):
            reason = "DEADLINE_EXCEEDED" if fault == "hang" else fault
            context.set_trailing_metadata([("grpc-status-details-bin", encoded_status(reason, {}))])
            context.abort(grpc.StatusCode.UNAVAILABLE, "injected")

    def script(self, method, *faults):
        remaining = list(faults)
        self.fault = lambda name: remaining.pop(0) if name == method and remaining else None

    def cut(self):
        self.fault = lambda method: "NOT_READY"
        while self._active:
            self._active.pop().cancel()

    def heal(self):
        self.fault = lambda method: None

    def stop(self):
        self._server.stop(0).wait()
