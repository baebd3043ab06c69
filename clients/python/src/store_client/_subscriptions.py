"""Multiplexes a client's subscriptions to services and configuration on one stream. Used only on the private loop."""

import asyncio
import itertools
import queue
from collections.abc import Callable

from ._calls import Calls, encode
from ._connection import Connection, Method, Requests, Stream
from ._errors import MovedError, StoreError
from ._retries import action
from .v1 import subscription_pb2 as pb

_SUBSCRIBE = Method("Subscriptions/Subscribe", pb.SubscribeResponse)

Receiver = Callable[[pb.SubscriptionUpdate], None]


class Subscriptions:
    """Opens the shared stream on demand. After a failure, each subscriber starts again with the state that it has."""

    def __init__(self, calls: Calls) -> None:
        self._calls = calls
        self._ids = itertools.count(1)
        self._stream: _SharedStream | None = None

    def start(self, command: pb.SubscriptionCommand, receive: Receiver) -> Subscription:
        """Starts a subscription. The receiver must not wait, because it would delay all others.

        A StoreError that the receiver raises counts as the member's error for this subscription.
        """
        encode(command)  # An oversized command would fail the stream for all subscriptions.
        if not self._stream or not self._stream.subscriptions:
            self._stream = _SharedStream(self._calls)
        subscription = Subscription(self._stream, next(self._ids), receive)
        subscription.send(command)
        self._stream.expect_response()
        return subscription


class Subscription:
    """One subscription on one stream."""

    def __init__(self, stream: _SharedStream, number: int, receive: Receiver) -> None:
        self.receive = receive
        self._stream = stream
        self._id = number
        self._ended = asyncio.Event()
        self._error: Exception | None = None
        stream.subscriptions[number] = self

    def is_open(self) -> bool:
        return not self._ended.is_set()

    def send(self, command: pb.SubscriptionCommand) -> None:
        if self.is_open():
            command.id = self._id
            self._stream.requests.put(pb.SubscribeRequest(commands=[command]).SerializeToString())

    def end(self, error: Exception | None = None) -> None:
        if self._stream.subscriptions.pop(self._id, None):
            self.send(pb.SubscriptionCommand(cancel=True))
            self._error = error
            self._ended.set()
            if not self._stream.subscriptions:
                self._stream.task.cancel()

    async def wait(self) -> None:
        """Waits for the end, and raises its error. Cancelling the wait ends the subscription."""
        try:
            await self._ended.wait()
        except asyncio.CancelledError:
            self.end()
            raise
        if self._error:
            raise self._error


class _SharedStream:
    """One stream. It ends with its last subscription, and is then never used again."""

    def __init__(self, calls: Calls) -> None:
        self.subscriptions: dict[int, Subscription] = {}
        self.requests: Requests = queue.SimpleQueue()
        self._calls = calls
        self._open: tuple[Connection, Stream[pb.SubscribeResponse]] | None = None
        self._refused: Subscription | None = None
        self.task = asyncio.create_task(self._run())

    def expect_response(self) -> None:
        if self._open:
            self._open[1].expect(self._calls.due(self._open[0]))

    async def _run(self) -> None:
        try:
            async with self._calls.stream(_SUBSCRIBE, self.requests) as self._open:
                while True:
                    self._dispatch(await self._open[1].read())
        except Exception as error:
            for subscription in list(self.subscriptions.values()):
                subscription.end(error if self._refused in (None, subscription) else MovedError())

    def _dispatch(self, response: pb.SubscribeResponse) -> None:
        for update in response.updates:
            subscription = self.subscriptions.get(update.id)
            if not subscription:
                continue
            try:
                if update.HasField("error"):
                    raise StoreError(update.error.reason, update.error.message, update.error.metadata)
                subscription.receive(update)
            except StoreError as error:
                # Only a new stream can have another token, or reach a member that is able to serve the subscription.
                if action(error.code) in ("move", "renewed"):
                    self._refused = subscription
                    raise
                subscription.end(error)
