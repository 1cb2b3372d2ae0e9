"""The options of a consume call."""

import asyncio
import functools
import inspect
import re
import threading
from dataclasses import dataclass

from ._types import ErrorHook, Handler

_ALL = " *(|all|earliest) *"
_NEW = " *(new|latest|new[-_]?only) *"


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
        if not re.fullmatch(f"{_ALL}|{_NEW}", self.start or "", re.IGNORECASE):
            raise ValueError(f"start must be all, earliest, new or latest, not {self.start!r}")

    @functools.cached_property
    def subscription_mode(self) -> str:
        """The server's word for start. The server would take an unknown one as "all"."""
        return "new" if re.fullmatch(_NEW, self.start or "", re.IGNORECASE) else "all"
