"""Gives leases their slots."""

import asyncio
import time
from collections import deque
from typing import TYPE_CHECKING

from ._lease import Lease
from ._pace import Pace

if TYPE_CHECKING:
    from ._worker import Worker

# How long a lease may wait to start before it is released for other workers. It is a quarter of the shortest lease, so
# a waiting lease needs no renewal.
_MAX_WAIT = 0.25


class Scheduler:
    """Starts leases in the order of their arrival.

    There is a slot for each unit of concurrency, and a partition never runs in two slots.
    """

    def __init__(self, worker: "Worker"):
        self.free = worker.options.concurrency  # slots
        self.pace = Pace(self.free)
        self.waiting: deque[Lease] = deque()
        self.running: dict[str, Lease] = {}  # the leases that are calling handlers, by partition
        self.unacknowledged = 0  # finished leases that have not ended
        self._worker = worker
        self._latest: dict[str, Lease] = {}  # each partition's newest lease that has not ended
        self._held = 0  # leases that have not ended
        self._ended = asyncio.Event()  # one of them has
        self._timer: asyncio.TimerHandle | None = None  # for the oldest waiting lease

    def add(self, leases: list[Lease]) -> None:
        """Accept the leases of one pop."""
        self._held += len(leases)
        for lease in leases:
            if (earlier := self._latest.get(lease.partition)) and lease.follows(earlier):
                earlier.superseded = True
            self._latest[lease.partition] = lease
            if lease.counts and not self.free:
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
        if waiting and not self._timer:
            self._timer = asyncio.get_running_loop().call_later(self._time_left(), self._expire)
        self._worker.fetcher.reconsider()

    def finish(self, lease: Lease) -> None:
        """Take back a lease from the runner.

        A lease that counts keeps its slot until it has ended, because otherwise a crash in the next handler could
        dead-letter its finished work.
        """
        lease.finished = True
        self.unacknowledged += 1
        del self.running[lease.partition]
        if not lease.counts:
            self._free_slot(lease)
        self._worker.acker.submit(lease)
        self.dispatch()

    def end(self, lease: Lease) -> None:
        """Forget a finished lease whose last ack has been answered or given up. Call dispatch afterward."""
        self.unacknowledged -= 1
        self._free_slot(lease)
        if self._latest.get(lease.partition) is lease:
            del self._latest[lease.partition]
        self._held -= 1
        self._ended.set()

    async def close(self) -> None:
        """Release the waiting leases and wait for all leases to end."""
        self.dispatch()
        while self._held:
            self._ended.clear()
            await self._ended.wait()

    def _time_left(self) -> float:
        return self.waiting[0].received + _MAX_WAIT - time.monotonic()

    def _expire(self) -> None:
        self._timer = None
        self.dispatch()

    def _start(self, lease: Lease) -> None:
        self.free -= 1
        lease.holds_slot = True
        self.running[lease.partition] = lease
        self._worker.runner.start(lease)

    def _release(self, lease: Lease) -> None:
        """Return a lease that has not started to the server."""
        lease.ending, lease.finished = lease.unstarted_ack(), True
        self.unacknowledged += 1
        self._worker.acker.submit(lease)

    def _free_slot(self, lease: Lease) -> None:
        if lease.holds_slot:
            lease.holds_slot = False
            self.free += 1
