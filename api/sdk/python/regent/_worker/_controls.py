"""Applies a group's pause and limits to the handler calls of a worker."""

import asyncio
import math
import sys
import time
from typing import NamedTuple

import httpx

from .._core._http import rejected
from .._core._types import RegentError
from .._core._waiting import Interrupted
from .._operations._queues import group_path
from ._base import WorkerBase
from ._holds import OwnHolds
from ._lease import Lease

HOLD_TIME = 0.5
"""How many seconds a worker may act on what the server has last told it.

Within this time of its pop, a message may start. After that it needs a read of the group's controls that is as recent,
or else it is released. This one rule makes a pause or a lower limit take effect, and keeps tokens from being saved up
for a burst.
"""

SHARE_INTERVAL = 5  # how long leasing ahead and lingering acks rely on a read
# The part of maxConcurrency that one worker may lease ahead. A waiting lease uses one of the group's slots, which
# another worker could use to run a handler.
_SHARE_DIVISOR = 16
_READ_TIMEOUT = 5
# The number of reads for one call. If a blocked event loop outdates each of them, the last must do.
_MAX_READS = 3
_TICK = 0.1  # how often a read checks whether the event loop is blocked


class _Limits(NamedTuple):
    paused: bool = False
    max_concurrency: int | None = None
    rate: object = None
    partition_concurrency: int | None = None
    partition_rate: object = None
    last_hold: str | None = None  # changes with each hold, so that the leases from before it are released


class Controls:
    """What a worker knows of its group's controls."""

    def __init__(self, worker: WorkerBase):
        self.share = sys.maxsize  # the number of leases that maxConcurrency allows ahead
        self.own_holds = OwnHolds(worker)
        self._worker = worker
        self._reading = asyncio.Lock()  # held during a read, so that runners share one
        self._limits = _Limits()
        self._failed = False  # the latest read has failed, so the limits may be out of date
        self._read_at = self._changed_at = -math.inf

    def permit(self, lease: Lease, i: int) -> bool | None:
        """Report, in any thread, whether a call from message i may start now. None means that it needs a refresh.

        Under either rate limit, or if the read has failed, only the first call may be late. That lets a slow connection
        make progress, and exceeds the limit by at most one call for each slot.
        """
        if self.own_holds.forbid(lease):
            return False
        if time.monotonic() - lease.granted < HOLD_TIME:
            return True
        if self.older_than(HOLD_TIME) and lease.reads < _MAX_READS:
            return None
        limits = self._limits
        only_first = self._failed or limits.rate or limits.partition_rate
        return not (limits.paused or lease.granted <= self._changed_at or (i and only_first))

    @property
    def may_limit_concurrency(self) -> bool:
        """Whether one lease may keep another from being granted."""
        return bool(self._failed or self._limits.max_concurrency or self._limits.partition_concurrency)

    def older_than(self, age: float) -> bool:
        return time.monotonic() - self._read_at >= age

    async def refresh(self, max_age: float) -> None:
        """Read the controls unless the latest read is younger than max_age."""
        async with self._reading:
            if not self.older_than(max_age):
                return
            # While a handler blocks the event loop, the response grows old. That time must not count as a slow
            # connection, whose response is taken as recent.
            read, blocked = asyncio.create_task(self._read()), 0.0
            while not read.done():
                due = time.monotonic() + _TICK
                await asyncio.wait([read], timeout=_TICK)
                blocked += max(time.monotonic() - due, 0)
            found, now = read.result(), time.monotonic()
            if found is not None and found != self._limits:
                self._limits, self._changed_at = found, now
                self.share = (found.max_concurrency or sys.maxsize) // _SHARE_DIVISOR
            self._failed = found is None
            self._read_at = now - blocked  # last, because permit takes no lock

    async def _read(self) -> _Limits | None:
        worker = self._worker
        path = group_path(worker.options.queue, worker.options.group) + "/controls"
        try:
            response = await worker.stopping.limit(worker.request("GET", path, timeout=_READ_TIMEOUT))
            read = response.json()
        except (RegentError, httpx.TransportError, Interrupted) as error:
            # A rejection means no limits. The next pop or ack reports any other problem.
            return _Limits() if rejected(error) else None
        names = ("maxConcurrency", "rateLimit", "partitionConcurrency", "partitionRate")
        limits = _Limits(read["paused"] or read["queuePaused"], *map(read.get, names))
        return limits._replace(last_hold=(read.get("holds") or {}).get("lastSetAt"))
