"""The options of a consume call."""

import asyncio
import functools
import inspect
import re
import threading
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any, TypedDict

from ._middleware import HandlerMiddleware
from ._types import ErrorHook

_ALL = " *(|all|earliest) *"
_NEW = " *(new|latest|new[-_]?only) *"


class LoopOptions(TypedDict, total=False):
    """The options of a stream's loop; see AsyncRegent.consume."""

    batch: int
    wait: float
    lease: float
    stop: threading.Event | asyncio.Event | None
    concurrency: int
    backoff: float
    grace: float
    on_error: ErrorHook | None
    timeout: float | None
    value_type: Any


class ConsumeOptions(LoopOptions, total=False):
    """The options of consume_batch; see AsyncRegent.consume."""

    group: str | None
    start: str


@dataclass(frozen=True, kw_only=True)
class Options:
    """The arguments of one consume call; see AsyncRegent.consume."""

    queue: str
    handle: Callable[[Any], object]
    tries: int | None
    middleware: Sequence[HandlerMiddleware]
    group: str | None = None
    batch: int = 100
    wait: float = 20
    lease: float = 60
    start: str = "all"
    stop: threading.Event | asyncio.Event | None = None
    concurrency: int = 1
    backoff: float = 1
    grace: float = 20
    on_error: ErrorHook | None = None
    timeout: float | None = None
    value_type: Any = None

    def __post_init__(self) -> None:
        handle = self.handle
        if not callable(handle) or inspect.isgeneratorfunction(handle) or inspect.isasyncgenfunction(handle):
            raise TypeError("handle must be a plain or async function")
        for name, least in (("concurrency", 1), ("backoff", 0), ("grace", 0)):
            if not getattr(self, name) >= least:
                raise ValueError(f"{name} must be at least {least}")
        if not (self.timeout or 0) >= 0:
            raise ValueError("timeout must be at least 0")
        if not re.fullmatch(f"{_ALL}|{_NEW}", self.start or "", re.IGNORECASE):
            raise ValueError(f"start must be all, earliest, new or latest, not {self.start!r}")

    @functools.cached_property
    def subscription_mode(self) -> str:
        """The server's word for start. The server would take an unknown one as "all"."""
        return "new" if re.fullmatch(_NEW, self.start or "", re.IGNORECASE) else "all"
