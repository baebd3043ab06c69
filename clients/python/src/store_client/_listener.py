"""Runs an application's configuration callback away from the client's private loop."""

import asyncio
import inspect
from collections.abc import Awaitable, Callable

from ._threads import in_thread
from ._values import ConfigVersion

# Returns the exception with which the application rejects a version. Raising it, as with SystemExit, could stop a loop.
Callback = Callable[[ConfigVersion], Awaitable[BaseException | None]]

_NEEDS_LOOP = "apply is a coroutine function; use store_client.aio.Client"


def listener(apply: Callable[[ConfigVersion], object] | None, loop: asyncio.AbstractEventLoop | None) -> Callback:
    """Adapts a function. It is called on a thread, and an awaitable that it returns runs on the application's loop."""
    if apply is not None and not callable(apply):
        raise TypeError(f"apply must be a function, not {type(apply).__name__}")
    if not loop and inspect.iscoroutinefunction(apply):
        raise TypeError(_NEEDS_LOOP)

    def call(version: ConfigVersion) -> Awaitable[object] | BaseException | None:
        try:
            result = None if apply is None else apply(version)
        except BaseException as failure:
            return failure
        return result if inspect.isawaitable(result) else None

    async def callback(version: ConfigVersion) -> BaseException | None:
        result = await in_thread(lambda: call(version))
        if result is None or isinstance(result, BaseException):
            return result
        if not loop:
            raise TypeError(_NEEDS_LOOP)
        return await asyncio.wrap_future(asyncio.run_coroutine_threadsafe(_failure_of(result), loop))

    return callback


async def _failure_of(result: Awaitable[object]) -> BaseException | None:
    try:
        await result
    except (Exception, asyncio.CancelledError) as failure:
        return failure
    return None
