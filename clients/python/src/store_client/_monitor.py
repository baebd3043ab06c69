"""Replaces connections that do not respond, or whose credentials have been renewed. Used only on the private loop.

A timeout alone proves nothing: the caller's deadline may be short, the cluster may be busy, or the member may wait for
a hung leader. A connection is therefore given up only once another one has responded to a ping before it. Until then,
its calls continue. The same rule keeps a working connection if the members refuse a new certificate.
"""

import asyncio
import math
import time
from contextlib import suppress
from typing import Any

from ._connection import PING, Connection
from ._errors import TRANSPORT, StoreError, log
from ._members import Members, Pace

# How long a ping of a suspected connection has no competitor.
HEAD_START_SECONDS = 0.4
TICK_SECONDS = 0.2

_PING_SECONDS = 10.0
_RECHECK_SECONDS = 2.0
_AVOID_HUNG_SECONDS = 5.0
# Closing a connection removes its waiters from the queues of locks, unless their new requests have arrived.
_HANDOVER_SECONDS = 1.0


class Monitor:
    """Watches the connections of one client."""

    def __init__(self, members: Members) -> None:
        self._members = members
        self._pace = Pace(4)
        self._replacing: dict[Connection, asyncio.Task[None]] = {}
        self._candidates: set[Connection] = set()
        self._warned_about: object = None

    async def run(self) -> None:
        while True:
            self._replacing = {old: task for old, task in self._replacing.items() if not task.done()}
            for connection in self._members.connections - self._candidates:
                if not connection.retired and connection not in self._replacing:
                    self._check(connection)
            await asyncio.sleep(TICK_SECONDS)

    def _check(self, connection: Connection) -> None:
        members, now = self._members, time.monotonic()
        uses = connection.uses.copy()
        overdue = [use for use in uses if use.due <= now]
        renewed = connection.credentials != members.settings.credentials()
        if not uses and (not members.is_current(connection) or renewed and connection is not members.current(False)):
            connection.retire(f"{connection.endpoint}: the client has replaced the connection")
        elif connection.suspected_at > connection.responded_at or (
            overdue and now - connection.responded_at > HEAD_START_SECONDS
        ):
            for use in overdue:
                use.postpone(now)
            self._replacing[connection] = asyncio.create_task(self._examine(connection))
        elif renewed and not connection.outdated:
            self._replacing[connection] = asyncio.create_task(self._renew(connection))

    async def _examine(self, old: Connection) -> None:
        ping = asyncio.create_task(_ping(old))
        try:
            await asyncio.wait([ping], timeout=HEAD_START_SECONDS)
            replaced = False
            if not ping.done():
                old.silent = True
                old.avoid_address()
                self._members.suspect(old.endpoint)
                replaced = await self._replace(old, ping)
            if replaced:
                self._members.avoid(old, _AVOID_HUNG_SECONDS)
                self._members.drop(old)
                old.outdate()
                await asyncio.sleep(_HANDOVER_SECONDS if old.long_lived else 0)
            elif (error := await ping) and not old.retired:
                self._members.failed(old, error, 0)
            else:
                return
            old.retire(f"{old.endpoint}: the member does not respond")
        finally:
            old.silent, old.suspected_at = False, -math.inf
            ping.cancel()

    async def _renew(self, old: Connection) -> None:
        # The members may be silent or refuse the new certificate. Meanwhile, the old connection must be checked too.
        limit = asyncio.create_task(asyncio.sleep(_RECHECK_SECONDS))
        if await self._replace(old, limit, renewal=True):
            self._members.drop(old)
            old.outdate()
        limit.cancel()

    async def _replace(self, old: Connection, until: asyncio.Task[Any], renewal: bool = False) -> bool:
        """Opens connections until one responds, and adopts that one."""
        members = self._members
        pings: dict[Connection, asyncio.Task[StoreError | None]] = {}
        endpoint = old.endpoint if renewal else members.after(old.endpoint)
        try:
            while not until.done() and not old.retired:
                current = members.current(old.long_lived)
                if current and current is not old and current not in pings and self._is_fresh(current):
                    pings[current] = asyncio.create_task(_ping(current))
                elif (renewal or old.uses) and not self._has_just_tried(pings) and self._pace.allows():
                    for earlier in pings:
                        earlier.avoid_address()
                    with suppress(StoreError):  # The client is closed.
                        candidate = members.connect(endpoint, old.long_lived)
                        self._candidates.add(candidate)
                        pings[candidate] = asyncio.create_task(_ping(candidate))
                    endpoint = members.after(endpoint)
                waiting = [until, *(ping for ping in pings.values() if not ping.done())]
                await asyncio.wait(waiting, timeout=0.05, return_when=asyncio.FIRST_COMPLETED)
                for candidate, ping in () if until.done() else pings.items():
                    if ping.done() and not (error := ping.result()):
                        members.adopt(candidate)
                        self._pace.reset()
                        return True
                    if renewal and ping.done() and self._warned_about != candidate.credentials.tls:
                        self._warned_about = candidate.credentials.tls
                        log.warning("cannot connect with the renewed credentials, and keeps trying: %s", error)
            return False
        finally:
            self._candidates.difference_update(pings)
            for ping in pings.values():
                ping.cancel()

    def _is_fresh(self, connection: Connection) -> bool:
        return not connection.silent and connection.credentials == self._members.settings.credentials()

    def _has_just_tried(self, pings: dict[Connection, asyncio.Task[StoreError | None]]) -> bool:
        return any(not ping.done() and time.monotonic() - new.opened_at < 0.3 for new, ping in pings.items())


async def _ping(connection: Connection) -> StoreError | None:
    """Returns why the member has not responded."""
    started = time.monotonic()
    try:
        await connection.call(PING, b"", _PING_SECONDS, (), None)
    except StoreError as error:
        if error.code in (*TRANSPORT, "UNAUTHENTICATED") and connection.responded_at < started:
            return error
    return None
