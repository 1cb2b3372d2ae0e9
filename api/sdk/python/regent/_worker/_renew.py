"""Extends a worker's running leases."""

import asyncio
import contextlib
import math
import time
from typing import Any, NamedTuple

import httpx

from .._core._exchange import members
from .._core._http import results
from .._core._types import LeaseLost, RegentError
from .._core._waiting import Interrupted, Interrupter
from .._operations._queues import QUEUE_MODE
from ._base import WorkerBase
from ._dispatch import Dispatcher
from ._fetch import MAX_LEASES_PER_POP
from ._lease import Lease
from ._lease_age import Instant
from ._watch import overdue, warn_of_slow_handlers

_LOCKED_PAUSE = 0.1  # the delay before another attempt to confirm a lease whose cursor is locked
_STOP_NOTICE = 0.2  # the time after a stop at which the leases that are still running report it

Extension = dict[str, Any] | RegentError | httpx.TransportError
"""The server's result for one lease, or the error that left the outcome unknown."""


class _State(NamedTuple):
    """What an extension tells the server about its leases."""

    has_turn: bool
    shared: bool
    timed_out: bool
    stopping: bool
    alone: bool = False


def _state(worker: WorkerBase, lease: Lease) -> _State:
    shared = lease.may_share and worker.gate.is_time_up()
    return _State(lease.has_turn, shared, lease.timed_out, worker.stopping.is_set())


class Renewer:
    """Extends the running leases together."""

    def __init__(self, worker: WorkerBase, dispatcher: Dispatcher):
        self._worker = worker
        self._dispatcher = dispatcher
        self._closed = Interrupter()
        self._timer: asyncio.TimerHandle | None = None
        self._checked = time.monotonic()
        # The latest gap between two checks that was long enough for a lease to expire, and when it ended.
        self._gap, self._gap_end = 0.0, -math.inf

    def start(self, lease: Lease) -> None:
        """Begin the checks for a lease that has started, unless they are running. They end when no lease is."""
        if not self._timer:
            self._checked = lease.granted
            self._schedule()

    def report_stop(self) -> None:
        """Bring the next check forward, because a kill counts as a crash until the server knows of the stop."""
        if self._timer:
            self._timer.cancel()
            self._schedule(_STOP_NOTICE)

    def _schedule(self, longest: float = 1) -> None:
        if not self._closed.is_set():
            self._timer = self._worker.loop.call_later(min(self._worker.lease_seconds / 12, longest), self._check)

    def _check(self) -> None:
        """Renew the leases that have used a quarter of their time, or have something new to report.

        This runs twelve times per lease time, and at least every second, so each is renewed within a third. A renewal
        that fails or finds its cursor locked is repeated at the next check.
        """
        worker = self._worker
        self._note_check()
        warn_of_slow_handlers(worker, self._dispatcher.running.values())
        self._timer = None
        if self._dispatcher.held:
            self._schedule()
        due: dict[_State, list[Lease]] = {}
        for lease in self._dispatcher.running.values():
            state = _state(worker, lease)
            old = lease.renewed.age() >= worker.lease_seconds / 4
            has_news = state.timed_out != lease.reported_timeout or state.stopping != lease.reported_stop
            needed = old or has_news or state.shared or overdue(worker, lease)
            if needed and lease.hold != "dropped" and not lease.renewing:
                lease.renewing = True
                due.setdefault(state, []).append(lease)
        for state, leases in due.items():
            for i in range(0, len(leases), MAX_LEASES_PER_POP):
                worker.spawn(self._renew(leases[i : i + MAX_LEASES_PER_POP], state), lambda _: None)

    async def lose(self, lease: Lease, reason: str) -> None:
        """Drop a lease that the server no longer accepts.

        A handler that commits its own ack can end its lease, and this worker can complete the partition's next lease
        before its ack of the first arrives. Nothing is lost then, so nothing is reported.
        """
        silent, lease.hold = lease.hold != "valid" or lease.passed_by_own_ack(), "dropped"
        if lease.has_turn:
            self._worker.gate.end_turn(lease)  # a crash can no longer be blamed on its message
        if not silent:
            text = f"lease lost on partition {lease.messages[0]['partition']!r}: {reason}{self._stall()}"
            await self._worker.report("lease lost", LeaseLost(text))

    def _stall(self) -> str:
        """Return an addition to the report of a lost lease if the worker recently could not run."""
        self._note_check()
        if self._checked - self._gap_end > self._worker.lease_seconds:
            return ""
        return (
            f"; the worker could not run for {self._gap:.1f} s, probably because a handler blocked the event loop or"
            " held the global interpreter lock in C code: raise lease or move that work to another process"
        )

    def _note_check(self) -> None:
        now = time.monotonic()
        if now - self._checked > self._worker.lease_seconds * 2 / 3:
            self._gap, self._gap_end = now - self._checked, now
        self._checked = now

    def close(self) -> None:
        self._closed.set()
        if self._timer:
            self._timer.cancel()

    async def confirm(self, lease: Lease, until: Interrupter | None = None, *, alone: bool = False) -> bool:
        """Extend a lease now, and report whether it was still held.

        That is needed if it may have expired, and so that the server knows whether to blame it if the process crashes.
        alone states that nothing else runs in the process. By default it gives up when the worker is stopping.
        """
        worker = self._worker
        until = until or worker.stopping

        async def extend() -> dict[str, Any]:
            sent = Instant.now()
            [result] = await self._extend([lease], _state(worker, lease)._replace(alone=alone))
            if isinstance(result, Exception):
                raise result
            if result["success"]:
                lease.renewed, lease.exclusive = sent, bool(result.get("exclusive"))
            return result

        try:
            while (result := await worker.retry(extend, until)).get("locked"):
                if not await until.sleep(_LOCKED_PAUSE):
                    return False
        except Interrupted:
            return False
        except (RegentError, httpx.TransportError) as error:
            worker.fail(error)
            return False
        if not result["success"]:
            await self.lose(lease, "it could not be renewed")
        return lease.hold != "dropped"

    async def _renew(self, leases: list[Lease], state: _State) -> None:
        sent, failure = Instant.now(), None
        with contextlib.suppress(Interrupted):
            for lease, result in zip(leases, await self._closed.limit(self._extend(leases, state)), strict=True):
                lease.renewing = False
                if lease.finished:
                    continue
                if isinstance(result, Exception):
                    failure = result
                elif result["success"]:
                    lease.renewed, lease.reported_timeout, lease.reported_stop = sent, state.timed_out, state.stopping
                    if state.shared:
                        self._worker.gate.share(lease)
                elif not result.get("locked"):
                    await self.lose(lease, "it could not be renewed")
        if failure:
            await self._worker.report("lease renewal failed", failure)

    async def _extend(self, leases: list[Lease], state: _State) -> list[Extension]:
        """Make one attempt and return a result for each lease."""
        unstarted = [overdue(self._worker, lease) for lease in leases]
        told = members(
            consumerGroup=self._worker.options.group or QUEUE_MODE,
            alone=state.alone or None,
            shared=state.shared or None,
            stopping=state.stopping or None,
            # A handler that blocks for the lease time can never be acknowledged, so it must count as a crash.
            alive=(state.has_turn and not self._stall()) or None,
            timedOut=state.timed_out if self._worker.options.timeout else None,
            unstarted=unstarted if any(unstarted) else None,
        )
        seconds = self._worker.lease_seconds
        body = {"seconds": seconds, "leaseIds": [lease.id for lease in leases], **told}
        try:
            response = await self._worker.request(
                "POST", "/api/v1/leases/extend", json=body, timeout=max(seconds / 4, 1)
            )
            extensions = results(response, len(leases), "leases", "results")
        except (RegentError, httpx.TransportError) as error:
            return [error] * len(leases)
        for lease, count, result in zip(leases, unstarted, extensions, strict=True):
            lease.offered |= count > 0 and result["success"]
        return list(extensions)
