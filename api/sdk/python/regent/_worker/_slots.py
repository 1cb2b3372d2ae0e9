"""The limit on the jobs that all tasks of a worker run at once.

Each task's loop has a Share. It says how many slots it could use, and starts only as many leases as it holds slots. A
slot that becomes free goes to the share whose next job has the highest priority. Among equals it goes to the one that
holds the fewest, and then to the one that has waited longest, so slow jobs cannot crowd out quick ones.

A share that has waited for STALL_TIME is overdue, and comes first. With many busy tasks some are always overdue, so
they pass a higher priority for only every second slot.

At the start, a task whose own priority is above another's is unread. Its first pop does not wait, and lower
priorities get no slot until that has returned. This ends after a few seconds, in case that pop keeps failing.

Jobs that are enqueued together reach an idle worker in any order. When a share asks for slots after a quiet period,
the highest priority among the tasks therefore gets a head start, during which the others leave it the last few slots.

A pop that waits for long must hold no slot, or idle tasks would hold them all. A loop therefore asks for slots only
while its pops come back full, and then waits only briefly. Otherwise it pops without a slot, for very few leases, and
releases those that get no slot within the hold time. A share for which lower priorities wait asks for slots after any
job instead, and its pops then do not wait at all.

The Go and TypeScript clients have the same rules, but no default limit. Nobody has asked for that one, so it is not
strict: it has a reserve, and abandoned handlers do not count.
"""

import asyncio
import contextvars
import logging
import threading
import time
from collections import deque
from collections.abc import Callable, Iterable

from .._django_support import _django_slots
from .._django_support._django_limit import ConnectionLimit

STALL_TIME = 60.0
"""For how many seconds a task waits before it is overdue, and all slots are held before the worker logs a warning."""

RESERVE = 3
"""The further slots of the default limit after that warning.

The handlers may be waiting for jobs of the same worker in a way that it cannot see, such as by polling a table.
"""

_UNREAD_TIME = 5.0  # for how many seconds lower priorities wait at most for the first pop of a task

# For how many seconds lower priorities leave how many slots free, after no slot has moved for how many seconds.
_HEAD_START, _HEAD_START_SLOTS, _QUIET_TIME = 0.1, 10, 0.5

_RANKS = {"high": 1, "low": -1}  # any other priority is normal

_POLL_INTERVAL = 0.01  # of a handler that waits for its slot, which works in any thread and event loop

_log = logging.getLogger("regent")


class Slots:
    """Loops and handlers of any thread use it."""

    def __init__(self, limit: int, is_strict: bool):
        self.limit, self.is_strict = limit, is_strict
        self.free = limit  # negative while the reserve is in use, or a handler has had to go on without a slot
        self.connections = ConnectionLimit(limit)
        self._lock = threading.Lock()
        self._shares: list[Share] = []
        self._wanting: dict[Share, float] = {}  # those that want more slots, and since when, longest wait first
        self._returning: deque[Loan] = deque()
        self._moved = time.monotonic()  # when a slot that is not of the reserve last changed hands
        self._unread: dict[str, int] = {}  # the ranks of the unread tasks
        self._top_rank: int | None = None  # the highest among the tasks, if they differ
        self._head_start_end: float | None = None
        self._stalled = False
        self._served_overdue = False  # with the latest slot

    def expect(self, priorities: dict[str, str]) -> None:
        """Take the priorities of all tasks, before any has started."""
        ranks = {task: _RANKS.get(priority, 0) for task, priority in priorities.items()}
        lowest = min(ranks.values())
        self._unread = {task: rank for task, rank in ranks.items() if rank > lowest}
        self._top_rank = max(self._unread.values(), default=None)

    def waits_for(self) -> str | None:
        """Return why no slot is free, in the words of a report."""
        if self.free > 0:
            return None
        return "abandoned" if any(share.hung for share in self._shares) else "maxRunning"

    def contestants(self) -> list[tuple[Share, str]]:
        """If tasks compete for slots, return those whose jobs can differ in priority, each with its present one."""
        with self._lock:
            shares = [share for share in self._shares if not share.keyed] if self._is_contested() else []
            return [(share, ("low", "normal", "high")[share.rank + 1]) for share in shares]

    def is_hopeless(self) -> bool:
        """Report whether jobs wait and abandoned handlers keep all slots. Only the end of the process frees those."""
        is_needed = self._stalled and bool(self._wanting or self._returning)
        return is_needed and sum(share.hung for share in self._shares) >= self.limit

    def check_stall(self) -> None:
        """Warn, and open any reserve, if no slot has been free for STALL_TIME.

        Call it at short intervals, because it also ends the waits for a higher priority.
        """
        with self._lock:
            if self._unread and any(time.monotonic() - since >= _UNREAD_TIME for since in self._wanting.values()):
                self._unread.clear()
                self._hand_out()
            if self._head_start_end and time.monotonic() >= self._head_start_end:
                self._head_start_end = None
                self._hand_out()
            moved = self._moved
            if self._stalled or self.free > 0 or time.monotonic() - moved < STALL_TIME:
                return
            holders = ", ".join(f"{share.task!r} ({share.used})" for share in self._shares if share.used > 0)
        effect = "no other job can start" if self.is_strict else f"the other tasks share {RESERVE} more"
        text = "regent: all %d slots of max_running have been held for %g s by %s; %s"
        _log.warning(text, self.limit, STALL_TIME, holders, effect)
        if not self.is_strict:
            _django_slots.grow_pools(self.limit + RESERVE)
        with self._lock:
            self._stalled = moved == self._moved
            self._hand_out()

    def _hand_out(self, caller: Share | None = None) -> None:
        """Give away the free slots, and wake their receivers except the caller. This needs the lock, as do the next."""
        while self.free > 0 and (self._returning or self._may_grant()):
            self._moved = time.monotonic()
            if self._returning:
                self._repay(self._returning[0])
            else:
                self._grant(self._next(), caller)
        if self._stalled and not self.is_strict:
            for loan in list(self._returning):
                if self._take_reserve(loan.share):
                    self._repay(loan)
            for share in list(self._wanting):
                if share.used <= 0 and self._take_reserve(share):
                    self._grant(share, caller)

    def _is_contested(self) -> bool:
        """Report whether several shares may want the next free slot. One that releases a slot can want it back."""
        if len(self._wanting) != 1:
            return len(self._wanting) > 1
        return self.free <= 0 and next(iter(self._wanting)).used < self.limit - self.free

    def _may_grant(self) -> bool:
        """Report whether a share wants a slot and need not wait for a higher rank."""
        if self._head_start_end and self.free <= _HEAD_START_SLOTS:
            least = self._top_rank
        else:
            least = max(self._unread.values()) if self._unread else None
        return bool(self._wanting) if least is None else any(share.rank >= least for share in self._wanting)

    def _next(self) -> Share:
        """Choose the share that gets a slot."""
        oldest, since = next(iter(self._wanting.items()))
        best = min(self._wanting, key=lambda share: (-share.rank, share.used))
        is_overdue = time.monotonic() - since >= STALL_TIME
        self._served_overdue = is_overdue and (not self._served_overdue or oldest.rank == best.rank)
        return oldest if self._served_overdue else best

    def _take_reserve(self, share: Share) -> bool:
        if share.has_reserve or self.free <= -RESERVE:
            return False
        share.has_reserve = True
        return True

    def _grant(self, share: Share, caller: Share | None) -> None:
        self.free -= 1
        share.held += 1
        del self._wanting[share]
        self._note_want(share)
        if share is not caller:
            share.wake()

    def _repay(self, loan: Loan) -> None:
        if loan in self._returning:
            self._returning.remove(loan)
        self.free -= loan.count
        loan.share.lent -= loan.count
        loan.count, loan.share.is_blocked = 0, False
        self._note_want(loan.share)

    def _take_back(self, share: Share, count: int) -> None:
        self.free += count
        if count > share.has_reserve or self.free > 0:
            self._moved, self._stalled = time.monotonic(), False
        share.has_reserve = False

    def _note_want(self, share: Share) -> None:
        if share.held < share.wanted and not share.is_blocked:
            now = time.monotonic()
            if not self._wanting and self._top_rank is not None and now - self._moved >= _QUIET_TIME:
                self._head_start_end = now + _HEAD_START
            self._wanting.setdefault(share, now)
        else:
            self._wanting.pop(share, None)


class Share:
    """The slots of one task."""

    # The lock of the slots guards these. Other threads can raise held, but only the task's loop lowers it.
    held = 0
    wanted = 0
    lent = 0  # of those that it holds, by handlers that wait for another job
    hung = 0  # further slots, which abandoned handlers keep
    rank = 0  # of its next job, as far as it is known
    has_reserve = False
    is_blocked = False  # a handler that waits blocks the task's event loop, which therefore can use no slot

    # Only the task's loop uses these.
    expected = 0  # the number of leases that the next pop should be able to start
    polling = False  # a pop without a slot is in flight, and the next must wait for it

    def __init__(self, slots: Slots, task: str, keyed: str | None):
        self.slots, self.task = slots, task
        self.keyed = keyed  # the priority of a task with a key, whose jobs have none
        self.loop: asyncio.AbstractEventLoop | None = None
        self.wake: Callable[[], None] = lambda: None  # makes the loop use a new slot; any thread can call it
        slots._shares.append(self)

    @property
    def used(self) -> int:
        """The number of slots that other tasks cannot have."""
        return self.held + self.hung - self.lent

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

    def release(self, count: int) -> None:
        """Give back slots, such as that of a lease that has run. The task then competes for them with the others."""
        slots = self.slots
        with slots._lock:
            self.held -= count
            slots._take_back(self, count)
            slots._note_want(self)
            slots._hand_out(self)

    def abandon(self) -> None:
        """Leave a slot to a handler that is abandoned but still running."""
        with self.slots._lock:
            self.held -= 1
            self.wanted -= 1
            self.hung += 1
            self.slots._moved, self.slots._stalled = time.monotonic(), False

    def reclaim(self) -> None:
        """Give back such a slot."""
        with self.slots._lock:
            self.hung -= 1
            self.slots._take_back(self, 1)
            self.slots._hand_out(self)

    def note_popped(self, priorities: Iterable[str | None]) -> bool:
        """Take the task's rank from the most urgent of some jobs, and report whether the rank has fallen."""
        rank = max(_RANKS.get(self.keyed or priority or "normal", 0) for priority in set(priorities))
        with self.slots._lock:
            before, self.rank = self.rank, rank
            return self.rank < before

    def note_ready(self, priority: str) -> None:
        """Raise the rank to that of a job which the server has ready."""
        with self.slots._lock:
            self.rank = max(self.rank, _RANKS.get(priority, 0))

    def is_unread(self) -> bool:
        return self.task in self.slots._unread

    def mark_read(self) -> None:
        if self.is_unread():
            with self.slots._lock:
                self.slots._unread.pop(self.task, None)
                self.slots._hand_out()

    def is_urgent(self) -> bool:
        """Report whether a task of a lower priority waits for a slot, or for this one's first pop."""
        with self.slots._lock:
            return self.is_unread() or any(other.rank < self.rank for other in self.slots._wanting)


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
