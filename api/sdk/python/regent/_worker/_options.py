"""The options of a consume call."""

import asyncio
import functools
import inspect
import math
import os
import re
import socket
import threading
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, TypedDict

from .._core._middleware import HandlerMiddleware
from .._core._numbers import check_numbers
from .._core._types import ErrorHook
from .._operations._queues import QUEUE_MODE
from ._task_retries import Retries

_ALL = " *(|all|earliest) *"
_NEW = " *(new|latest|new[-_]?only) *"
_MAX_WAIT = 86_400  # the server's limit
_MAX_NAME_LENGTH = 255


def default_name() -> str:
    """Return the name of this process in the list of workers, and as the holder of leases."""
    return os.environ.get("REGENT_WORKER_NAME") or _name_of(os.getpid())


@functools.cache  # Django's results need it for each job, and gethostname makes a thread give up the interpreter lock
def _name_of(pid: int) -> str:
    return f"{socket.gethostname()}:{pid}"


class WorkOptions(TypedDict, total=False):
    """The options that a worker can set for a task; see AsyncRegent.consume."""

    batch: int | None
    wait: float
    lease: float
    concurrency: int
    grace: float
    on_error: ErrorHook | None
    timeout: float | None
    name: str | None
    release_abandoned: bool
    max_abandoned: int | None


class _CommonOptions(WorkOptions, total=False):
    backoff: float | None
    value_type: Any


class LoopOptions(_CommonOptions, total=False):
    """The options of a stream's loop; see AsyncRegent.consume."""

    stop: threading.Event | asyncio.Event | None


class HandleOptions(_CommonOptions, total=False):
    """The options of a worker's handler; see AsyncRegent.consume."""

    group: str | None
    start: str
    conflation: bool


class ConsumeOptions(LoopOptions, HandleOptions):
    """The options of consume_batch; see AsyncRegent.consume."""


@dataclass(kw_only=True)
class Options:
    """The arguments of one consume call; see AsyncRegent.consume."""

    queue: str
    handle: Callable[[Any], object]
    tries: int | None
    middleware: Sequence[HandlerMiddleware]
    group: str | None = None
    batch: int | None = None
    wait: float = 20
    lease: float = 60
    start: str = "all"
    stop: threading.Event | asyncio.Event | None = None
    concurrency: int = 1
    backoff: float | None = None
    grace: float = 20
    on_error: ErrorHook | None = None
    timeout: float | None = None
    value_type: Any = None
    name: str | None = None
    release_abandoned: bool = False
    max_abandoned: int | None = None
    conflation: bool = False
    # Only a task has these. read returns the value of a message from its payload and headers.
    rollout: int | None = None
    retries: Retries | None = None
    read: Callable[[Any, Mapping[str, str]], Any] | None = None
    refuses_journals: bool = False

    def __post_init__(self) -> None:
        handle = self.handle
        if not callable(handle) or inspect.isgeneratorfunction(handle) or inspect.isasyncgenfunction(handle):
            raise TypeError("handle must be a plain or async function")
        self._check_numbers()
        self.name = self.name or default_name()
        if not isinstance(self.name, str) or len(self.name) > _MAX_NAME_LENGTH:
            raise ValueError(f"name must be a string of at most {_MAX_NAME_LENGTH} characters, not {self.name!r}")
        if self.release_abandoned not in (True, False):
            raise TypeError(f"release_abandoned must be True or False, not {self.release_abandoned!r}")
        if not re.fullmatch(f"{_ALL}|{_NEW}", self.start or "", re.IGNORECASE):
            raise ValueError(f"start must be all, earliest, new or latest, not {self.start!r}")
        self._check_conflation()

    def _check_conflation(self) -> None:
        if self.conflation not in (True, False):
            raise TypeError(f"conflation must be True or False, not {self.conflation!r}")
        if self.conflation and (self.group or QUEUE_MODE) == QUEUE_MODE:
            raise ValueError("conflation needs a group")
        if self.conflation and self.release_abandoned:
            raise ValueError(
                "conflation cannot be combined with release_abandoned, which lets calls for one partition overlap"
            )

    def _check_numbers(self) -> None:
        if self.batch is not None:
            self.batch = max(whole("batch", self.batch), 1)
        self.lease = max(int(_number("lease", self.lease, -math.inf)), 1)
        self.wait = min(_number("wait", self.wait, unlimited=True), _MAX_WAIT)
        self.concurrency = whole("concurrency", self.concurrency, 1)
        if self.backoff is not None:
            self.backoff = _number("backoff", self.backoff, unlimited=True)
        self.grace = _number("grace", self.grace, unlimited=True)
        self.timeout = _number("timeout", self.timeout, unlimited=True) if self.timeout else None
        if self.max_abandoned is not None:
            self.max_abandoned = whole("max_abandoned", self.max_abandoned, 1)

    @functools.cached_property
    def subscription_mode(self) -> str:
        """The server's word for start. The server would take an unknown one as "all"."""
        return "new" if re.fullmatch(_NEW, self.start or "", re.IGNORECASE) else "all"


def _number(name: str, value: Any, least: float = 0, *, unlimited: bool = False) -> float:
    check_numbers(unlimited=unlimited, **{name: value})
    if value is None:
        raise TypeError(f"{name} must be a number, not None")
    if value < least:
        raise ValueError(f"{name} must be at least {least}")
    return float(value)


def whole(name: str, value: Any, least: float = -math.inf) -> int:
    if not _number(name, value, least).is_integer():
        raise ValueError(f"{name} must be a whole number, not {value}")
    return int(value)
