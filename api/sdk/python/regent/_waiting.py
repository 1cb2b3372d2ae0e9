"""Waits that end early when an event is set."""

import asyncio
import contextlib
from collections.abc import Awaitable
from typing import TypeVar

T = TypeVar("T")


class Interrupted(Exception):
    """An operation was given up because the consumer is stopping."""


async def sleep(seconds: float, event: asyncio.Event) -> bool:
    """Return True after the given time, or False as soon as the event is set."""
    with contextlib.suppress(TimeoutError):
        async with asyncio.timeout(seconds):
            await event.wait()
    return not event.is_set()


async def interruptible(work: Awaitable[T], event: asyncio.Event, linger: float = 0) -> T:
    """Await work. If it still runs linger seconds after the event, cancel it and raise Interrupted."""

    async def interrupt(timeout: asyncio.Timeout) -> None:
        await event.wait()
        timeout.reschedule(asyncio.get_running_loop().time() + linger)

    try:
        async with asyncio.timeout(None) as timeout:
            watcher = asyncio.create_task(interrupt(timeout))
            try:
                return await work
            finally:
                watcher.cancel()
    except TimeoutError:
        if timeout.expired():
            raise Interrupted("the consumer is stopping") from None
        raise
