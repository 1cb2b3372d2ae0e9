"""Finds the message that crashes a process.

A suspect is a message that the server has marked "alone". One suspect at a time has the turn, until its ack is
answered. A crash is blamed on it only while nothing else runs.

The gate therefore closes when a suspect arrives: no ordinary call starts, and no worker pops. But a handler can run for
hours, so all suspects together keep it closed for only one lease time, and wait for the running calls for only the
first half. The time is granted again when the process has had no suspect for as long.

A suspect that runs alone holds the gate, which then stays closed until the server knows that it must not blame the
suspect. If a crash interrupts such a shared run, the server makes the next one exclusive: the suspect holds the gate
from before the running calls have ended until its own end.
"""

import math
import os
import threading
import time
from collections.abc import Callable

from .._core._waiting import Interrupter
from ._lease import Lease

_POLL_INTERVAL = 0.01


class Gate:
    """Workers of any thread and event loop share the gate, so its rare waits poll.

    A call needs no lock: it and a suspect each add themselves before they look for the other.
    """

    def __init__(self) -> None:
        self.suspects: list[Lease] = []  # the first has the turn, and the others wait for it
        self._holder: Lease | None = None
        self._running: set[Lease] = set()  # with a call that is not abandoned
        self._lock = threading.Lock()  # for changes of the suspects
        self._closed_at = 0.0  # moved forward by the intervals without a suspect
        self._limit = 0.0  # how long it stays closed from then
        self._left_at = -math.inf  # when a suspect last left

    def blocks(self) -> bool:
        """Report whether ordinary calls must wait."""
        return bool(self.suspects) and (self._holder is not None or not self.is_time_up())

    def is_time_up(self) -> bool:
        return time.monotonic() >= self._closed_at + self._limit

    def enter(self, lease: Lease) -> bool:
        """Report whether a call may start. One that has the turn always may."""
        self._running.add(lease)
        if self.blocks() and not lease.has_turn:
            self.leave(lease)
            return False
        return True

    def leave(self, lease: Lease) -> None:
        """Record that a call has ended or has been abandoned. It can be repeated."""
        self._running.discard(lease)

    async def take_turn(self, lease: Lease, stopping: Interrupter, lease_time: float) -> bool:
        """Wait until a suspect may start. Unless another one outlasts the closed gate, call end_turn afterward."""
        with self._lock:
            if not self.suspects:
                used = self._left_at - self._closed_at if time.monotonic() - self._left_at < lease_time else 0
                self._closed_at, self._limit = time.monotonic() - used, lease_time
            self.suspects.append(lease)
        try:
            await self._until(lambda: self.suspects[0] is lease, self._limit, stopping)
            await self._until(lambda: not self._running, self._limit / 2, stopping)
            lease.has_turn = not stopping.is_set() and self.suspects[0] is lease
            return lease.has_turn
        finally:
            if not lease.has_turn:
                self.end_turn(lease)

    async def hold(self, lease: Lease, stopping: Interrupter) -> bool:
        """Keep the gate closed for the suspect that has the turn, and report whether no call is running.

        It waits for that if the run is exclusive, and otherwise declines if one is or the time is up.
        """
        self._holder = lease
        if lease.exclusive:
            await self._until(lambda: not (self._running and lease.has_turn), math.inf, stopping)
        if self._running or not lease.has_turn or (self.is_time_up() and not lease.exclusive):
            self.share(lease)
        return self._holder is lease

    def share(self, lease: Lease) -> None:
        """End a hold."""
        lease.may_share = False
        if self._holder is lease:
            self._holder = None

    def end_turn(self, lease: Lease) -> None:
        lease.has_turn = False
        self.share(lease)
        with self._lock:
            if lease in self.suspects:
                self.suspects.remove(lease)
                self._left_at = time.monotonic()

    async def _until(self, holds: Callable[[], bool], closed_for: float, stopping: Interrupter) -> None:
        """Wait until a condition holds, the worker stops, or the gate has been closed for the given time."""
        while not (stopping.is_set() or holds()) and time.monotonic() < self._closed_at + closed_for:
            await stopping.sleep(_POLL_INTERVAL)


_gates: dict[int, Gate] = {}


def process_gate() -> Gate:
    """Return the gate of this process. A forked child gets its own, also if the fork ran none of Python's hooks."""
    return _gates.setdefault(os.getpid(), Gate())
