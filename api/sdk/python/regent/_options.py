"""The options of a consume call."""

import asyncio
import inspect
import threading
from dataclasses import dataclass

from ._types import ErrorHook, Handler


@dataclass(frozen=True, kw_only=True)
class Options:
    """The arguments of one consume call; see AsyncRegent.consume."""

    queue: str
    handle: Handler
    group: str | None
    batch: int
    wait: float
    lease: float
    start: str
    stop: threading.Event | asyncio.Event | None
    concurrency: int
    backoff: float
    grace: float
    on_error: ErrorHook | None
    tries: int | None

    def __post_init__(self) -> None:
        handle = self.handle
        if not callable(handle) or inspect.isgeneratorfunction(handle) or inspect.isasyncgenfunction(handle):
            raise TypeError("handle must be a plain or async function")
        for name, least in (("concurrency", 1), ("backoff", 0), ("grace", 0)):
            if not getattr(self, name) >= least:
                raise ValueError(f"{name} must be at least {least}")
