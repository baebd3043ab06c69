"""Watches of keys, which resume without a gap or a duplicate."""

import queue
import time

from . import _kv
from ._calls import encode
from ._connection import Method, Requests, Stream
from ._errors import StoreError
from ._session import Feed, Session
from ._values import Entry, Event, Snapshot
from .v1 import watch_pb2 as pb

_WATCH = Method("Watch/Watch", pb.WatchResponse, long_lived=True)
_MAX_SNAPSHOT_BYTES = 256 << 20
# Progress notifications keep the position of an idle watch ahead of compaction.
_PROGRESS_INTERVAL_MS = 5000
_SILENCE_SECONDS = _PROGRESS_INTERVAL_MS / 1000 + 1.5


class Position:
    """The place of a watch in the history.

    A stream may fail in the middle of a large revision. The next one sends that revision again from its first event,
    in the same order, so counting events is enough to skip those that were delivered.
    """

    def __init__(self, revision: int) -> None:
        self.revision = revision  # The first revision that was not delivered completely; 0 if it is not known yet.
        self._delivered = 0  # Events of that revision, from all streams.
        self._received = 0  # Events of that revision, from the current stream.

    def stream_started(self, start_revision: int) -> None:
        self.revision = self.revision or start_revision
        self._received = 0

    def new_events(self, response: pb.WatchResponse) -> list[Event]:
        events = []
        for event in response.events:
            self._advance(event.entry.mod_revision)
            if event.entry.mod_revision == self.revision:
                self._received += 1
                if self._received > self._delivered:
                    self._delivered += 1
                    events.append(Event(_kv.entry(event.entry), event.type == pb.Event.TYPE_DELETE))
        if not response.fragment:
            self._advance(response.revision + 1)
        return events

    def _advance(self, revision: int) -> None:
        if revision > self.revision:
            self.revision, self._delivered, self._received = revision, 0, 0


class Watcher(Feed[Event | Snapshot]):
    """One watch on a stream of its own, which is read only as fast as the application iterates."""

    def __init__(self, session: Session, key: str | bytes, prefix: bool, revision: int, snapshot: bool) -> None:
        self._keys = _kv.selector(key, prefix)
        super().__init__(session, f"the watch of {key[:100]!r}", latest_only=False)
        self._position = Position(revision)
        self._takes_snapshots = self._needs_snapshot = snapshot
        self._open: Stream[pb.WatchResponse] | None = None

    @property
    def stale(self) -> bool:
        stream = self._open  # It is not read while the application has unread events.
        return super().stale or bool(self.items and stream and stream.broken)

    async def run(self) -> None:
        await self.keep_streaming(self._stream)

    async def _stream(self) -> None:
        create = pb.WatchCreate(
            namespace=self.namespace,
            keys=self._keys,
            start_revision=0 if self._needs_snapshot else self._position.revision,
            snapshot=self._needs_snapshot,
            fragment=True,
            progress_interval_ms=_PROGRESS_INTERVAL_MS,
        )
        requests: Requests = queue.SimpleQueue()
        requests.put(encode(pb.WatchRequest(create=create)))
        try:
            async with self.session.stream(_WATCH, requests) as (_, self._open):
                await self._receive(self._open, requests)
        except StoreError as error:
            if error.code != "COMPACTED" or not self._takes_snapshots:
                raise
            self._needs_snapshot = True

    async def _receive(self, stream: Stream[pb.WatchResponse], requests: Requests) -> None:
        replays = self._position.revision > 0 and not self._needs_snapshot
        self._position.stream_started((await _read(stream)).created.start_revision)
        if replays:  # The response tells that the watch has caught up.
            requests.put(encode(pb.WatchRequest(progress=pb.WatchProgressRequest())))
        self.connected(current=not replays and not self._needs_snapshot)
        self.set_ready()
        if self._needs_snapshot:
            snapshot = await _read_snapshot(stream)
            self._position, self._needs_snapshot = Position(snapshot.revision + 1), False
            self.connected()
            self.items.append(snapshot)
        while True:
            self.changed.notify()
            await self.changed.wait(lambda: not self.items)
            stream.expect(time.monotonic() + _SILENCE_SECONDS)
            response = await _read(stream)
            if response.progress:
                self.connected()
            if response.events or response.progress:
                self.items.extend(self._position.new_events(response))


async def _read(stream: Stream[pb.WatchResponse]) -> pb.WatchResponse:
    response = await stream.read()
    if response.HasField("canceled"):
        canceled = response.canceled
        details = {"compact_revision": str(canceled.compact_revision)} if canceled.reason == "COMPACTED" else {}
        raise StoreError(canceled.reason, canceled.message, details)
    return response


async def _read_snapshot(stream: Stream[pb.WatchResponse]) -> Snapshot:
    entries: list[Entry] = []
    size = 0
    while not (response := await _read(stream)).snapshot_complete:
        entries.extend(map(_kv.entry, response.snapshot_entries))
        size += response.ByteSize()
        if size > _MAX_SNAPSHOT_BYTES:
            raise StoreError("RESULT_TOO_LARGE", "the snapshot is larger than 256 MiB; mirror a longer prefix")
    return Snapshot(tuple(entries), response.revision)
