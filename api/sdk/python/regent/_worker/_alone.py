"""Lets a message that may have crashed a consumer run while no other handler does, so that it can be blamed."""

import contextlib
import os
import time

from .._core._waiting import Interrupter
from ._lease import Lease

_POLL_INTERVAL = 0.01


class Gate:
    """Is closed from the moment that such a message arrives until its ack is answered.

    No other call starts in that time, and no worker pops. Workers of any thread and event loop share the gate, so its
    rare waits poll. It needs no lock: a call and a suspect each add themselves before they look for the other.
    """

    def __init__(self) -> None:
        self.suspects: list[Lease] = []  # the first has the turn, and the others wait for it
        self._running: set[Lease] = set()  # with a call that is not abandoned
        # A handler can run for hours, or wait for another one, so the wait for the running calls has a limit. No
        # further wait begins until the calls that outlasted it have ended, and the next is twice as long.
        self._outlasting: set[Lease] = set()
        self._factor = 1

    def enter(self, lease: Lease) -> bool:
        """Report whether a call may start. One that has the turn always may."""
        self._running.add(lease)
        if self.suspects and not lease.has_turn:
            self.leave(lease)
            return False
        return True

    def leave(self, lease: Lease) -> None:
        """Record that a call has ended or has been abandoned. It can be repeated."""
        self._running.discard(lease)
        self._outlasting.discard(lease)

    async def take_turn(self, lease: Lease, stopping: Interrupter, limit: float) -> bool:
        """Close the gate and wait until no call is running. If that succeeds, call end_turn afterward."""
        self.suspects.append(lease)
        try:
            while self.suspects[0] is not lease:
                if not await stopping.sleep(_POLL_INTERVAL):
                    return False
            lease.has_turn = await self._await_idle(stopping, limit)
            return lease.has_turn
        finally:
            if not lease.has_turn:
                self.end_turn(lease)

    def end_turn(self, lease: Lease) -> None:
        lease.has_turn = False
        with contextlib.suppress(ValueError):
            self.suspects.remove(lease)

    async def _await_idle(self, stopping: Interrupter, limit: float) -> bool:
        if self._outlasting & self._running:
            return False
        end = time.monotonic() + limit * self._factor
        while self._running:
            if time.monotonic() >= end:
                self._outlasting, self._factor = self._running.copy(), 2 * self._factor
                return False
            if not await stopping.sleep(_POLL_INTERVAL):
                return False
        self._factor = 1
        return True


_gates: dict[int, Gate] = {}


def process_gate() -> Gate:
    """Return the gate of this process. A forked child gets its own, also if the fork ran none of Python's hooks."""
    return _gates.setdefault(os.getpid(), Gate())
