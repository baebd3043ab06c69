"""Runs an application's configuration callback away from the client's private loop."""

import asyncio
import inspect
from collections.abc import Awaitable, Callable
from functools import partial
from typing import Any

from . import _process
from ._threads import in_thread

# Returns the exception with which the application rejects a version. Raising it, as with SystemExit, could stop a loop.
Callback = Callable[[Any], Awaitable[BaseException | None]]

_NEEDS_LOOP = "apply is a coroutine function; use store_client.aio.Client"


def listener(apply: Callable[[Any], object] | None, loop: asyncio.AbstractEventLoop | None) -> Callback:
    """Adapts a function. It is called on a thread, and an awaitable that it returns runs on the application's loop."""
    if apply is not None and not callable(apply):
        raise TypeError(f"apply must be a function, not {type(apply).__name__}")
    if not loop and inspect.iscoroutinefunction(apply):
        raise TypeError(_NEEDS_LOOP)
    process = _process.current

    def call(version: object) -> Awaitable[object] | BaseException | None:
        try:
            result = None if apply is None else apply(version)
        except BaseException as failure:
            return failure
        return result if inspect.isawaitable(result) else None

    async def callback(version: object) -> BaseException | None:
        result = await in_thread(lambda: call(version))
        if result is None or isinstance(result, BaseException):
            return result
        if not loop:
            raise TypeError(_NEEDS_LOOP)
        if process is not _process.current:  # The application's loop does not run in a forked child.
            return await in_thread(partial(asyncio.run, _failure_of(result)))
        return await asyncio.wrap_future(asyncio.run_coroutine_threadsafe(_failure_of(result), loop))

    return callback


async def _failure_of(result: Awaitable[object]) -> BaseException | None:
    try:
        await result
    except (Exception, asyncio.CancelledError) as failure:
        return failure
    return None
