"""Gathers the messages of concurrent callers into batches, for a Batcher, shared pushes and calls to journals."""

import asyncio
import contextlib
import contextvars
import math
import threading
from collections.abc import Awaitable, Callable, Hashable, Iterator
from dataclasses import dataclass, field
from typing import Any

from .._embedding._child import this_process

SHARED_BYTES = 512 << 10
"""The size at which a shared request is sent. It stays below the 1 MiB that many proxies allow."""

MAX_SHARED_SIZE = 64 << 10
"""A larger message gains nothing from sharing a request."""

Outcome = dict[str, Any] | Exception | None
"""The result of one message, its error, or None if its caller must send it alone."""


@dataclass(frozen=True)
class Limits:
    """A batch is sent when it is full, after linger seconds, or when fewer than at_once requests are in flight."""

    at_once: int
    size: float
    bytes: int
    linger: float


@dataclass(eq=False)
class _Entry:
    message: bytes
    outcome: Outcome = None
    is_wanted: bool = True  # its caller is still waiting


@dataclass(eq=False)
class _Batch:
    """The thread or task that sends it waits for due, and its other callers for done."""

    due: Any
    done: Any
    entries: list[_Entry] = field(default_factory=list)
    bytes: int = 0
    thread: int = field(default_factory=lambda: threading.get_ident())  # of its first caller
    task: asyncio.Task[None] | None = None


@dataclass
class _Traffic:
    """What is on its way to one destination."""

    in_flight: int = 0
    next: _Batch | None = None


class Collector:
    """Belongs to one process. A destination must be used either by threads or by one event loop."""

    def __init__(self, limits: Limits):
        self._limits = limits
        self._lock = threading.RLock()  # a signal handler can push at any point, and may then remove a destination
        self._active: dict[Hashable, _Traffic] = {}
        self._unfinished: set[_Batch] = set()

    def reserve(self, to: Hashable) -> bool:
        """Report whether a request can start at once. The caller must then make it, and call finish."""
        with self._lock:
            traffic = self._active.get(to) or self._active.setdefault(to, _Traffic())
            if has_room := traffic.in_flight < self._limits.at_once:
                traffic.in_flight += 1
            return has_room

    def finish(self, to: Hashable) -> None:
        """Record the end of a request."""
        with self._lock:
            traffic = self._active.get(to) or self._active.setdefault(to, _Traffic(1))  # see the lock
            traffic.in_flight -= 1
            if traffic.next and traffic.in_flight < self._limits.at_once:
                self._start(traffic)
            elif not (traffic.next or traffic.in_flight):
                del self._active[to]

    def push(
        self, to: Hashable, message: bytes, send: Callable[[list[bytes]], list[Outcome]], expected: float = math.inf
    ) -> Outcome:
        """Add a message to the next batch, and wait for its outcome. The first caller of a batch sends it.

        A batch that has the expected number of messages waits for no more.
        """
        batch, entry = self._add(to, message, threading.Event, expected)
        if entry is batch.entries[0]:
            try:
                batch.due.wait(min(self._limits.linger, threading.TIMEOUT_MAX))
                entries = self._take(to, batch)
                _assign(entries, send([each.message for each in entries]))
            finally:
                self._end(to, batch)
        elif batch.thread == threading.get_ident() and not batch.done.is_set():
            entry.is_wanted = False  # a signal handler has interrupted the first caller, and cannot wait for it
        else:
            with _while_wanted(entry):
                batch.done.wait()
        return entry.outcome

    async def push_async(
        self,
        to: Hashable,
        message: bytes,
        send: Callable[[list[bytes]], Awaitable[list[Outcome]]],
        expected: float = math.inf,
        context: contextvars.Context | None = None,
    ) -> Outcome:
        """Do the same as push. Another task sends the batch, so that no caller's cancellation affects the others.

        That task has a copy of context, or an empty one.
        """
        batch, entry = self._add(to, message, asyncio.Event, expected)

        async def run() -> None:
            with contextlib.suppress(TimeoutError):
                async with asyncio.timeout(self._limits.linger):
                    await batch.due.wait()
            await asyncio.sleep(0)  # the callers that have just been canceled withdraw their messages
            if entries := self._take(to, batch):
                _assign(entries, await send([each.message for each in entries]))

        if not batch.task:
            batch.task = asyncio.create_task(run(), context=(context or contextvars.Context()).copy())
            batch.task.add_done_callback(lambda _: self._end(to, batch))
        try:
            with _while_wanted(entry):
                await batch.done.wait()
        except asyncio.CancelledError:
            if not any(each.is_wanted for each in batch.entries):
                self._take(to, batch)
                batch.task.cancel()
            raise
        return entry.outcome

    def close(self) -> None:
        """Send the remaining messages of threads, and wait for them."""
        with self._lock:
            for traffic in self._active.values():
                if traffic.next:
                    self._start(traffic)
            batches = [batch for batch in self._unfinished if batch.thread != threading.get_ident()]
        for batch in batches:
            batch.done.wait()

    def _add(self, to: Hashable, message: bytes, event: Callable[[], object], expected: float) -> tuple[_Batch, _Entry]:
        limits, entry = self._limits, _Entry(message)
        with self._lock:
            traffic = self._active.setdefault(to, _Traffic())
            batch = traffic.next = traffic.next or _Batch(event(), event())
            self._unfinished.add(batch)
            batch.entries.append(entry)
            batch.bytes += len(message)
            is_full = len(batch.entries) >= min(limits.size, expected) or batch.bytes >= limits.bytes
            if is_full or traffic.in_flight < limits.at_once:
                self._start(traffic)
        return batch, entry

    def _start(self, traffic: _Traffic) -> None:
        """Count the next batch as in flight, and wake its sender. The lock must be held."""
        if batch := traffic.next:
            traffic.in_flight, traffic.next = traffic.in_flight + 1, None
            batch.due.set()

    def _take(self, to: Hashable, batch: _Batch) -> list[_Entry]:
        """Start a batch unless that has happened, and return the entries to send."""
        with self._lock:
            if (traffic := self._active.get(to)) and traffic.next is batch:
                self._start(traffic)
        return [entry for entry in batch.entries if entry.is_wanted]

    def _end(self, to: Hashable, batch: _Batch) -> None:
        """Wake the callers of a batch, also if its sender was interrupted before it had their outcomes."""
        with self._lock:
            self._take(to, batch)
            self._unfinished.discard(batch)
            self.finish(to)
        batch.done.set()


class PerProcess:
    """A collector for each process, because a fork copies neither threads nor free locks."""

    def __init__(self, limits: Limits):
        self._limits = limits
        self._collectors: dict[tuple[int, int], Collector] = {}

    def get(self) -> Collector:
        process = this_process()
        return self._collectors.get(process) or self._collectors.setdefault(process, Collector(self._limits))


@contextlib.contextmanager
def _while_wanted(entry: _Entry) -> Iterator[None]:
    try:
        yield
    finally:
        entry.is_wanted = False


def _assign(entries: list[_Entry], outcomes: list[Outcome]) -> None:
    for entry, outcome in zip(entries, outcomes, strict=True):
        entry.outcome = outcome
