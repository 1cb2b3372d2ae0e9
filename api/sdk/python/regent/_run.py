"""Calls the handlers of the leases that have a slot."""

import asyncio
import inspect
import random
import time
from typing import TYPE_CHECKING

from ._lease import Ack, Lease, error_text
from ._outcome import Delayed, Postpone, RetryAfter
from ._types import DeadLetter, Message
from .rest.models.popped_message import PoppedMessage

if TYPE_CHECKING:
    from ._worker import Worker

_MAX_BACKOFF = 86_400  # the server takes the delay as 32 bits of milliseconds
_TIME_SLICE = 0.002  # how long handlers that never suspend may run before the other tasks get their turn


class _Slot:
    """The state of one task."""

    lease: Lease | None = None
    started = 0.0  # when it got the lease
    resumed = 0.0  # when it last let the other tasks run


class Runner:
    """Runs leases in tasks. A task that has finished one takes over the next, which is cheaper than a new task."""

    def __init__(self, worker: "Worker"):
        self._worker = worker
        self._idle: _Slot | None = None  # the task that is returning its lease to the scheduler

    def start(self, lease: Lease) -> None:
        """Run a lease that has been given a slot."""
        slot = self._idle or _Slot()
        slot.lease, slot.started = lease, time.monotonic()
        if not self._idle:
            self._worker.spawn(self._run(slot), lambda _: self._clean_up(slot))
        self._idle = None

    async def _run(self, slot: _Slot) -> None:
        scheduler, slot.resumed = self._worker.scheduler, time.monotonic()
        while lease := slot.lease:
            lease.ending = await self._handle_all(lease, slot)
            if not lease.ending:
                lease.completed = len(lease.messages)
            scheduler.pace.observe(time.monotonic() - slot.started)
            slot.lease, self._idle = None, slot
            scheduler.finish(lease)
            self._idle = None

    def _clean_up(self, slot: _Slot) -> None:
        if lease := slot.lease:  # the task was canceled outside a handler
            lease.ending = lease.ack(lease.completed, "retry")
            self._worker.scheduler.finish(lease)

    async def _handle_all(self, lease: Lease, slot: _Slot) -> Ack | None:
        """Call the handler for each message until one fails or the worker stops.

        Return the ack for that message, upon which the server releases the rest, or None if all were completed.
        """
        worker = self._worker
        if lease.ahead and lease.redelivered and not await worker.renewer.confirm(lease):
            return lease.unstarted_ack()
        if worker.calls.batches and len(lease.messages) > 1 and not lease.redelivered and not worker.stop_requested():
            try:
                await worker.calls.handle(worker, lease, 0, len(lease.messages), 1)
                return None
            except (Exception, asyncio.CancelledError) as error:
                if isinstance(error, Delayed | asyncio.CancelledError) or worker.canceled.is_set():
                    return await self._failure_ack(error, lease, 0, 1)
                # The error does not tell which message is responsible.
                first = PoppedMessage.from_dict(lease.messages[0])
                await worker.report("batch failed, handling its messages one at a time", error, first)
        for i in range(len(lease.messages)):
            if i:
                await worker.acker.progress(lease)
            if time.monotonic() - slot.resumed >= _TIME_SLICE:
                await asyncio.sleep(0)
                slot.resumed = time.monotonic()
            if worker.stop_requested() or lease.abandoned:
                return lease.ack(i, "retry") if i else lease.unstarted_ack()
            if ending := await self._handle_one(lease, i):
                return ending
        return None

    async def _handle_one(self, lease: Lease, i: int) -> Ack | None:
        """Return None if the handler succeeds, and otherwise the message's ack."""
        worker, popped = self._worker, lease.messages[i]
        attempt = 1 if i else popped["deliveryAttempt"]  # a failure ends its batch, so only the first has failed before
        try:
            if not worker.calls.plain:
                await worker.calls.handle(worker, lease, i, i + 1, attempt)
                return None
            m = PoppedMessage.from_dict(popped)
            if isinstance(m.data, Exception):  # see decode_pop
                raise m.data
            result = await worker.call_handler(worker.options.handle, Message(m.data, m, attempt))
            if result is not None and inspect.isawaitable(result):
                await worker.canceled.limit(result)
        except (Exception, asyncio.CancelledError) as error:  # a handler may await a task that was canceled
            return await self._failure_ack(error, lease, i, attempt)
        return None

    async def _failure_ack(self, error: BaseException, lease: Lease, i: int, attempt: int) -> Ack:
        if isinstance(error, Postpone):
            return lease.ack(i, "retry", unstarted=True, retryAfterMs=error.delay_ms)
        worker, m = self._worker, PoppedMessage.from_dict(lease.messages[i])
        if (task := asyncio.current_task()) and task.cancelling() and isinstance(error, asyncio.CancelledError):
            worker.cancel()  # the event loop is shutting down
        if worker.canceled.is_set():
            await worker.report("handler canceled", error, m, attempt)
            return lease.ack(i, "retry")
        await worker.report("handler failed", error, m, attempt)
        if isinstance(error, DeadLetter):
            return lease.ack(i, "dlq", error=error_text(error))
        if isinstance(error, RetryAfter):
            return lease.ack(i, "failed", error=error_text(error), retryAfterMs=error.delay_ms)
        delay = _backoff_ms(worker.options.backoff, attempt)
        return lease.ack(i, "failed", error=error_text(error), defaultRetryAfterMs=delay)


def _backoff_ms(first: float, attempt: int) -> int:
    """Return 1, 4, 16 or 64 times first, plus up to 25% of jitter."""
    return int(1000 * min(first * 4 ** min(attempt - 1, 3) * random.uniform(1, 1.25), _MAX_BACKOFF))
