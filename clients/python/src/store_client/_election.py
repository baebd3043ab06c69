"""The election loop, which campaigns, runs the application's work while it leads, and campaigns again."""

import asyncio
import inspect
from collections.abc import Awaitable, Callable
from functools import partial

from ._errors import StoreError, log
from ._locks import LockHolder
from ._retries import backoff, is_transient
from ._session import Resource, Session
from ._threads import in_thread

# Returns the exception with which the work has failed.
Work = Callable[[LockHolder], Awaitable[BaseException | None]]


def on_thread[L](work: Callable[[L], object], handle: Callable[[LockHolder], L]) -> Work:
    if not callable(work) or inspect.iscoroutinefunction(work):
        raise TypeError("work must be a plain function; for a coroutine function, use store_client.aio.Client")

    def run(holder: LockHolder) -> BaseException | None:
        try:
            work(handle(holder))
        except BaseException as failure:
            return failure
        return None

    return lambda holder: in_thread(partial(run, holder))


def on_loop[L](work: Callable[[L], Awaitable[object]], handle: Callable[[LockHolder], L]) -> Work:
    if not callable(work):
        raise TypeError(f"work must be a coroutine function, not {type(work).__name__}")
    loop = asyncio.get_running_loop()

    async def call(holder: LockHolder) -> None:
        await work(handle(holder))

    async def run(holder: LockHolder) -> BaseException | None:
        task = asyncio.create_task(call(holder))
        task.add_done_callback(lambda _: holder.changed.notify())
        try:
            await holder.changed.wait(lambda: task.done() or holder.ended or holder.resigning)
        finally:
            task.cancel()
        await asyncio.wait([task])
        return None if task.cancelled() else task.exception()

    return lambda holder: asyncio.wrap_future(asyncio.run_coroutine_threadsafe(run(holder), loop))


class Election(Resource):
    """Keeps the leadership until the work has ended, unless it is lost. It never runs the work twice at once."""

    released_at_exit = True

    def __init__(self, session: Session, name: str, value: str | bytes, ttl: float, work: Work) -> None:
        super().__init__(session, f"the campaign for {name}")
        self._new_holder = partial(LockHolder, session, name, value, ttl, None)
        self._holder = self._new_holder()
        self._work = work
        self._working: asyncio.Task[bool] | None = None

    @property
    def leads(self) -> bool:
        return self._holder.ready and self._holder.valid() and not self._holder.resigning

    @property
    def stale(self) -> bool:
        return self.ended or self._holder.stale

    async def run(self) -> None:
        self.set_ready()
        failures, reported = 0, ""
        while True:
            try:
                await self._campaign(self._holder)
                reported = ""
                self._working = self.session.spawn(self._lead(self._holder))
                failures = 0 if await asyncio.shield(self._working) else failures + 1
            except StoreError as error:
                if error.code in ("INVALID_ARGUMENT", "TOO_LARGE"):
                    raise
                if error.code != reported:  # A permission may still be granted.
                    self.warn("is interrupted" if is_transient(error) else "was refused, and keeps trying", error)
                failures, reported = failures + 1, error.code
            await asyncio.sleep(backoff(failures + 2, 5))
            self._holder = self._new_holder()

    async def _campaign(self, holder: LockHolder) -> None:
        await holder.main()
        await holder.changed.wait(lambda: holder.ready or holder.ended)
        if holder.ended:
            await asyncio.shield(self.session.spawn(holder.shut_down()))
            raise holder.error or StoreError("LOCK_LOST", "the campaign has ended")

    async def _lead(self, holder: LockHolder) -> bool:
        try:
            failure = await self._work(holder)
            if failure and not holder.ended and not holder.resigning:
                log.error("the work of %s has failed", self.description, exc_info=failure)
            return failure is None
        finally:
            await holder.shut_down()

    async def release(self) -> None:
        self._holder.resigning = True
        self._holder.changed.notify()
        if self._working and not self._working.done() and not self.session.process.ending:
            # The wait is limited, because the work may be blocked, or may itself be closing the campaign.
            await asyncio.wait([self._working], timeout=self.session.settings.timeout)
            if not self._working.done():
                return self.warn("keeps the leadership for now", "its work has not ended")
        await self._holder.shut_down()
