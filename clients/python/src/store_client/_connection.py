"""One connection: unary calls and streams, without retries.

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
from typing import Any

import grpc
from google.protobuf.empty_pb2 import Empty
from google.protobuf.message import Message

from ._addresses import Addresses, is_literal
from ._errors import MovedError, StoreError
from ._process import Process
from ._settings import Metadata, Settings, Tls
from ._status import translate
from ._threads import Signal, wake

Requests = queue.SimpleQueue[bytes | None]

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


class Method[R: Message]:
    """A gRPC method. A `write` takes an operation id. A `long_lived` call waits for other clients' actions."""

    def __init__(self, name: str, response: type[R], *, write: bool = False, long_lived: bool = False) -> None:
        self.path = name if name.startswith("/") else f"/store.v1.{name}"
        self.parse: Callable[[bytes], R] = response.FromString
        self.write = write
        self.long_lived = long_lived


# A member responds to this without a leader, and without checking permissions.
PING = Method("/grpc.health.v1.Health/Check", Empty)


def open_channel(api: Any, settings: Settings, endpoint: str, target: str = "", tls: Tls | None = None) -> Any:
    """Creates a channel with `api`, which is the module grpc or grpc.aio. A `target` has the endpoint's addresses."""
    options: list[tuple[str, int | str]] = list(_OPTIONS.items())
    if name := settings.server_name or (target and endpoint.rpartition(":")[0]):
        options.append(("grpc.ssl_target_name_override" if settings.tls else "grpc.default_authority", name))
    target = target or f"dns:///{endpoint}"
    if not settings.tls:
        return api.insecure_channel(target, options)
    ca, key, chain, _ = tls or settings.credentials().tls
    return api.secure_channel(target, grpc.ssl_channel_credentials(ca, key, chain), options)


def _settle(result: asyncio.Future[bytes], outcome: bytes | Exception) -> None:
    if result.done():
        return
    if isinstance(outcome, Exception):
        result.set_exception(outcome)
    else:
        result.set_result(outcome)


class Use:
    """A call or a stream in flight. The Monitor checks its connection if that is still silent at the time `due`."""

    _pause = 1.0

    def __init__(self, due: float) -> None:
        self.due = due

    def postpone(self, now: float) -> None:
        """A wait for a lock is silent for hours, so the checks become rarer."""
        self._pause = min(2 * self._pause, 8)
        self.due = now + self._pause


class Connection:
    """One channel. Thread-safe. Once `retired` is set, the client replaces it with a new one."""

    def __init__(self, process: Process, settings: Settings, addresses: Addresses, long_lived: bool) -> None:
        self.process = process
        self.endpoint = addresses.endpoint
        self.long_lived = long_lived
        self.credentials = settings.credentials()
        self.uses: set[Use] = set()
        self.changed = Signal()
        self.opened_at = time.monotonic()
        self.responded_at = self.suspected_at = -math.inf
        self.failed = False  # A call has failed in a way that another member might not.
        self.silent = False  # A ping is overdue.
        self.outdated = False  # A newer connection has responded, to which the streams must move.
        self.forked = False  # It was closed for a fork, which says nothing about its member.
        self.retired: str | None = None
        self._settings = settings
        self._addresses = addresses
        # The result of the name's lookup: None until it has one, and empty if the endpoint is no name.
        self._found: list[str] | None = [] if is_literal(self.endpoint) else None
        self._unknown_name = ""
        self._channel: Any = None
        self._callables: dict[object, Any] = {}
        # The reader thread runs one call at a time. Its lock is held from the submission of a call to its end.
        self._reads: queue.SimpleQueue[tuple[asyncio.Future[bytes], tuple[Any, ...]] | None] = queue.SimpleQueue()
        self._reader_busy = threading.Lock()
        self._reader_started = False
        process.connection_closers.add(self.close)
        if self._found is None:
            process.start_thread(self._look_up)

    def _look_up(self) -> None:
        try:
            self._found = self._addresses.look_up()
        except (OSError, UnicodeError) as error:
            self._unknown_name = f"{self.endpoint}: the host name is unknown; check STORE_ENDPOINTS ({error})"
        self.changed.notify()

    def _looked_up(self) -> bool:
        return self._found is not None or bool(self._unknown_name or self.retired)

    def avoid_address(self) -> None:
        if self._found:
            self._addresses.failed(self._found[0])

    def _open(self) -> None:
        with self.process.lock:
            if self._channel is None and self._found is not None and not self.retired:
                target = self._addresses.target(self._found) if self._found else ""
                self._channel = open_channel(grpc, self._settings, self.endpoint, target, self.credentials.tls)
                self.process.grpc_started()
                if self.retired:  # A concurrent close may have missed the new channel.
                    self._channel.close()
        if self._channel is None:
            slow = f"{self.endpoint}: the lookup of the host name has not finished in time"
            raise StoreError("UNREACHABLE", self.retired or self._unknown_name or slow)

    def _unary(self, method: Method[Any]) -> Any:
        found = self._callables.get(method)
        if found is None:
            found = self._callables[method] = self._channel.unary_unary(method.path)
        return found

    def call_blocking[R: Message](
        self, method: Method[R], request: bytes, timeout: float, metadata: Metadata, due: float
    ) -> R:
        use = Use(due)
        try:
            self.uses.add(use)
            if self._channel is None:
                started = time.monotonic()
                self.changed.block(self._looked_up, timeout)
                self._open()
                timeout -= time.monotonic() - started
            return method.parse(self._exchange(method, request, timeout, metadata))
        finally:
            self.uses.discard(use)

    def _exchange(self, method: Method[Any], request: bytes, timeout: float, metadata: Metadata) -> bytes:
        try:
            response: bytes = self._unary(method)(request, timeout, metadata)
        except (grpc.RpcError, ValueError) as error:
            raise self.translate(error) from None
        self.responded_at = time.monotonic()
        return response

    async def call[R: Message](
        self, method: Method[R], request: bytes, timeout: float, metadata: Metadata, due: float | None
    ) -> R:
        """A call without `due` does not keep the connection open."""
        use = Use(due or math.inf)
        try:
            if due:
                self.uses.add(use)
            if self._channel is None:
                started = time.monotonic()
                await self.changed.wait(self._looked_up, timeout)
                self._open()
                timeout -= time.monotonic() - started
            if not method.write and not self.long_lived and self._reader_busy.acquire(blocking=False):
                return method.parse(await self._call_on_reader(method, request, timeout, metadata))
            return method.parse(await self._call_in_background(method, request, timeout, metadata))
        finally:
            self.uses.discard(use)

    async def _call_in_background(
        self, method: Method[Any], request: bytes, timeout: float, metadata: Metadata
    ) -> bytes:
        done = asyncio.get_running_loop().create_future()
        try:
            call = self._unary(method).future(request, timeout, metadata)
            call.add_done_callback(partial(wake, done))
            try:
                await done
            except asyncio.CancelledError:
                call.cancel()
                raise
            response: bytes = call.result()
        except (grpc.RpcError, ValueError) as error:
            raise self.translate(error) from None
        self.responded_at = time.monotonic()
        return response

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

    def stream[R: Message](self, method: Method[R], requests: Requests, metadata: Metadata) -> Stream[R]:
        """Opens a stream that sends the requests in the queue, until it finds None. A call must come first."""
        try:
            start = self._channel.stream_stream(method.path)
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
        settings = self._settings
        certificate = self.credentials.tls.certificate
        if certificate and certificate.ed25519 and "NO_COMMON_SIGNATURE_ALGORITHMS" in (error.details() or ""):
            cause = f"grpcio {grpc.__version__} cannot sign with the Ed25519 key of the client certificate (STORE_CERT)"
            return StoreError("UNAUTHENTICATED", f"{cause}; use an ECDSA or RSA key")
        hint = settings.certificate_problem(self.credentials.tls)
        result = translate(error, self.endpoint, tls=settings.tls, responded=responded, hint=hint)
        if result.code == "UNAUTHENTICATED":
            return StoreError(result.code, f"{result.message}; the client sent {settings.credential_name()}")
        return result

    def outdate(self) -> None:
        self.outdated = True
        self.changed.notify()

    def retire(self, reason: str) -> None:
        """Closes the connection without blocking."""
        self.retired = self.retired or reason
        self.process.start_thread(self.close)

    def close(self, forked: bool = False) -> None:
        """Fails all calls and streams in flight. It may block briefly."""
        self.forked = self.forked or forked
        self.retired = self.retired or f"{self.endpoint}: the client closed the connection"
        self._reads.put(None)
        if self._channel is not None:
            self._channel.close()
        self.changed.notify()
        self.process.connection_closers.discard(self.close)


class Stream[R: Message]:
    """A stream. Its thread reads one response ahead, so flow control makes the member wait for the reader."""

    def __init__(self, connection: Connection, method: Method[R], call: Any, requests: Requests) -> None:
        self._connection = connection
        self._method = method
        self._call = call
        self._requests = requests
        self._received: deque[bytes | StoreError] = deque()
        self._changed = Signal()
        self._use = Use(math.inf)
        connection.uses.add(self._use)
        connection.changed.add(self._changed.notify)
        call.add_callback(self._changed.notify)
        connection.process.start_thread(self._receive)

    def _receive(self) -> None:
        end = StoreError("CONNECTION_LOST", f"{self._connection.endpoint}: the member closed the stream")
        try:
            for response in self._call:
                self._use.due = math.inf
                self._received.append(response)
                self._changed.notify()
                self._changed.block(lambda: not self._received or self._call.done())
        except (grpc.RpcError, ValueError) as error:
            end = self._connection.translate(error)
        finally:
            self._requests.put(None)
            self._received.append(end)
            self._changed.notify()

    @property
    def broken(self) -> bool:
        """Whether the stream has failed, even if some of its responses are unread."""
        return bool(self._call.done()) and not self._connection.outdated

    def expect(self, due: float) -> None:
        """Has the connection checked if the stream has had no further response by then."""
        if not self._received:
            self._use.due = min(self._use.due, due)

    async def read(self) -> R:
        """Returns the next response. The end of the stream is an error, because none of them should end."""
        await asyncio.sleep(0)  # A busy stream must not keep heartbeats off the loop.
        await self._changed.wait(lambda: self._received or self._connection.outdated)
        if self._connection.outdated:
            raise MovedError
        response = self._received.popleft()
        self._changed.notify()
        if isinstance(response, StoreError):
            raise response
        return self._method.parse(response)

    def close(self) -> None:
        self._connection.uses.discard(self._use)
        self._connection.changed.discard(self._changed.notify)
        self._call.cancel()
        self._changed.notify()
