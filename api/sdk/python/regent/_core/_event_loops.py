"""Finds the running event loop, and keeps values that work only in one."""

import asyncio
from collections.abc import Callable


class PerLoop[T]:
    """A value for each event loop. A connection works only in its own, but a client created at import sees many."""

    def __init__(self, create: Callable[[], T]):
        self._create = create
        self._values: dict[asyncio.AbstractEventLoop | None, T] = {}

    def get(self) -> T:
        if (loop := running_loop()) not in self._values:
            for other in list(self._values):
                if other and other.is_closed():
                    self._values.pop(other, None)
            self._values[loop] = self._create()
        return self._values[loop]


def running_loop() -> asyncio.AbstractEventLoop | None:
    try:
        return asyncio.get_running_loop()
    except RuntimeError:  # the generated functions also work with Trio
        return None
