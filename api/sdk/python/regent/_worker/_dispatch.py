"""Gives leases their slots."""

import asyncio
import time
from collections import deque
from collections.abc import Callable
from typing import get_args

from ._base import WorkerBase
from ._controls import HOLD_TIME
from ._lease import Lane, Lease, LeaseState
from ._pace import Pace
from ._slots import Share

_ORDER = {state: i for i, state in enumerate(get_args(LeaseState))}


class Dispatcher:
    """Starts leases in the order of their arrival.

    There is a slot for each unit of concurrency, and a lane never runs in two slots. A lease that finds no slot
    within the hold time is released for other workers, so it needs no renewal. With max_running, a lease also needs
    one of the slots that all tasks share.
    """

    def __init__(
        self,
        worker: WorkerBase,
        *,
        start: Callable[[Lease], None],
        submit: Callable[[Lease], None],
        reconsider: Callable[[], None],
    ):
        self.count: dict[LeaseState, int] = dict.fromkeys(_ORDER, 0)  # of the leases in each state
        self.pace = Pace(worker.options.concurrency)
        self.waiting: deque[Lease] = deque()
        self.running: dict[Lane, Lease] = {}  # the leases that are running or aside, by lane
        self.held: set[Lease] = set()  # leases that have not ended
        # Leases that are being released to take back a job's start. No pop is sent meanwhile, because the server
        # refuses the release once it has delivered the job again.
        self.late: set[Lease] = set()
        self._worker = worker
        # These call the runner, the acker and the fetcher, which all depend on the dispatcher.
        self._run, self._submit, self._reconsider = start, submit, reconsider
        self._latest: dict[Lane, Lease] = {}  # each lane's newest lease that has not ended
        self._ended = asyncio.Event()  # a lease has
        self._timer: asyncio.TimerHandle | None = None  # for the oldest waiting lease

    @property
    def free(self) -> int:
        """The number of free slots."""
        share, count = self._worker.share, self.count  # this runs several times for each job, so it avoids _busy
        return (share.held if share else self._worker.options.concurrency) - count["running"] - count["finishing"]

    @property
    def room(self) -> int:
        """The number of slots that would be free without max_running."""
        return self._worker.options.concurrency - self._busy

    @property
    def _busy(self) -> int:
        return self.count["running"] + self.count["finishing"]

    def waits_for(self) -> str | None:
        """Return why no further lease can start, in the words of a report. Any thread can call this."""
        worker = self._worker
        if worker.is_stopping() or worker.is_retiring():
            return "stop"
        if worker.gate.blocks():
            return "suspect"
        if not self.room:
            return "concurrency"
        return worker.share.slots.waits_for() if worker.share and not self.free else None

    def add(self, leases: list[Lease]) -> None:
        """Accept the leases of one pop."""
        if share := self._worker.share:
            self._ask_for_slots(share, len(leases))
        self.held.update(leases)
        self.count["waiting"] += len(leases)
        for lease in leases:
            if (earlier := self._latest.get(lease.lane)) and earlier.hold == "valid" and lease.follows(earlier):
                earlier.hold = "superseded"
            self._latest[lease.lane] = lease
            running = self.running.get(lease.lane)
            if running and running.state == "aside" and lease.follows(running, running.completed):
                # The cursor has passed the abandoned message, as when an operator dead-letters it.
                running.hold = "dropped"
                _let_go(running)
            if lease.must_take_back_start(0, self._worker.lease_seconds):
                self.late.add(lease)
                self._release(lease)
            elif self.free and not running:
                self._start(lease)  # even if the response is older than the hold time, as the controls may permit it
            elif lease.unordered and not self.pace.measured and not self.room:
                # The pop was sent before this worker released the leases that it could not start, and may have brought
                # them back. Another worker may have a free slot.
                self._release(lease)
            else:
                self.waiting.append(lease)
        self.dispatch()

    def dispatch(self) -> None:
        """Release the leases that may not wait any longer, and start as many others as possible."""
        waiting, share, i = self.waiting, self._worker.share, 0
        while waiting and (self._worker.stop_requested() or self._time_left() <= 0):
            self._release(waiting.popleft())
            self.pace.reset()
            if share:
                share.expected = max(share.expected, 1)  # the task keeps its turn
        if share:
            self._ask_for_slots(share)
        while i < len(waiting) and self.free:
            if waiting[i].lane in self.running:
                i += 1  # the handler has lost its lease, or has committed its own ack
            else:
                self._start(waiting[i])
                del waiting[i]
        # The partitions of abandoned handlers stay in order for as long as anything else is running.
        if self.running and not self.count["running"] and self._worker.stop_requested():
            for lease in self.running.values():
                _let_go(lease)
        if waiting and not self._timer:
            self._timer = asyncio.get_running_loop().call_later(self._time_left(), self._expire)
        self._reconsider()

    def set_aside(self, lease: Lease) -> asyncio.Future[None]:
        """Free the slot of a lease whose handler is abandoned. The lease stays in running, and so is renewed.

        The result is done when its runner should stop waiting for the handler.
        """
        lease.let_go = self._worker.loop.create_future()
        self._move(lease, "aside")
        self.dispatch()
        return lease.let_go

    def finish(self, lease: Lease) -> None:
        """Take back a lease from the runner.

        A lease that has the turn keeps its slot until it has ended, because otherwise a crash in the next handler could
        dead-letter its finished work.
        """
        del self.running[lease.lane]
        self._move(lease, "finishing" if lease.state == "running" and lease.has_turn else "finished")
        self._submit(lease)
        self.dispatch()

    def end(self, lease: Lease) -> None:
        """Forget a finished lease whose last ack has been answered or given up. Call dispatch afterward."""
        self._move(lease, "ended")
        if self._latest.get(lease.lane) is lease:
            del self._latest[lease.lane]
        self.held.remove(lease)
        self.late.discard(lease)
        self._ended.set()

    async def close(self) -> None:
        """Release the waiting leases and wait for all leases to end."""
        self.dispatch()
        while self.held:
            self._ended.clear()
            await self._ended.wait()

    def _ask_for_slots(self, share: Share, arriving: int = 0) -> None:
        worker, more = self._worker, len(self.waiting) + arriving + (0 if share.polling else share.expected)
        share.want(self._busy + (0 if worker.is_stopping() or worker.is_retiring() else min(more, self.room)))

    def _time_left(self) -> float:
        return self.waiting[0].granted + HOLD_TIME - time.monotonic()

    def _expire(self) -> None:
        self._timer = None
        self.dispatch()

    def _start(self, lease: Lease) -> None:
        self._move(lease, "running")
        self.running[lease.lane] = lease
        self._run(lease)

    def _release(self, lease: Lease) -> None:
        """Return a lease that has not started to the server."""
        lease.ending = lease.release(0)
        self._move(lease, "finished")
        self._submit(lease)

    def _move(self, lease: Lease, to: LeaseState) -> None:
        """Change the state of a lease, and with it the number of free slots."""
        assert _ORDER[to] > _ORDER[lease.state], f"a lease cannot go from {lease.state} to {to}"
        self.count[lease.state] -= 1
        self.count[to] += 1
        if share := self._worker.share:
            if to == "aside" and share.slots.is_strict:
                share.abandon()
            elif lease.state == "aside" and share.slots.is_strict:
                share.reclaim()
            elif lease.state in ("running", "finishing") and to != "finishing":
                share.release(1)
        lease.state = to
        if lease.has_turn and to not in ("running", "finishing"):
            self._worker.gate.end_turn(lease)


def _let_go(lease: Lease) -> None:
    if not lease.let_go.done():
        lease.let_go.set_result(None)
