"""Waits that end early when an event is set."""

import asyncio
import contextlib
from collections.abc import Awaitable

_TICK = 0.025  # a timer that is later than this shows that the event loop was blocked
# If it stays blocked, a wait ends after this many further seconds, but gets at least this many turns.
_MOST_BLOCKED, _LEAST_TICKS = 5, 10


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
                self._expire(timeout, linger)
        super().set()

    def _expire(self, timeout: asyncio.Timeout, linger: float) -> None:
        """End a wait after linger seconds, but not before the event loop could read a response that has arrived."""
        loop = asyncio.get_running_loop()
        end = loop.time() + linger

        def tick(due: float, punctual: int, ticks: int) -> None:
            if timeout not in self._lingers:
                return
            now = loop.time()
            punctual = punctual + 1 if now - due < _TICK else 0
            if not linger or (now >= end and punctual >= 2) or (now >= end + _MOST_BLOCKED and ticks >= _LEAST_TICKS):
                timeout.reschedule(now)
            else:
                loop.call_later(_TICK, tick, now + _TICK, punctual, ticks + 1)

        tick(loop.time(), 0, 0)

    async def sleep(self, seconds: float) -> bool:
        """Return True after the given time, or False as soon as the event is set."""
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                await self.wait()
        return not self.is_set()

    async def limit[T](self, work: Awaitable[T], linger: float = 0) -> T:
        """Await work. If it still runs linger seconds after the event, cancel it and raise Interrupted."""
        try:
            async with asyncio.timeout(None) as timeout:
                self._lingers[timeout] = linger
                if self.is_set():
                    self._expire(timeout, linger)
                try:
                    return await work
                finally:
                    del self._lingers[timeout]
        except TimeoutError:
            if timeout.expired():
                raise Interrupted("the consumer is stopping") from None
            raise
