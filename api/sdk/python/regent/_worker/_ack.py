"""Sends the results of a worker's leases."""

import asyncio
import itertools
import math
import time
from collections import deque
from typing import Any

import httpx

from .._core._http import results
from .._core._types import RegentError
from .._core._waiting import Interrupted
from ._base import WorkerBase
from ._controls import SHARE_INTERVAL, Controls
from ._dispatch import Dispatcher
from ._lease import Ack, AcksState, Lease
from ._output import FINAL_ACK_TIMEOUT, post_acks
from ._renew import Renewer

_ACK_INTERVAL = 0.1  # how often completed messages are acknowledged while a batch is in progress
_ACK_LINGER = 0.05  # how long a completion may wait for others; see _may_linger
_MAX_LINGERING = 256  # the number of leases or outputs at which their request is worth sending at once
# How long a request holds back the next one. A cursor that a transaction has locked can delay the response by seconds.
_SLOW_ACK = 0.05
# The least time between requests while leases are waiting for a slot. A request takes as much processor time as dozens
# of short calls.
_BUSY_GAP = 0.02
# How long a deferred request waits, so that the pop for a free slot reaches the server first.
_POP_HEAD_START = 0.02
_INVALID_LEASE = "invalid or expired lease"  # the error of an ack whose lease has expired or has been taken over

Parts = dict[Lease, list[Ack]]
"""The items of one request."""


class Acker:
    """Results that arrive while a request is in flight share the next one.

    A lease is in at most one request at a time, so its acks arrive in order.
    """

    def __init__(self, worker: WorkerBase, dispatcher: Dispatcher, renewer: Renewer, controls: Controls):
        self._worker = worker
        self._dispatcher = dispatcher
        self._renewer = renewer
        self._controls = controls
        self._next: list[Lease] = []  # leases that are due and not being sent
        self._next_request: asyncio.Handle | None = None  # the call of _send_next that is scheduled
        self._pausing = False  # that call waits only for _BUSY_GAP
        self._timer: asyncio.TimerHandle | None = None  # for the progress of running leases
        self._is_urgent = False  # a lease in _next may not wait for others, or no longer
        self._lingering: asyncio.TimerHandle | None = None  # for the first one that does
        self._completions = deque([-math.inf] * 3, 3)  # the latest that could have lingered, oldest first
        self._reads_controls = False

    def submit(self, lease: Lease) -> None:
        """Have a lease's results sent with the next request."""
        if lease.acks == "settled":
            lease.acks = "due"
            self._next.append(lease)
            if self._may_linger(lease):
                self._lingering = self._lingering or self._worker.loop.call_later(_ACK_LINGER, self.flush)
            else:
                self.flush()
        elif lease.acks == "sending":
            lease.acks = "due_again"
        if self._pausing and self._next_request and (lease.answered or not self._dispatcher.waiting):
            self._next_request.cancel()
            self._next_request, self._pausing = self._worker.loop.call_soon(self._send_next), False

    def flush(self) -> None:
        """End the wait of the completions that linger."""
        if self._next:
            self._is_urgent = True
            self._next_request = self._next_request or self._worker.loop.call_soon(self._send_next)

    def _may_linger(self, lease: Lease) -> bool:
        """Report whether the ack of a lease may wait for others. The Go client's worker_ack.go gives the reasons."""
        if not lease.unordered or lease.state != "finished" or lease.ending or lease.redelivered:
            return False
        worker, controls, now = self._worker, self._controls, time.monotonic()
        is_frequent = now - self._completions[0] < _ACK_LINGER
        self._completions.append(now)
        if not is_frequent or worker.is_stopping():
            return False
        if controls.older_than(SHARE_INTERVAL):
            if not self._reads_controls:
                self._reads_controls = True
                worker.spawn(controls.refresh(SHARE_INTERVAL), self._refreshed)
            return False
        if controls.may_limit_concurrency or len(self._next) >= _MAX_LINGERING:
            return False
        return lease.renewed.age() < worker.lease_seconds / 2

    def _refreshed(self, _: None) -> None:
        self._reads_controls = False

    def defer(self) -> None:
        """Make the next request wait for _POP_HEAD_START, unless it is already scheduled."""
        self._next_request = self._next_request or self._worker.loop.call_later(_POP_HEAD_START, self._send_next)

    async def progress(self, lease: Lease) -> None:
        """Record that a message other than the last has been completed."""
        lease.completed += 1
        lease.call = "idle"
        # The next message may have crashed the previous consumer, or the outputs are worth a request.
        if (lease.distinct and lease.redelivered) or len(lease.outputs) >= _MAX_LINGERING:
            lease.answered = asyncio.Event()
            self.submit(lease)
            await lease.answered.wait()
        elif lease.distinct and not self._timer:
            self._timer = asyncio.get_running_loop().call_later(_ACK_INTERVAL, self._submit_running)

    def _submit_running(self) -> None:
        self._timer = None
        for lease in self._dispatcher.running.values():
            if lease.distinct and lease.completed > lease.sent:
                self.submit(lease)

    def _send_next(self) -> None:
        """Start a request. The next one follows when it is answered or has become slow, but see _BUSY_GAP."""
        self._next_request, self._pausing = None, False
        if self._is_urgent and (parts := self._collect()):
            self._next_request = asyncio.get_running_loop().call_later(_SLOW_ACK, self._send_next)
            self._start(parts, self._next_request)
        self._dispatcher.dispatch()

    def _collect(self) -> Parts:
        if self._lingering:
            self._lingering.cancel()
        parts, self._is_urgent, self._lingering = {}, False, None
        for lease in self._next:
            items, state = _unsent_acks(lease, is_task=bool(self._worker.options.retries))
            if items:
                lease.acks, lease.sent = state, max(lease.sent, lease.completed)
                parts[lease] = items
            else:
                self._settle(lease)
        self._next = []
        return parts

    def _start(self, parts: Parts, successor: asyncio.Handle | None = None, is_repeated: bool = False) -> None:
        loop = self._worker.loop
        earliest = loop.time() + _BUSY_GAP

        def finish(again: set[Lease] | None) -> None:
            # The event loop is shutting down, and the leases must still be released. There is only one more attempt,
            # because a hook of the client may await something that has also been canceled.
            if task.cancelled() and not is_repeated:
                return self._start(parts, successor, is_repeated=True)
            if task.cancelled():
                error = Interrupted("the request was canceled, so its messages stay leased until their leases expire")
                self._worker.spawn(self._worker.report("ack failed", error), lambda _: None)
            for lease, items in parts.items():
                if again and lease in again:
                    self._start({lease: items})
                else:
                    self._finish_request(lease, failed=again is None)
            if successor and successor is self._next_request:
                successor.cancel()
                if self._dispatcher.waiting and not any(lease.answered for lease in self._next):
                    self._next_request, self._pausing = loop.call_at(earliest, self._send_next), True
                else:
                    self._send_next()
            self._dispatcher.dispatch()

        task = self._worker.spawn(self._send(parts, is_repeated), finish)

    async def _send(self, parts: Parts, is_repeated: bool) -> set[Lease] | None:
        """Make one request. Return None if it was given up, and otherwise the leases to send again separately.

        Those are the leases whose failure may have been caused by sharing the request. For one lease alone, the server
        responds with an error that can be retried if the failure is temporary.
        """
        worker, again = self._worker, set()
        try:
            answers = iter(await self._post([item for items in parts.values() for item in items], len(parts) > 1))
        except (RegentError, httpx.TransportError, Interrupted) as error:
            if len(parts) > 1 and isinstance(error, RegentError) and error.status == 413:
                return set(parts)
            await worker.report("ack failed", error)
            if not worker.canceled.is_set():
                worker.fail(error)
            return None
        for lease, items in parts.items():
            reasons = [result["error"] for result in itertools.islice(answers, len(items)) if not result["success"]]
            if reasons and len(parts) > 1 and reasons[0] != _INVALID_LEASE:
                again.add(lease)
            elif reasons[:1] == [_INVALID_LEASE] and is_repeated and lease.renewed.age() < worker.lease_seconds:
                lease.hold = "dropped"  # it has not expired, so the canceled request has ended it
            elif reasons:
                if lease.has_turn and reasons[0] == _INVALID_LEASE:
                    # The server takes the expiry of a last attempt for a crash unless it hears from this worker.
                    await self._renewer.confirm(lease, worker.canceled)
                await self._renewer.lose(lease, reasons[0])
        return again

    async def _post(self, items: list[Ack], can_split: bool) -> list[dict[str, Any]]:
        """Return a result for each item. Retry until the grace period is over, and always make one attempt."""

        async def attempt() -> list[dict[str, Any]]:
            return results(await post_acks(self._worker, items, can_split), len(items), "acks")

        return await self._worker.retry(attempt, self._worker.canceled, FINAL_ACK_TIMEOUT)

    def _finish_request(self, lease: Lease, failed: bool) -> None:
        if failed:
            lease.hold, lease.sent = "dropped", len(lease.messages)
        if lease.acks == "due_again":
            lease.acks = "settled"
            self.submit(lease)
        else:
            self._settle(lease)

    def _settle(self, lease: Lease) -> None:
        """Called when nothing of a lease is due or in flight."""
        lease.acks = "settled"
        if lease.answered:
            lease.answered.set()
            lease.answered = None
        if lease.finished:
            self._dispatcher.end(lease)


def _unsent_acks(lease: Lease, is_task: bool) -> tuple[list[Ack], AcksState]:
    """Return the items for a lease's new results, and its state while they are sent."""
    # If a handler's own ack has ended the lease of a task, the server still awaits the results.
    if lease.hold == "dropped" and not is_task:
        return [], "settled"
    last_is_enough = lease.distinct and not lease.ending
    first = max(lease.sent, lease.completed - 1) if last_is_enough else lease.sent
    with_outputs = [i for i in lease.outputs if lease.sent <= i < lease.completed]
    completed = sorted({*with_outputs, *range(first, lease.completed)})
    items = [lease.ack(i, "completed", **lease.outputs.pop(i, {})) for i in completed]
    if not lease.ending or lease.hold == "dropped":
        return items, "sending"
    # Only completions can accompany outputs.
    return (items, "due_again") if with_outputs else (items + lease.ending, "sending")
