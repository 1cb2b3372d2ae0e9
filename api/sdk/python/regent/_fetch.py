"""Pops as many leases as a worker can start soon."""

import asyncio
import itertools
import operator
import time
from typing import TYPE_CHECKING, Any

from . import _slashes
from ._decode import decode_pop
from ._lease import Lease
from ._share import Share
from ._steps import segment
from ._waiting import Interrupted

if TYPE_CHECKING:
    from ._worker import Worker

MAX_LEASES_PER_POP = 1000  # the server's limit
# Fetching pauses at this number of finished leases without an answered ack. It limits the work that is repeated if
# acks stall and the process then dies.
_MAX_UNACKNOWLEDGED = 500


class Fetcher:
    """Makes a worker's pops."""

    def __init__(self, worker: "Worker"):
        self._worker = worker
        self._in_flight = 0
        self._returned = asyncio.Event()  # a pop has ended
        # The latest messages came from a server that ignores the parameter leases. Each free slot then needs a pop of
        # its own, and nothing is leased ahead.
        self._one_per_pop = False
        self._share = Share(worker)
        self._unchecked_slashes = "/" in worker.options.queue

    def reconsider(self) -> None:
        """Start the pops that can be made now."""
        worker = self._worker
        while (count := self._plan()) > 0 and not worker.stop_requested():
            self._in_flight += 1
            if not self._one_per_pop and self._share.due():
                worker.spawn(self._share.refresh(), self._refreshed)
            else:
                worker.spawn(self._fetch(count, count > worker.scheduler.free), self._fetched)

    async def close(self) -> None:
        """Wait for the last pop of a worker that is stopping."""
        while self._in_flight:
            self._returned.clear()
            await self._returned.wait()

    def _plan(self) -> int:
        """Return the number of leases for the next pop, which is 0 if there should be none yet."""
        scheduler = self._worker.scheduler
        free, waiting, ahead = scheduler.free, len(scheduler.waiting), min(scheduler.pace.ahead, self._share.leases)
        if scheduler.unacknowledged >= _MAX_UNACKNOWLEDGED:
            return 0
        if self._one_per_pop:
            return 1 if self._in_flight < free else 0
        if self._in_flight:
            return 0
        if free:  # any waiting lease waits for its partition, not for a slot
            return min(free + ahead, MAX_LEASES_PER_POP)
        return ahead - waiting if waiting <= ahead / 2 else 0  # refilling any earlier would make many small pops

    async def _fetch(self, count: int, ahead: bool) -> list[Lease]:
        worker, started = self._worker, time.monotonic()
        try:
            leases = await self._split(await self._pop(count, ahead), ahead)
        except Interrupted:
            return []
        if not leases:
            # A paused server responds immediately.
            await worker.stopping.sleep(started + min(worker.options.wait, 1) - time.monotonic())
        return leases

    def _refreshed(self, _: None) -> None:
        self._in_flight -= 1
        self._returned.set()
        self.reconsider()

    def _fetched(self, leases: list[Lease] | None) -> None:
        scheduler = self._worker.scheduler
        self._in_flight -= 1
        self._returned.set()
        if leases:
            self._one_per_pop = not leases[0].separate
        else:
            scheduler.pace.reset()  # the measurements are no longer recent
        scheduler.add(leases or [])

    async def _pop(self, count: int, ahead: bool) -> dict[str, Any]:
        worker, options = self._worker, self._worker.options
        if self._unchecked_slashes:
            with _slashes.unless_rejected():
                _slashes.reject_decoding_proxy(
                    await worker.retry(lambda: worker.request("GET", _slashes.PROBE), worker.stopping)
                )
            self._unchecked_slashes = False
        path = "/api/v1/pop/queue/" + segment(options.queue)
        params = {
            "batch": options.batch,
            "partitions": 1,
            "leases": count,
            "wait": True,
            "timeout": int(options.wait * 1000),
            "leaseSeconds": worker.lease_seconds,
            "subscriptionMode": options.subscription_mode,
            **({"leaseAhead": True} if ahead else {}),
            **({} if options.group is None else {"consumerGroup": options.group}),
        }
        response = await worker.retry(
            lambda: worker.request("GET", path, params=params), worker.stopping, worker.pop_linger
        )
        return decode_pop(response.content) if response.content else {}

    async def _split(self, popped: dict[str, Any], ahead: bool) -> list[Lease]:
        """Divide a response into its leases, and report the messages that they skip."""
        separate, now = popped.get("separateLeases", False), time.monotonic()
        partitions = itertools.groupby(popped.get("messages", ()), operator.itemgetter("partitionId"))
        leases = [Lease(list(messages), separate, separate and ahead, now) for _, messages in partitions]
        for lease in leases:
            first = lease.messages[0]
            if skipped := (first if separate else popped).get("skipped"):
                text = f"retention deleted {skipped} unread messages of partition {first['partition']!r}"
                await self._worker.report("messages skipped", RuntimeError(text))
        return leases
