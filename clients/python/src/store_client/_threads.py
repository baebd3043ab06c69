"""Hand-offs between threads and event loops."""

import asyncio
import concurrent.futures
import queue
import threading
import time
from collections.abc import Awaitable, Callable, Coroutine
from contextlib import suppress
from functools import partial
from typing import Any


def wake(future: asyncio.Future[None], _source: object = None) -> None:
    """Completes a future from any thread, unless it is done or its loop is closed."""
    with suppress(RuntimeError):
        future.get_loop().call_soon_threadsafe(_complete, future)


def _complete(future: asyncio.Future[None]) -> None:
    if not future.done():
        future.set_result(None)


async def in_thread[T](function: Callable[[], T]) -> T:
    """Runs a function on a daemon thread. An executor's thread would keep the process from exiting if it blocks."""
    result: concurrent.futures.Future[T] = concurrent.futures.Future()

    def run() -> None:
        try:
            result.set_result(function())
        except BaseException as error:
            result.set_exception(error)

    done = asyncio.get_running_loop().create_future()
    result.add_done_callback(partial(wake, done))
    threading.Thread(target=run, name="store-worker", daemon=True).start()
    await done
    return result.result()


class Attempts[T]:
    """Attempts at an idempotent call. An earlier one runs on beside the newest, and its response counts too."""

    def __init__(self) -> None:
        self._running: set[asyncio.Task[T]] = set()

    async def add(self, attempt: Coroutine[Any, Any, T], until: Awaitable[object]) -> T | None:
        """Returns the first response, or raises the error of this attempt. Returns None if `until` comes first."""
        newest, limit = asyncio.create_task(attempt), asyncio.ensure_future(until)
        newest.add_done_callback(lambda task: task.cancelled() or task.exception())  # asyncio would log it.
        self._running.add(newest)
        try:
            while not limit.done() and newest in self._running:
                await asyncio.wait([limit, *self._running], return_when=asyncio.FIRST_COMPLETED)
                for task in [task for task in self._running if task.done()]:
                    self._running.remove(task)
                    if not task.cancelled() and not task.exception():
                        return task.result()
            return None if newest in self._running else newest.result()
        finally:
            limit.cancel()

    def cancel(self, delay: float = 0) -> None:
        for task in self._running:
            asyncio.get_running_loop().call_later(delay, task.cancel)


class Signal:
    """A condition variable for both threads and tasks. Change the state first, then call `notify`.

    A waiter registers before it tests its condition, so it misses no change. Waiting holds no lock and consumes
    nothing, which makes it safe to interrupt or cancel.
    """

    def __init__(self) -> None:
        self._waiters: set[Callable[[], None]] = set()

    def add(self, waiter: Callable[[], None]) -> None:
        self._waiters.add(waiter)

    def discard(self, waiter: Callable[[], None]) -> None:
        self._waiters.discard(waiter)

    def notify(self) -> None:
        for waiter in self._waiters.copy():
            waiter()

    def block(self, condition: Callable[[], object], timeout: float | None = None) -> bool:
        """Blocks until the condition is true. Returns False after the timeout."""
        deadline = None if timeout is None else time.monotonic() + timeout
        wakeups: queue.SimpleQueue[None] = queue.SimpleQueue()
        waiter = partial(wakeups.put, None)
        try:
            self._waiters.add(waiter)
            while not condition():
                # A signal that another thread receives does not interrupt the wait, so the wait is short.
                remaining = 1.0 if deadline is None else deadline - time.monotonic()
                if remaining <= 0:
                    return False
                with suppress(queue.Empty):
                    wakeups.get(timeout=min(1.0, remaining))
            return True
        finally:
            self._waiters.discard(waiter)

    async def wait(self, condition: Callable[[], object], timeout: float | None = None) -> bool:
        """Like `block`, for a task on any event loop."""
        deadline = None if timeout is None else time.monotonic() + timeout
        while True:
            woken = asyncio.get_running_loop().create_future()
            waiter = partial(wake, woken)
            self._waiters.add(waiter)
            try:
                if condition():
                    return True
                remaining = None if deadline is None else deadline - time.monotonic()
                if remaining is not None and remaining <= 0:
                    return False
                await asyncio.wait([woken], timeout=remaining)
            finally:
                self._waiters.discard(waiter)
