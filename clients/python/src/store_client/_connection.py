"""The transport to one member: unary calls and streams, without retries.

Everything uses gRPC's thread-based channels. Those of grpc.aio belong to one event loop, and do not survive a fork.
"""

import asyncio
import math
import queue
import threading
import time
from collections import deque
from collections.abc import Callable
from functools import partial
from typing import Any, Generic, TypeVar

import grpc
from google.protobuf.empty_pb2 import Empty
from google.protobuf.message import Message

from ._errors import StoreError
from ._process import Process
from ._settings import Metadata, Settings
from ._status import translate
from ._threads import Signal, wake

R = TypeVar("R", bound=Message)

_OPTIONS = {
    # Only this client knows which retries are safe.
    "grpc.enable_retries": 0,
    "grpc.service_config_disable_resolution": 1,
    "grpc.enable_http_proxy": 0,
    # A new channel must not inherit the socket or the backoff of another one.
    "grpc.use_local_subchannel_pool": 1,
    "grpc.max_reconnect_backoff_ms": 1000,
    "grpc.max_receive_message_length": 17 << 20,
    "grpc.max_metadata_size": 1 << 20,
    "grpc.keepalive_time_ms": 10_000,
    "grpc.keepalive_timeout_ms": 10_000,
    "grpc.http2.ping_timeout_ms": 10_000,
    "grpc.http2.max_pings_without_data": 0,
    # A fixed flow control window bounds the memory of a stream that is not being read.
    "grpc.http2.bdp_probe": 0,
    "grpc.http2.lookahead_bytes": 1 << 20,
}


class Method(Generic[R]):
    """A gRPC method. A `write` takes an operation id. A `long_lived` call waits for other clients' actions."""

    def __init__(self, name: str, response: type[R], *, write: bool = False, long_lived: bool = False) -> None:
        self.path = name if name.startswith("/") else f"/store.v1.{name}"
        self.parse: Callable[[bytes], R] = response.FromString
        self.write = write
        self.long_lived = long_lived


# A member responds to this without a leader, and without checking permissions.
PING = Method("/grpc.health.v1.Health/Check", Empty)


def open_channel(api: Any, settings: Settings, address: str) -> Any:
    """Creates a channel with `api`, which is the module grpc or grpc.aio."""
    options: list[tuple[str, int | str]] = list(_OPTIONS.items())
    if not settings.tls:
        return api.insecure_channel(f"dns:///{address}", options)
    if settings.server_name:
        options.append(("grpc.ssl_target_name_override", settings.server_name))
    credentials = grpc.ssl_channel_credentials(*settings.pems())
    return api.secure_channel(f"dns:///{address}", credentials, options)


def _settle(result: asyncio.Future[bytes], outcome: bytes | Exception) -> None:
    if result.done():
        return
    if isinstance(outcome, Exception):
        result.set_exception(outcome)
    else:
        result.set_result(outcome)


class Connection:
    """The channels to one member. Thread-safe. Once `retired` is set, the client replaces it with a new one."""

    def __init__(self, process: Process, settings: Settings, address: str) -> None:
        self.process = process
        self.address = address
        self.responded_at = -math.inf
        self.retired: str | None = None
        self._settings = settings
        # Long-lived calls get a socket of their own, so that they cannot use up the member's limit of streams for
        # heartbeats and requests. The key is `Method.long_lived`.
        self._channels = {False: open_channel(grpc, settings, address)}
        self._callables: dict[object, Any] = {}
        # The reader thread runs one call at a time. Its lock is held from the submission of a call to its end.
        self._reads: queue.SimpleQueue[tuple[asyncio.Future[bytes], tuple[Any, ...]] | None] = queue.SimpleQueue()
        self._reader_busy = threading.Lock()
        self._reader_started = False
        process.grpc_started()
        process.connection_closers.add(self.close)

    def _channel(self, method: Method[R]) -> Any:
        if method.long_lived not in self._channels:
            with self.process.lock:
                self._check_open()
                self._channels[True] = open_channel(grpc, self._settings, self.address)
                if self.retired:  # A concurrent close may have missed the new channel.
                    self._channels[True].close()
        return self._channels[method.long_lived]

    def _check_open(self) -> None:
        if self.retired:
            raise StoreError("UNREACHABLE", self.retired)

    def _unary(self, method: Method[R]) -> Any:
        found = self._callables.get(method)
        if found is None:
            found = self._callables[method] = self._channel(method).unary_unary(method.path)
        return found

    def call_blocking(self, method: Method[R], request: bytes, timeout: float, metadata: Metadata) -> R:
        return method.parse(self._exchange(method, request, timeout, metadata))

    def _exchange(self, method: Method[R], request: bytes, timeout: float, metadata: Metadata) -> bytes:
        try:
            response: bytes = self._unary(method)(request, timeout, metadata)
        except (grpc.RpcError, ValueError) as error:
            raise self.translate(error) from None
        self.responded_at = time.monotonic()
        return response

    async def call(self, method: Method[R], request: bytes, timeout: float, metadata: Metadata) -> R:
        if not method.write and not method.long_lived and self._reader_busy.acquire(blocking=False):
            return method.parse(await self._call_on_reader(method, request, timeout, metadata))
        done = asyncio.get_running_loop().create_future()
        try:
            call = self._unary(method).future(request, timeout, metadata)
            call.add_done_callback(partial(wake, done))
            try:
                await done
            except asyncio.CancelledError:
                call.cancel()
                raise
            response = call.result()
        except (grpc.RpcError, ValueError) as error:
            raise self.translate(error) from None
        self.responded_at = time.monotonic()
        return method.parse(response)

    def _call_on_reader(self, *call: Any) -> asyncio.Future[bytes]:
        """Avoids the thread that gRPC starts for a lone asynchronous call, which adds half to the cost of a read.

        A cancelled call still runs to its end, so this is only for calls without an effect that must be prevented.
        """
        result = asyncio.get_running_loop().create_future()
        if not self._reader_started:
            self._reader_started = True
            self.process.start_thread(self._run_reads)
        self._reads.put((result, call))
        if self.retired:  # Otherwise, the call is ahead of the None with which a close stops the thread.
            result.set_exception(StoreError("UNREACHABLE", self.retired))
        return result

    def _run_reads(self) -> None:
        while read := self._reads.get():
            result, call = read
            outcome: bytes | Exception
            try:
                outcome = self._exchange(*call)
            except Exception as error:
                outcome = error
            self._reader_busy.release()
            try:
                result.get_loop().call_soon_threadsafe(_settle, result, outcome)
            except RuntimeError:  # The loop is closed.
                continue

    def stream(self, method: Method[R], requests: "queue.SimpleQueue[bytes | None]", metadata: Metadata) -> "Stream[R]":
        """Opens a stream that sends the requests in the queue, until it finds None."""
        try:
            start = self._channel(method).stream_stream(method.path)
            return Stream(self, method, start(iter(requests.get, None), metadata=metadata), requests)
        except (grpc.RpcError, ValueError) as error:
            raise self.translate(error) from None

    def translate(self, error: Exception) -> StoreError:
        responded = self.responded_at > -math.inf
        if not isinstance(error, grpc.RpcError):
            if not self.retired:
                raise error
            return StoreError("UNREACHABLE", self.retired)  # gRPC refuses to start a call on a closed channel.
        if self.retired and error.code() == grpc.StatusCode.CANCELLED:
            return StoreError("CONNECTION_LOST" if responded else "UNREACHABLE", self.retired)
        return translate(error, self.address, tls=self._settings.tls, responded=responded)

    def close(self) -> None:
        """Fails all calls and streams in flight. It may block briefly."""
        self.retired = self.retired or f"{self.address}: the client closed the connection"
        self._reads.put(None)
        for channel in list(self._channels.values()):
            channel.close()
        self.process.connection_closers.discard(self.close)


class Stream(Generic[R]):
    """A stream. Its thread reads one response ahead, so flow control makes the member wait for the reader."""

    def __init__(
        self, connection: Connection, method: Method[R], call: Any, requests: "queue.SimpleQueue[bytes | None]"
    ) -> None:
        self._connection = connection
        self._method = method
        self._call = call
        self._requests = requests
        self._received: deque[bytes | StoreError] = deque()
        self._changed = Signal()
        call.add_callback(self._changed.notify)
        connection.process.start_thread(self._receive)

    def _receive(self) -> None:
        end = StoreError("CONNECTION_LOST", f"{self._connection.address}: the member closed the stream")
        try:
            for response in self._call:
                self._received.append(response)
                self._changed.notify()
                self._changed.block(lambda: not self._received or self._call.done())
        except (grpc.RpcError, ValueError) as error:
            end = self._connection.translate(error)
        finally:
            self._requests.put(None)
            self._received.append(end)
            self._changed.notify()

    async def read(self) -> R:
        """Returns the next response. The end of the stream is an error, because none of them should end."""
        await asyncio.sleep(0)  # A busy stream must not keep heartbeats off the loop.
        await self._changed.wait(lambda: self._received)
        response = self._received.popleft()
        self._changed.notify()
        if isinstance(response, StoreError):
            raise response
        return self._method.parse(response)

    def close(self) -> None:
        self._call.cancel()
        self._changed.notify()
