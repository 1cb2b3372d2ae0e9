"""Waits that end early when an event is set."""

import asyncio
import contextlib
from collections.abc import Awaitable
from typing import TypeVar

T = TypeVar("T")


class Interrupted(Exception):
    """An operation was given up because the consumer is stopping."""


class Interrupter(asyncio.Event):
    """An event that ends the waits that were started through it."""

    def __init__(self) -> None:
        super().__init__()
        self._lingers: dict[asyncio.Timeout, float] = {}

    def set(self) -> None:
        if not self.is_set():
            for timeout, linger in self._lingers.items():
                timeout.reschedule(asyncio.get_running_loop().time() + linger)
        super().set()

    async def sleep(self, seconds: float) -> bool:
        """Return True after the given time, or False as soon as the event is set."""
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                await self.wait()
        return not self.is_set()

    async def limit(self, work: Awaitable[T], linger: float = 0) -> T:
        """Await work. If it still runs linger seconds after the event, cancel it and raise Interrupted."""
        try:
            async with asyncio.timeout(linger if self.is_set() else None) as timeout:
                self._lingers[timeout] = linger
                try:
                    return await work
                finally:
                    del self._lingers[timeout]
        except TimeoutError:
            if timeout.expired():
                raise Interrupted("the consumer is stopping") from None
            raise
