"""Pops as many leases as a worker can start soon."""

import asyncio
import contextlib
import functools
import itertools
import operator
import random
import time
import uuid
from typing import Any

import httpx

from .._core import _slashes
from .._core._decode import decode_pop
from .._core._exchange import segment
from .._core._http import transient
from .._core._types import RegentError
from .._core._waiting import Interrupted
from ._base import STOP_TIME, WorkerBase
from ._controls import HOLD_TIME, SHARE_INTERVAL, Controls
from ._dispatch import Dispatcher
from ._lease import Lease
from ._lease_age import Instant
from ._pace import ROTATION_TIME
from ._slots import Share

MAX_LEASES_PER_POP = 1000  # the server's limit
# Fetching pauses at this number of finished leases without an answered ack. It limits the work that is repeated if
# acks stall and the process then dies.
_MAX_UNACKNOWLEDGED = 1000
_DEFAULT_BATCH = 100
_LONG_WAIT = 10
_BRIEF_WAIT = 0.1  # of a pop that keeps slots from other tasks
_IDLE_LEASES = 2  # what a pop without a slot asks for; with only one, every job would look like a backlog
_GATE_INTERVAL = 0.05  # how often a closed gate is checked, since another thread may open it


class Fetcher:
    """Makes a worker's pops."""

    def __init__(self, worker: WorkerBase, dispatcher: Dispatcher, controls: Controls):
        self._worker = worker
        self._dispatcher = dispatcher
        self._controls = controls
        self._is_in_flight = False  # a pop, or the read of the controls before one
        self._returned = asyncio.Event()  # a pop has ended
        # A pop asks for the lower of these numbers of messages per lease; see fit_batch.
        self._permitted = self._timely = worker.options.batch or _DEFAULT_BATCH
        self._unchecked_slashes = "/" in worker.options.queue
        self._gate_timer: asyncio.TimerHandle | None = None
        self._id = str(uuid.uuid4())  # names the loop in its pops
        self._number = 0  # counts them
        self._is_unanswered = False  # the latest may have leases that the worker has not received

    def reconsider(self) -> None:
        """Start the next pop if it can be made now."""
        worker = self._worker
        if (count := self._plan()) > 0 and not (worker.stop_requested() or worker.is_retiring()):
            if worker.gate.blocks():
                self._gate_timer = self._gate_timer or worker.loop.call_later(_GATE_INTERVAL, self._check_gate)
                return
            self._is_in_flight = True
            if self._dispatcher.pace.ahead and self._controls.older_than(SHARE_INTERVAL):
                worker.spawn(self._controls.refresh(SHARE_INTERVAL), self._refreshed)
            else:
                share = worker.share
                brief = bool(share and (share.expected or self._dispatcher.free or share.is_unread()))
                if share:
                    share.polling = not brief
                fetch = self._fetch(count, count > self._dispatcher.free, brief)
                # A canceled pop would lose its response, whose leases could then not be released.
                worker.spawn(fetch, functools.partial(self._fetched, count, brief), ends_itself=True)

    def _check_gate(self) -> None:
        self._gate_timer = None
        self.reconsider()

    def fit_batch(self, lease: Lease) -> None:
        """Adapt the batch size after a lease has run.

        If the controls have ended it early, the messages that it did not start have kept their tokens from other
        partitions, so further leases ask only for as many as it did.

        Nor do they ask for more than would have run within ROTATION_TIME, since the rest would be sent only to be
        released. A batch handler keeps its size, because a smaller call need not be a faster one.
        """
        batch, batches, now = self._worker.options.batch, self._worker.batches, time.monotonic()
        most = batch or _DEFAULT_BATCH
        if lease.call == "refused" and lease.completed and not batches:
            self._permitted = lease.completed
        elif self._permitted < most and lease.completed >= self._permitted and now - lease.granted < HOLD_TIME / 2:
            self._permitted = min(2 * self._permitted, most)
        if batch is None and not batches and lease.completed:
            self._timely = max(int(ROTATION_TIME * lease.completed / max(now - lease.first_call, 1e-9)), 1)

    async def close(self) -> None:
        """Wait for the last pop of a worker that is stopping.

        An interrupted pop could have leases on their way, so the server ends its wait instead. If there is still no
        response, the server releases them.
        """
        await self._announce_stop({})
        while self._is_in_flight:
            self._returned.clear()
            await self._returned.wait()
        await self._announce_stop({"lost": [self._number]})

    async def _announce_stop(self, body: dict[str, list[int]]) -> None:
        """Tell the server of the stop if a pop has no response. After a failure, its leases expire instead."""
        if self._is_unanswered:
            worker, path = self._worker, f"/api/v1/consumers/{self._id}/stop"
            # The application may have closed the client.
            with contextlib.suppress(RegentError, httpx.HTTPError, Interrupted, RuntimeError):
                await worker.stopping.limit(worker.request("POST", path, json=body, timeout=STOP_TIME), STOP_TIME)

    def _plan(self) -> int:
        """Return the number of leases for the next pop, which is 0 if there should be none yet."""
        if self._is_in_flight:  # the usual case, which is checked several times for each job
            return 0
        dispatcher, share = self._dispatcher, self._controls.share
        free, waiting, ahead = dispatcher.free, len(dispatcher.waiting), min(dispatcher.pace.ahead, share)
        if dispatcher.count["finishing"] + dispatcher.count["finished"] >= _MAX_UNACKNOWLEDGED or dispatcher.late:
            return 0
        if self._worker.share:
            return self._plan_shared(self._worker.share, ahead)
        if free:  # any waiting lease waits for its lane, not for a slot
            return min(free + ahead, MAX_LEASES_PER_POP)
        return ahead - waiting if waiting <= ahead / 2 else 0  # refilling any earlier would make many small pops

    def _plan_shared(self, share: Share, ahead: int) -> int:
        """Do the same for a task that shares its slots."""
        dispatcher, available = self._dispatcher, share.slots.free > 0
        waiting, ahead = len(dispatcher.waiting), min(ahead, dispatcher.pace.ahead_with(share.held or available))
        if dispatcher.free:
            return min(dispatcher.free + ahead, MAX_LEASES_PER_POP)
        if waiting or share.expected or not dispatcher.room:
            return ahead - waiting if waiting <= ahead / 2 else 0
        return min(dispatcher.room, _IDLE_LEASES) + ahead if available else 1

    async def _fetch(self, count: int, ahead: bool, brief: bool) -> list[Lease]:
        worker, started = self._worker, time.monotonic()
        wait = min(worker.options.wait, _BRIEF_WAIT) if brief else _varied(worker.options.wait)
        if brief and worker.share and worker.share.is_urgent():
            wait = 0
        try:
            leases = await self._split(*await self._pop(count, ahead, wait))
        except Interrupted:
            return []
        if not (leases or brief):
            # A paused server responds immediately.
            await worker.stopping.sleep(started + min(worker.options.wait, 1) - time.monotonic())
            await self._park()
        elif leases and worker.idle_tasks:
            worker.idle_tasks.mark_busy(worker.options.queue)
        return leases

    async def _park(self) -> None:
        """Wait until an idle task should pop again."""
        worker, named = self._worker, asyncio.Event()
        wake = functools.partial(worker.inbox.put, named.set)
        if worker.idle_tasks and not worker.is_stopping() and worker.idle_tasks.park(worker.options.queue, wake):
            with contextlib.suppress(Interrupted):
                await worker.stopping.limit(named.wait())

    def _refreshed(self, _: None) -> None:
        self._is_in_flight = False
        self._returned.set()
        self.reconsider()

    def _fetched(self, count: int, brief: bool, leases: list[Lease] | None) -> None:
        dispatcher = self._dispatcher
        self._is_in_flight = False
        self._returned.set()
        if share := self._worker.share:
            self._update_share(share, leases or [], count)
        if not (leases or brief):
            dispatcher.pace.reset()  # the measurements are no longer recent
        dispatcher.add(leases or [])
        if share:
            share.mark_read()

    def _update_share(self, share: Share, leases: list[Lease], count: int) -> None:
        """Estimate the task's further jobs from the result of a pop for count leases."""
        share.polling, share.expected = False, 0
        if not leases:
            return
        held = leases[0], *self._dispatcher.waiting  # an urgent job that was leased ahead keeps its rank
        has_fallen = share.note_popped(lease.messages[0].get("headers", {}).get("regent-priority") for lease in held)
        if has_fallen and self._dispatcher.free:
            share.release(self._dispatcher.free)  # they were granted for a higher priority
        if share.is_urgent():
            share.expected = self._worker.options.concurrency
        elif len(leases) >= count:
            share.expected = 2 * count

    async def _pop(self, count: int, ahead: bool, wait: float) -> tuple[dict[str, Any], Instant]:
        """Return a response and the time at which its request was sent."""
        worker, options = self._worker, self._worker.options
        if self._unchecked_slashes:
            await worker.retry(self._check_slashes, worker.stopping)
            self._unchecked_slashes = False
        path = "/api/v1/pop/queue/" + segment(options.queue)
        batch = min(self._permitted, self._timely)
        self._number += 1
        params = {
            "batch": batch,
            "partitions": 1,
            "leases": count,
            "wait": True,
            "timeout": int(1000 * wait),
            "leaseSeconds": worker.lease_seconds,
            "subscriptionMode": options.subscription_mode,
            "worker": options.name,
            "consumerId": self._id,
            "popNumber": self._number,
            "isolateCrashes": True,
            "unorderedBatch": batch if worker.batches else 1,  # a job must not wait for another one in its lease
            **({} if options.retries else {"refuseJobs": True}),
            **({"leaseAhead": True} if ahead else {}),
            **({"conflation": True} if options.conflation else {}),
            **({} if options.group is None else {"consumerGroup": options.group}),
        }

        async def attempt() -> tuple[dict[str, Any], Instant]:
            await worker.require_release()
            if worker.stopping.is_set():  # close may have missed this pop
                raise Interrupted("the consumer is stopping")
            sent, self._is_unanswered = Instant.now(), True
            response = await worker.pop(path, params)
            self._is_unanswered = False
            response.stream = httpx.ByteStream(b"")  # it refers to the response, which would keep the content alive
            return decode_pop(response.content) if response.content else {}, sent

        try:
            return await worker.retry(attempt, worker.stopping, worker.pop_linger)
        except RegentError as error:
            self._is_unanswered &= transient(error)
            raise

    async def _check_slashes(self) -> None:
        await self._worker.require_release()
        with _slashes.unless_rejected():
            _slashes.reject_decoding_proxy(await self._worker.request("GET", _slashes.PROBE))

    async def _split(self, popped: dict[str, Any], sent: Instant) -> list[Lease]:
        """Divide a response into its leases, and report the messages that they skip."""
        runs = itertools.groupby(popped.get("messages", ()), operator.itemgetter("partitionId", "leaseId"))
        leases = [Lease(list(messages), popped, sent) for _, messages in runs]
        options = self._worker.options
        if options.conflation and popped.get("conflationConflict"):
            # The dispatcher releases the leases of a worker that is stopping.
            owner = f"group {options.group!r} of queue {options.queue!r}"
            self._worker.fail(ValueError(f"conflation needs a new group, because {owner} was created without it"))
        for lease in leases:
            first = lease.messages[0]
            if skipped := first.get("skipped"):
                text = f"retention deleted {skipped} unread messages of partition {first['partition']!r}"
                await self._worker.report("messages skipped", RuntimeError(text))
        return leases


def _varied(wait: float) -> float:
    """Keep the pops of many idle queues from ending together."""
    return wait if wait < _LONG_WAIT else wait * random.uniform(0.5, 1)
