"""The limit on the jobs that all tasks of a worker run at once.

Each task's loop has a Share. It says how many slots it could use, and starts only as many leases as it holds slots. A
slot that becomes free goes to the share that holds the fewest, and among equals to the one that has waited longest, so
slow jobs cannot crowd out quick ones. The Go and TypeScript clients have the same rules.

A pop that waits for long must hold no slot, or idle tasks would hold them all. A loop therefore asks for slots only
while its pops come back full, and then waits only briefly. Otherwise it pops without a slot, for very few leases, and
releases those that get no slot within the hold time.
"""

import asyncio
import contextvars
import logging
import threading
import time
from collections import deque
from collections.abc import Callable

from .._django_support import _django_slots
from .._django_support._django_limit import ConnectionLimit

STALL_TIME = 60.0
"""For how many seconds all slots must be held before the reserve is used.

Their handlers may be waiting for jobs of the same worker in a way that it cannot see, such as by polling a table.
"""

RESERVE = 3

_POLL_INTERVAL = 0.01  # of a handler that waits for its slot, which works in any thread and event loop

_log = logging.getLogger("regent")


class Slots:
    """Loops and handlers of any thread use it."""

    def __init__(self, limit: int):
        self.limit = limit
        self.free = limit  # negative while the reserve is in use, or a handler has had to go on without a slot
        self.connections = ConnectionLimit(limit)
        self._lock = threading.Lock()
        self._shares: list[Share] = []
        self._wanting: dict[Share, None] = {}  # those that hold fewer slots than they want, longest wait first
        self._returning: deque[Loan] = deque()
        self._moved = time.monotonic()  # when a slot that is not of the reserve last changed hands
        self._stalled = False

    def check_stall(self) -> None:
        """Open the reserve if no slot has been free for STALL_TIME. Call it at short intervals."""
        with self._lock:
            moved = self._moved
            if self._stalled or self.free > 0 or time.monotonic() - moved < STALL_TIME:
                return
            holders = ", ".join(f"{share.task!r} ({share.used})" for share in self._shares if share.used > 0)
        text = "regent: all %d slots of max_running have been held for %g s by %s; the other tasks share %d more"
        _log.warning(text, self.limit, STALL_TIME, holders, RESERVE)
        _django_slots.grow_pools(self.limit + RESERVE)
        with self._lock:
            self._stalled = moved == self._moved
            self._hand_out()

    def _hand_out(self, caller: "Share | None" = None) -> None:
        """Give away the free slots, and wake their receivers except the caller. This needs the lock, as do the next."""
        while self.free > 0 and (self._returning or self._wanting):
            self._moved = time.monotonic()
            if self._returning:
                self._repay(self._returning[0])
            else:
                self._grant(min(self._wanting, key=lambda share: share.used), caller)
        if self._stalled:
            for loan in list(self._returning):
                if self._take_reserve(loan.share):
                    self._repay(loan)
            for share in list(self._wanting):
                if share.used <= 0 and self._take_reserve(share):
                    self._grant(share, caller)

    def _take_reserve(self, share: "Share") -> bool:
        if share.has_reserve or self.free <= -RESERVE:
            return False
        share.has_reserve = True
        return True

    def _grant(self, share: "Share", caller: "Share | None") -> None:
        self.free -= 1
        share.held += 1
        del self._wanting[share]
        self._note_want(share)
        if share is not caller:
            share.wake()

    def _repay(self, loan: "Loan") -> None:
        if loan in self._returning:
            self._returning.remove(loan)
        self.free -= loan.count
        loan.share.lent -= loan.count
        loan.count, loan.share.is_blocked = 0, False
        self._note_want(loan.share)

    def _take_back(self, share: "Share", count: int) -> None:
        self.free += count
        if count > share.has_reserve or self.free > 0:
            self._moved, self._stalled = time.monotonic(), False
        share.has_reserve = False

    def _note_want(self, share: "Share") -> None:
        if share.held < share.wanted and not share.is_blocked:
            self._wanting.setdefault(share)
        else:
            self._wanting.pop(share, None)


class Share:
    """The slots of one task."""

    # The lock of the slots guards these. Other threads can raise held, but only the task's loop lowers it.
    held = 0
    wanted = 0
    lent = 0  # of those that it holds, by handlers that wait for another job
    has_reserve = False
    is_blocked = False  # a handler that waits blocks the task's event loop, which therefore can use no slot

    # Only the task's loop uses these.
    expected = 0  # the number of leases that the next pop should be able to start
    polling = False  # a pop without a slot is in flight, and the next must wait for it

    def __init__(self, slots: Slots, task: str):
        self.slots, self.task = slots, task
        self.loop: asyncio.AbstractEventLoop | None = None
        self.wake: Callable[[], None] = lambda: None  # makes the loop use a new slot; any thread can call it
        slots._shares.append(self)

    @property
    def used(self) -> int:
        """The number of slots that other tasks cannot have."""
        return self.held - self.lent

    def want(self, count: int) -> None:
        """Set the number of slots that the task could use, including those of its running leases."""
        if count == self.wanted:
            return
        slots = self.slots
        with slots._lock:
            self.wanted = count
            if self.held > count:
                slots._take_back(self, self.held - count)
                self.held = count
            slots._note_want(self)
            slots._hand_out(self)

    def release(self) -> None:
        """Give back the slot of a lease that has run. The task then competes for it with the others."""
        slots = self.slots
        with slots._lock:
            self.held -= 1
            slots._take_back(self, 1)
            slots._note_want(self)
            slots._hand_out(self)


class Loan:
    """Lets other jobs use the slot of a call while it waits for a job. It may wait for several at once."""

    count = 0  # of the slots that are lent
    _waits = 0
    _closed = False  # the call has ended, but a task or thread that it has started may still wait

    def __init__(self, share: Share):
        self.share = share

    def begin_wait(self, blocked: asyncio.AbstractEventLoop | None = None) -> None:
        """Lend the slot, or all those of the task if the wait blocks its event loop."""
        share, slots = self.share, self.share.slots
        with slots._lock:
            self._waits += 1
            if self in slots._returning:
                slots._returning.remove(self)
            elif not (self.count or self._closed):
                share.is_blocked = blocked is share.loop
                self.count = max(share.used, 1) if share.is_blocked else 1
                share.lent += self.count
                slots._take_back(share, self.count)
                slots._note_want(share)
                slots._hand_out()

    def end_wait(self, give_up: Callable[[], bool]) -> None:
        """Wait for a slot, before all jobs that have not started. If give_up returns true, go on without one."""
        try:
            self._ask()
            while self._is_returning() and not give_up():
                time.sleep(_POLL_INTERVAL)
        finally:
            self._overdraw()

    async def end_wait_async(self, give_up: Callable[[], bool]) -> None:
        try:
            self._ask()
            while self._is_returning() and not give_up():
                await asyncio.sleep(_POLL_INTERVAL)
        finally:
            self._overdraw()

    def close(self) -> None:
        """Record that the call has ended. Its lease then gives back the slot."""
        with self.share.slots._lock:
            self._closed = True
            if self.count:
                self.share.slots._repay(self)

    def _ask(self) -> None:
        slots = self.share.slots
        with slots._lock:
            self._waits -= 1
            if self._is_returning():
                slots._returning.append(self)
                slots._hand_out()

    def _is_returning(self) -> bool:
        return self.count > 0 and not self._waits

    def _overdraw(self) -> None:
        with self.share.slots._lock:
            if self._is_returning():
                self.share.slots._repay(self)


current_loan: contextvars.ContextVar[Loan | None] = contextvars.ContextVar("regent.loan", default=None)
"""That of the current call, if its worker has a limit."""
