"""Finds the canceled messages of the leases that a worker has held for some time."""

import asyncio
import time

import httpx

from .._core._http import is_proxy_refusal, rejected
from .._core._types import RegentError
from .._core._waiting import Interrupted, Interrupter
from ._base import WorkerBase
from ._dispatch import Dispatcher
from ._lease import Lease

_INTERVAL = 2  # how often a worker asks
_AGE = 1.5  # from which it asks about a lease, so that quick handlers cause no requests
_TIMEOUT = 3  # limits a request, so that a lost one does not delay the next for long
_PAUSE = 60  # how long it does not ask after a server has rejected the request
_MAX_RANGES = 10_000  # the server's limit for one request


class Cancellations:
    """Asks the server at intervals. It reports no errors, because the pops and renewals report an outage."""

    def __init__(self, worker: WorkerBase, dispatcher: Dispatcher):
        self._worker = worker
        self._dispatcher = dispatcher
        self._closed = Interrupter()
        self._timer: asyncio.TimerHandle | None = None
        self._has_route = False  # so a proxy's refusal is an outage

    def start(self) -> None:
        """Begin the checks, unless they are running. They end when no lease is."""
        if not self._timer:
            self._schedule()

    def _schedule(self, refused: bool | None = False) -> None:
        if not self._closed.is_set():
            self._timer = self._worker.loop.call_later(_PAUSE if refused else _INTERVAL, self._check)

    def close(self) -> None:
        self._closed.set()
        if self._timer:
            self._timer.cancel()

    def _check(self) -> None:
        before = time.monotonic() - _AGE
        if held := [lease for lease in self._dispatcher.running.values() if lease.granted <= before]:
            self._worker.spawn(self._ask(held), self._schedule)
        elif self._dispatcher.running:
            self._schedule()
        else:
            self._timer = None

    async def _ask(self, leases: list[Lease]) -> bool:
        """Return whether the server has rejected the request."""
        try:
            for i in range(0, len(leases), _MAX_RANGES):
                await self._closed.limit(self._read(leases[i : i + _MAX_RANGES]))
        except (RegentError, httpx.TransportError, Interrupted) as error:
            return rejected(error) and not (self._has_route and is_proxy_refusal(error))
        self._has_route = True
        return False

    async def _read(self, leases: list[Lease]) -> None:
        """Mark the canceled messages of some leases, and tell the calls that have one."""
        worker = self._worker
        ranges = [
            {"partitionId": lease.partition, "firstOffset": m[0]["offset"], "lastOffset": m[-1]["offset"]}
            for lease in leases
            for m in [lease.messages]
        ]
        body = {"consumerGroup": worker.options.group or None, "ranges": ranges}
        response = await worker.request("POST", "/api/v1/cancellations", json=body, timeout=_TIMEOUT)
        found = response.json()["canceled"]
        if not (canceled := {(m["partitionId"], m["offset"]): not m.get("deferred") for m in found}):
            return
        for lease in leases:
            places = [(lease.partition, m["offset"]) for m in lease.messages]
            # A job's journal may have told of a cancellation since the server has answered.
            lease.canceled = [place in canceled or lease.has_canceled(i, i + 1) for i, place in enumerate(places)]
            lease.interrupting = [canceled.get(place, False) for place in places]
        for call in worker.running_calls:
            call.check_canceled()
