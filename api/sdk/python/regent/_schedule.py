"""Gives leases their slots."""

import asyncio
import time
from collections import deque
from collections.abc import Callable

from ._controls import HOLD_TIME
from ._lease import Lease
from ._pace import Pace
from ._worker_base import WorkerBase


class Scheduler:
    """Starts leases in the order of their arrival.

    There is a slot for each unit of concurrency, and a partition never runs in two slots. A lease that finds no slot
    within the hold time is released for other workers, so it needs no renewal.
    """

    def __init__(
        self,
        worker: WorkerBase,
        *,
        start: Callable[[Lease], None],
        submit: Callable[[Lease], None],
        reconsider: Callable[[], None],
    ):
        self.free = worker.options.concurrency  # slots
        self.pace = Pace(self.free)
        self.waiting: deque[Lease] = deque()
        self.running: dict[str, Lease] = {}  # the leases that are calling handlers, by partition
        self.unacknowledged = 0  # finished leases that have not ended
        self.held: set[Lease] = set()  # leases that have not ended
        self._aside = 0  # running leases whose handler is abandoned
        self._worker = worker
        # These call the runner, the acker and the fetcher, which all depend on the scheduler.
        self._run, self._submit, self._reconsider = start, submit, reconsider
        self._latest: dict[str, Lease] = {}  # each partition's newest lease that has not ended
        self._ended = asyncio.Event()  # a lease has
        self._timer: asyncio.TimerHandle | None = None  # for the oldest waiting lease

    def add(self, leases: list[Lease]) -> None:
        """Accept the leases of one pop."""
        self.held.update(leases)
        for lease in leases:
            if (earlier := self._latest.get(lease.partition)) and lease.follows(earlier):
                earlier.superseded = True
            self._latest[lease.partition] = lease
            running = self.running.get(lease.partition)
            if running and running.let_go and lease.follows(running, running.completed):
                # The cursor has passed the abandoned message, as when an operator dead-letters it.
                running.dropped = True
                _let_go(running)
            if self.free and not running:
                self._start(lease)  # even if the response is older than the hold time, as the controls may permit it
            elif lease.counts and not self.free:
                # An older server has ignored leaseAhead. If this lease waited, another message's crash could
                # dead-letter it.
                self._release(lease)
            else:
                self.waiting.append(lease)
        self.dispatch()

    def dispatch(self) -> None:
        """Release the leases that may not wait any longer, and start as many others as possible."""
        waiting, i = self.waiting, 0
        while waiting and (self._worker.stop_requested() or self._time_left() <= 0):
            self._release(waiting.popleft())
            self.pace.reset()
        while i < len(waiting) and self.free:
            if waiting[i].partition in self.running:
                i += 1  # the handler has lost its lease, or has committed its own ack
            else:
                self._start(waiting[i])
                del waiting[i]
        # The partitions of abandoned handlers stay in order for as long as anything else is running.
        if self._aside and self._aside == len(self.running) and self._worker.stop_requested():
            for lease in self.running.values():
                _let_go(lease)
        if waiting and not self._timer:
            self._timer = asyncio.get_running_loop().call_later(self._time_left(), self._expire)
        self._reconsider()

    def set_aside(self, lease: Lease) -> asyncio.Future[None]:
        """Free the slot of a lease whose handler is abandoned. The lease stays in running, and so is renewed.

        The result is done when its runner should stop waiting for the handler.
        """
        self._aside += 1
        lease.let_go = self._worker.loop.create_future()
        self._free_slot(lease)
        self.dispatch()
        return lease.let_go

    def finish(self, lease: Lease) -> None:
        """Take back a lease from the runner.

        A lease that counts or has the turn keeps its slot until it has ended, because otherwise a crash in the next
        handler could dead-letter its finished work.
        """
        lease.finished = True
        self.unacknowledged += 1
        del self.running[lease.partition]
        if lease.let_go:
            self._aside -= 1
        if not lease.counts and not lease.has_turn:
            self._free_slot(lease)
        self._submit(lease)
        self.dispatch()

    def end(self, lease: Lease) -> None:
        """Forget a finished lease whose last ack has been answered or given up. Call dispatch afterward."""
        self.unacknowledged -= 1
        self._free_slot(lease)
        if self._latest.get(lease.partition) is lease:
            del self._latest[lease.partition]
        self.held.remove(lease)
        self._ended.set()

    async def close(self) -> None:
        """Release the waiting leases and wait for all leases to end."""
        self.dispatch()
        while self.held:
            self._ended.clear()
            await self._ended.wait()

    def _time_left(self) -> float:
        return self.waiting[0].granted + HOLD_TIME - time.monotonic()

    def _expire(self) -> None:
        self._timer = None
        self.dispatch()

    def _start(self, lease: Lease) -> None:
        self.free -= 1
        lease.holds_slot = True
        self.running[lease.partition] = lease
        self._run(lease)

    def _release(self, lease: Lease) -> None:
        """Return a lease that has not started to the server."""
        lease.ending, lease.finished = lease.release(0), True
        self.unacknowledged += 1
        self._submit(lease)

    def _free_slot(self, lease: Lease) -> None:
        if lease.has_turn:
            self._worker.gate.end_turn(lease)
        if lease.holds_slot:
            lease.holds_slot = False
            self.free += 1


def _let_go(lease: Lease) -> None:
    if lease.let_go and not lease.let_go.done():
        lease.let_go.set_result(None)
