"""The background work of a client.

Each watch, lease, lock, registration and subscription is a Resource: a task on the client's private event loop, which
runs on a daemon thread. Application code never runs on that loop, so it cannot delay a heartbeat. Only the loop changes
a resource's state. The blocking and the asyncio interface read that state, and wait for it through a Signal.
"""

import _thread
import asyncio
import math
import selectors
import threading
import time
from collections import deque
from collections.abc import Awaitable, Callable, Coroutine
from contextlib import suppress
from functools import partial
from typing import Any

from . import _process
from ._calls import Calls
from ._errors import MovedError, StoreError, client_closed, log
from ._monitor import TICK_SECONDS, Monitor
from ._retries import Kind, action, backoff, is_transient, jitter, requested_delay
from ._settings import Settings
from ._subscriptions import Subscriptions
from ._threads import Signal

_MAX_RESOURCES = 2000
# A stream that moves to a new connection is stale only if that takes longer.
_MOVE_SECONDS = 2.0
# How long the client tries to remove a lease or an instance that it gave up during an outage.
_RELEASE_SECONDS = 600.0
# A forked child subscribes only after this time, so that the short-lived workers of a pool never do.
_CHILD_DELAY_SECONDS = 1.0
# For this long after a start from the cache, further subscriptions do not wait for the cluster again.
_OUTAGE_SECONDS = 10.0


class Session(Calls):
    """The state of a client in one process: its client id, connections and resources. Thread-safe."""

    def __init__(self, settings: Settings, in_child: Callable[[], Session]) -> None:
        super().__init__(settings, self._start_monitor)
        self._in_child = in_child
        self.fell_back_at = -math.inf
        self.process = self.members.process
        self.subscriptions = Subscriptions(self)
        self.resources: set[Resource] = set()
        self.changed = Signal()
        self.closed = False
        # These change only under the process's lock. No resource is added once the session is closing.
        self._closing = self._monitored = False
        self._loop: asyncio.AbstractEventLoop | None = None
        self._tasks: set[asyncio.Task[Any]] = set()

    def _start_monitor(self) -> None:
        if not self._monitored:
            self._monitored = True
            # The first call would otherwise wait for the private loop and for its thread to start.
            _thread.start_new_thread(self._monitor_after_tick, ())

    def _monitor_after_tick(self) -> None:
        if not self.changed.block(lambda: self.closed, TICK_SECONDS):
            with suppress(RuntimeError), self.process.lock:  # The interpreter may be exiting.
                if not self.closed:
                    self.submit(Monitor(self.members).run)

    def open(self, resource: Resource) -> None:
        self.process.check_usable()
        if resource.released_at_exit:
            self.process.hook_exit()
        with self.process.lock:
            if self._closing:
                raise client_closed()
            if len(self.resources) >= _MAX_RESOURCES:
                raise StoreError("TOO_LARGE", f"this client has {_MAX_RESOURCES} open resources; close unused ones")
            self.resources.add(resource)
            self.submit(resource.main)

    def _inheritable(self) -> list[Resource]:
        return [one for one in self.resources.copy() if one.inheritable and one.ready and not one.ended]

    def reporting(self) -> list[object]:
        return [one for one in self._inheritable() if one.reports]

    def continue_in_child(self) -> None:
        """Runs right after a fork. If the child cannot use gRPC, the subscriptions remain the parent's."""
        if resources := self._inheritable():
            with suppress(RuntimeError, StoreError):
                session = self._in_child()
                timer = threading.Timer(_CHILD_DELAY_SECONDS * jitter.uniform(1, 1.25), session._resume, [resources])
                timer.name, timer.daemon = "store-child", True
                for resource in resources:
                    resource.inherit(session)
                session.resources.update(resources)
                session.process.sessions.add(session)
                timer.start()

    def _resume(self, resources: list[Resource]) -> None:
        for resource in resources:
            try:
                self.process.check_usable()
                self.submit(resource.main)
            except RuntimeError as error:  # gevent has patched the child.
                resource.end(error)

    def release_at_exit(self) -> Callable[[float], object]:
        resources = [resource for resource in self.resources.copy() if resource.released_at_exit]
        for resource in resources:
            resource.close()
        return partial(self.changed.block, lambda: all(resource.is_closed() for resource in resources))

    def submit(self, work: Callable[[], Coroutine[Any, Any, None]]) -> None:
        """Starts a task on the private loop, from any thread."""
        with self.process.lock:
            if not self._loop:
                # Unlike epoll, poll has no kernel state that a forked child would share.
                selector = getattr(selectors, "PollSelector", selectors.SelectSelector)()
                self._loop = asyncio.SelectorEventLoop(selector)
                self.process.sessions.add(self)
                threading.Thread(target=self._run, args=[self._loop], name="store-client", daemon=True).start()
        with suppress(RuntimeError):  # The loop is closed only after all resources.
            self._loop.call_soon_threadsafe(lambda: self.spawn(work()))

    def spawn[T](self, work: Coroutine[Any, Any, T]) -> asyncio.Task[T]:
        task = asyncio.create_task(work)
        self._tasks.add(task)  # The loop has only a weak reference.
        task.add_done_callback(self._tasks.discard)
        return task

    def _run(self, loop: asyncio.AbstractEventLoop) -> None:
        try:
            loop.run_forever()
            while tasks := asyncio.all_tasks(loop):
                for task in tasks:
                    task.cancel()
                loop.run_until_complete(asyncio.wait(tasks))
            loop.close()
            self.members.close()
        finally:
            self.process.sessions.discard(self)
            self.closed = True
            self.changed.notify()

    def close(self) -> None:
        """Starts to close all resources, and then the connections."""
        with self.process.lock:
            if not self._closing:
                self._closing = True
                self.submit(self._close)

    async def _close(self) -> None:
        await asyncio.gather(*(resource.shut_down() for resource in self.resources.copy()), return_exceptions=True)
        asyncio.get_running_loop().stop()


class Resource:
    """A background activity. Its flags only ever change from false to true."""

    kind: Kind = "watch"  # The column of the table of retries that applies once the resource is established.
    inheritable = False  # It continues in a forked child.
    reports = False  # It is inheritable, and in the rollout status.
    released_at_exit = False

    def __init__(self, session: Session, description: str) -> None:
        self.session = session
        self.namespace = session.settings.namespace
        self.description = description
        self.changed = Signal()
        self.ready = False  # The call that opens the resource may return.
        self.ended = False  # It has failed with `error`, or is being closed.
        self.closing = False
        self.closed = False
        self.error: Exception | None = None
        self._tasks: set[asyncio.Task[None]] = set()
        # The resource is not known to be current from this time on.
        self.stale_at = -math.inf
        self._established = False
        self._interruption: StoreError | None = None
        self._releasing: asyncio.Task[None] | None = None
        self._claims, self._claimed_at = False, -math.inf

    def inherit(self, session: Session) -> None:
        """Prepares a forked child's copy for another `run`. The fork may have interrupted the parent anywhere."""
        self.session, self.changed, self._tasks, self._claims = session, Signal(), set(), False
        self.stale_at = min(self.stale_at, time.monotonic() + _CHILD_DELAY_SECONDS + _MOVE_SECONDS)

    async def run(self) -> None:
        """Sets the resource up, calls `set_ready`, and maintains it until it is cancelled."""
        raise NotImplementedError

    async def release(self) -> None:
        """Undoes the resource's writes, after all of its tasks have stopped."""

    @property
    def inherited(self) -> bool:
        return self.session.process is not _process.current

    @property
    def stale(self) -> bool:
        if self.ended or self.inherited or time.monotonic() >= self.stale_at:
            return True
        return any(connection.silent and connection.uses for connection in self.session.members.connections)

    def check_process(self) -> None:
        if self.inherited:
            raise RuntimeError(
                f"{self.description} belongs to the parent process; open it after the fork "
                "(gunicorn: in the hook post_worker_init, or omit --preload)"
            )

    def check_opened(self) -> None:
        if not self.ready:
            raise self.error or client_closed()

    def close(self) -> None:
        """Starts to close the resource, from any thread. A forked child leaves the parent's resource alone."""
        _process.current.family.reported(self)
        if not self.is_closed():
            self.session.submit(self.shut_down)

    def is_closed(self) -> bool:
        return self.closed or self.inherited or self.session.closed

    async def main(self) -> None:
        self.spawn(self.run)

    def spawn(self, work: Callable[[], Awaitable[None]]) -> None:
        """Starts a task that ends with the resource, and whose failure ends the resource."""

        async def guarded() -> None:
            try:
                await work()
            except Exception as error:
                self.end(error)

        if not self.ended:
            task = self.session.spawn(guarded())
            self._tasks.add(task)
            task.add_done_callback(self._tasks.discard)

    def set_ready(self) -> None:
        self.ready = self._established = True
        self.changed.notify()

    def end(self, error: Exception | None) -> None:
        if self.ended:
            return
        if error and self.ready:
            self.warn("has failed", error)
        self.error = error
        self.ended = True
        for task in self._tasks:
            task.cancel()
        self.changed.notify()

    def warn(self, what: str, cause: object) -> None:
        if not self.session.process.exiting:
            log.warning("%s %s: %s", self.description, what, cause)

    async def shut_down(self) -> None:
        if self.closing:
            await self.changed.wait(lambda: self.closed)
            return
        self.closing = True
        self.end(None)
        try:
            await asyncio.gather(*self._tasks, return_exceptions=True)
            await self.release()
        except StoreError as error:
            self.warn("could not be removed yet", error)
            self.release_later()
        finally:
            self.session.resources.discard(self)
            self.session.process.family.reported(self)
            self.closed = True
            self.session.changed.notify()
            self.changed.notify()

    def release_later(self) -> None:
        """Keeps trying, because a new leader restarts all TTLs, and others would have to wait for the expiry."""

        async def retry() -> None:
            deadline = time.monotonic() + _RELEASE_SECONDS
            while time.monotonic() < deadline:
                await asyncio.sleep(jitter.uniform(0.5, 1))
                try:
                    return await self.release()
                except StoreError as error:
                    if not self.can_retry(error):
                        return

        if not self._releasing or self._releasing.done():
            self._releasing = self.session.spawn(retry())

    def release_wait(self) -> float:
        """No caller waits for a late release, so that need not leave a busy member after an outage."""
        return math.inf if self.closed or not self.closing else 0

    def can_retry(self, error: StoreError) -> bool:
        step = action(error.code, self.kind if self._established else "call")
        return step in ("move", "retry") or (step == "wait" and self.session.settings.replaceable)

    def connected(self, *, current: bool = True) -> None:
        """Records that a member has accepted the stream. From now on, an outage does not end the resource."""
        self._established = True
        self._interruption = None
        if current:
            self.stale_at, self.session.fell_back_at = math.inf, -math.inf
        if self._claims:  # The stream gets a moment for its messages.
            self._claims = False
            asyncio.get_running_loop().call_later(0.25, self.session.process.unclaim, self)

    async def falls_back(self, loaded: Callable[[], object], seconds: float) -> bool:
        """Waits for the first state from a member, and returns whether the resource must start from its cache."""
        if await self.changed.wait(
            loaded, 0 if time.monotonic() < self.session.fell_back_at + _OUTAGE_SECONDS else seconds
        ):
            return False
        self.warn("starts from its cache", "no member has responded")
        self.session.fell_back_at = time.monotonic()
        self._established = True
        return True

    async def keep_streaming(self, stream: Callable[[], Awaitable[object]], extra_seconds: float = 0) -> None:
        """The one loop that reopens streams and lock waits. It runs one after another, until one returns True.

        The first must connect within the client's timeout plus the extra time.
        """
        timer = asyncio.get_running_loop().call_later(self.session.settings.timeout + extra_seconds, self._time_out)
        failures = 0
        try:
            while True:
                started = time.monotonic()
                try:
                    if await stream():
                        return
                    self.stale_at = -math.inf
                except MovedError:
                    self.stale_at = min(self.stale_at, time.monotonic() + _MOVE_SECONDS)
                    if time.monotonic() > self._claimed_at + 1:  # Forks keep a stream down for a second at most.
                        self._claims, self._claimed_at = True, time.monotonic()
                        self.session.process.claim(self)
                    await asyncio.sleep(backoff(0, 1))
                except StoreError as error:
                    self.stale_at = -math.inf
                    self.session.process.unclaim(self)
                    if not self.can_retry(error):
                        raise
                    # A stream that fails right after its start must still back off.
                    if not self._interruption and time.monotonic() - started > 1:
                        failures = 0
                    self._interrupted(error, failures)
                    await asyncio.sleep(max(backoff(failures, 2), requested_delay(error)))
                    failures += 1
        finally:
            timer.cancel()
            self.session.process.unclaim(self)

    def _interrupted(self, error: StoreError, failures: int) -> None:
        if not is_transient(error) and error.code != getattr(self._interruption, "code", None):
            self.warn("was refused, and keeps trying", error)
        elif failures % 40 == 10:  # After a few seconds, and then about once a minute.
            self.warn("is still interrupted", error)
        if not self._interruption:
            log.info("%s is interrupted, and will resume: %s", self.description, error)
        self._interruption = error

    def _time_out(self) -> None:
        if not self._established:
            self.end(self._interruption or StoreError("DEADLINE_EXCEEDED", f"{self.description}: no member responded"))


class Feed[T](Resource):
    """A resource that the application iterates over. With `latest_only`, a new item replaces an unread one."""

    def __init__(self, session: Session, description: str, *, latest_only: bool) -> None:
        super().__init__(session, description)
        self.items: deque[T] = deque(maxlen=1 if latest_only else None)

    def readable(self) -> bool:
        self.check_process()
        return bool(self.items) or self.ended

    def take(self, stop: type[Exception]) -> T:
        """Removes an item, on the reader's thread. Raises IndexError if another reader was faster."""
        if self.closing:
            raise stop
        if self.error and not self.items:
            raise self.error
        item = self.items.popleft()
        if not self.items:
            self.changed.notify()
        return item
