"""Notices when the method wait of a synchronous client's job blocks the event loop of a worker."""

import functools
import logging
import time

from .._core._event_loops import running_loop
from .._worker._own_ack import dispatchers

STUCK_TIME = 10.0
"""For how many seconds another worker may still take a job that this one cannot run."""

_REMEDY = "use await asyncio.to_thread(job.wait), or a task of an AsyncRegent"

_log = logging.getLogger("regent")


class BlockingWait:
    """One call of wait for a job of a task."""

    def __init__(self, task: str):
        self._task, self._stuck_since = task, time.monotonic()

    def check(self, state: str, holder: str | None) -> None:
        """Raise RuntimeError if the unfinished job has long needed the event loop that the caller is blocking."""
        if not (loop := running_loop()):
            return
        workers = [dispatcher._worker for dispatcher in dispatchers.copy()]
        names = {worker.options.queue: worker.options.name for worker in workers if worker.loop is loop}
        if len(names) > 1 or self._task in names:
            _warn(self._task)
        if self._task not in names or not (state == "pending" or (state == "running" and holder == names[self._task])):
            self._stuck_since = time.monotonic()
        elif time.monotonic() - self._stuck_since >= STUCK_TIME:
            raise RuntimeError(f"wait blocks the event loop that must run the job of task {self._task!r}: {_REMEDY}")


@functools.cache
def _warn(task: str) -> None:
    _log.warning("regent: waiting for a job of task %r blocks a worker's event loop: %s", task, _REMEDY)
