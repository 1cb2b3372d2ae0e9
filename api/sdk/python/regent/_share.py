"""Limits leasing ahead in a group that has maxConcurrency."""

import contextlib
import math
import sys
import time
from typing import TYPE_CHECKING

import httpx

from ._queues import group_path
from ._types import RegentError
from ._waiting import Interrupted

if TYPE_CHECKING:
    from ._worker import Worker

_INTERVAL = 5  # how many seconds a worker relies on its group's maxConcurrency before it asks again
# The part of maxConcurrency that one worker may lease ahead. A waiting lease uses one of the group's slots, which
# another worker could use to run a handler.
_DIVISOR = 16


class Share:
    """The number of leases that a worker may take ahead."""

    def __init__(self, worker: "Worker"):
        self.leases = sys.maxsize
        self._worker = worker
        self._checked = -math.inf

    def due(self) -> bool:
        """Report whether the worker could lease ahead and has not read the limit recently."""
        return self._worker.scheduler.pace.ahead > 0 and time.monotonic() - self._checked >= _INTERVAL

    async def refresh(self) -> None:
        """Read the limit. Errors are ignored: an older server has no limits, and the next pop reports any other."""
        worker = self._worker
        path = group_path(worker.options.queue, worker.options.group) + "/controls"
        with contextlib.suppress(RegentError, httpx.TransportError, Interrupted):
            response = await worker.stopping.limit(worker.request("GET", path, timeout=1))
            self.leases = (response.json()["maxConcurrency"] or sys.maxsize) // _DIVISOR
        self._checked = time.monotonic()
