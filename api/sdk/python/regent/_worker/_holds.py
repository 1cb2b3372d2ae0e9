"""Sets the holds that handlers ask for, and keeps a worker from starting the leases that it has taken before."""

import asyncio
import math
import time
from collections.abc import Sequence
from typing import Any

import httpx

from .._core._outcome import MAX_DELAY_MS, Delayed
from .._core._tracebacks import leaves
from .._core._types import DeadLetter, RegentError
from .._core._waiting import Interrupted
from ..rest.models.popped_message import PoppedMessage
from ._base import WorkerBase
from ._lease import Lease

HOLDS_PATH = "/api/v1/holds"
HOLD_FAILED = "hold failed, so only this job is delayed"

_REQUEST_TIMEOUT = 10  # for all attempts; the job's own delay applies even if they fail
_REMEMBERED = 5  # after this many seconds, the worker's reads of the controls show its hold
_WHOLE_TASK = ""


def holds_in(error: BaseException, already_set: Sequence[BaseException] = ()) -> list[Delayed]:
    """Return the longest request for each kind of hold in an error, or in the exception group for which it stands."""
    errors = leaves(error)
    if isinstance(error, Delayed | DeadLetter) and isinstance(error.__cause__, ExceptionGroup):
        errors += leaves(error.__cause__)
    requests = [each for each in errors if isinstance(each, Delayed) and each.hold and each.delay > 0]
    longest = {request.hold: request for request in sorted(requests, key=lambda request: request.delay)}
    return [request for request in longest.values() if request not in already_set]


def hold_members(info: PoppedMessage, request: Delayed) -> dict[str, Any]:
    delay_ms = math.ceil(min(request.delay, MAX_DELAY_MS) * 1000)  # the limit of retryAfterSeconds
    lease = {"partitionId": str(info.partition_id), "leaseId": info.lease_id, "consumerGroup": info.consumer_group}
    return lease | {"hold": request.hold, "delayMs": delay_ms}


class OwnHolds:
    """The holds that a worker has recently set."""

    def __init__(self, worker: WorkerBase):
        self._worker = worker
        self._stored_by: dict[str, float] = {}  # for each partition, the time by which the server had its hold

    def forbid(self, lease: Lease) -> bool:
        """Report, in any thread, whether a lease may have been granted before a hold that applies to it."""
        if not (stored_by := self._stored_by):
            return False
        latest = max(stored_by.get(_WHOLE_TASK, -math.inf), stored_by.get(lease.partition, -math.inf))
        return min(lease.granted, lease.renewed.monotonic) <= latest

    async def set(self, info: PoppedMessage, request: Delayed) -> None:
        """Set a hold. This must precede the ack, because it needs the lease."""
        worker, body = self._worker, hold_members(info, request)
        partition = _WHOLE_TASK if request.hold == "task" else body["partitionId"]
        self._note(partition, math.inf)
        try:
            async with asyncio.timeout(_REQUEST_TIMEOUT):
                await worker.retry(lambda: worker.request("POST", HOLDS_PATH, json=body), worker.canceled)
        except (RegentError, httpx.TransportError, TimeoutError, Interrupted) as error:
            if not (isinstance(error, RegentError) and error.status == 409):  # the ack reports a lost lease
                await worker.report(HOLD_FAILED, error, info)
        finally:
            self._note(partition, time.monotonic())

    def _note(self, partition: str, stored_by: float) -> None:
        oldest = time.monotonic() - _REMEMBERED
        self._stored_by = {key: at for key, at in self._stored_by.items() if at > oldest} | {partition: stored_by}
