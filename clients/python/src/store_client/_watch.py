"""Watches of keys, which resume without a gap or a duplicate."""

import queue
from contextlib import closing

from . import _kv
from ._calls import encode
from ._connection import Method, Stream
from ._errors import StoreError
from ._session import Feed, Session
from ._values import Entry, Event, Snapshot
from .v1 import watch_pb2 as pb

_WATCH = Method("Watch/Watch", pb.WatchResponse, long_lived=True)
_MAX_SNAPSHOT_BYTES = 256 << 20
# Progress notifications keep the position of an idle watch ahead of compaction.
_PROGRESS_INTERVAL_MS = 5000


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
        requests: queue.SimpleQueue[bytes | None] = queue.SimpleQueue()
        requests.put(encode(pb.WatchRequest(create=create)))
        try:
            async with self.session.attempt() as connection:
                with closing(connection.stream(_WATCH, requests, self.session.settings.token.metadata(0))) as stream:
                    await self._receive(stream)
        except StoreError as error:
            if error.code != "COMPACTED" or not self._takes_snapshots:
                raise
            self._needs_snapshot = True

    async def _receive(self, stream: Stream[pb.WatchResponse]) -> None:
        self._position.stream_started((await _read(stream)).created.start_revision)
        self.connected()
        self.set_ready()
        if self._needs_snapshot:
            snapshot = await _read_snapshot(stream)
            self._position, self._needs_snapshot = Position(snapshot.revision + 1), False
            self.items.append(snapshot)
        while True:
            self.changed.notify()
            await self.changed.wait(lambda: not self.items)
            response = await _read(stream)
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
