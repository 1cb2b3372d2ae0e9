"""Waits for all idle tasks of a worker with one request. The Go and TypeScript clients have the same rules.

A task is idle at first, and from a pop that has waited in vain until it receives a job or the server names it. Each
request has the tasks that are idle when it is sent, and is never interrupted for another. A task therefore keeps
popping until a request has it, and one that gets a job at least once in each wait never depends on a request.

The server also names a task that may have no job for this worker: on all workers when a retry is due, sometimes after a
lease is renewed, and whenever its rate limit has no tokens. The task then pops for itself until it is idle again.

After any failure, the tasks pop again. Their pops report and retry the errors.
"""

import threading
import time
from collections.abc import Callable, Sequence

from .._core._exchange import Exchange, Request, members
from .._transport._hangup import WORKER, Hangup
from ._options import Options

# A request waits as long as the shortest of the tasks' pops, within these limits.
_SHORTEST_WAIT, _LONGEST_WAIT = 1, 20
_PAUSE = 60  # how long the tasks pop for themselves after a request has failed


class IdleTasks:
    """The loops of any thread use it. start must run the method requests in the background."""

    def __init__(self, tasks: Sequence[Options], start: Callable[[IdleTasks], object]):
        self.hangup: Hangup | None = None  # ends the request of the synchronous client
        self._start = start
        self._groups = {task.queue: members(queue=task.queue, consumerGroup=task.group) for task in tasks}
        self._wait = max(min(_LONGEST_WAIT, *(task.wait for task in tasks)), _SHORTEST_WAIT)
        self._lock = threading.Lock()
        self._idle: dict[str, Callable[[], None]] = dict.fromkeys(self._groups, lambda: None)  # with what wakes each
        self._covered: set[str] = set()  # the tasks of the running request, if there is one
        self._paused_until = 0.0
        self._closed = False

    def mark_busy(self, task: str) -> None:
        """Record that a task has received jobs."""
        with self._lock:
            self._idle.pop(task, None)

    def park(self, task: str, wake: Callable[[], None]) -> bool:
        """Record that the pop of a task has waited in vain. Report whether the next may wait until wake is called."""
        with self._lock:
            self._idle[task] = wake
            starts = not self._covered and self._cover()
            covered = task in self._covered
        if starts:
            self._start(self)
        return covered

    def close(self) -> None:
        self._closed = True
        if self.hangup:
            self.hangup.request()

    def requests(self) -> Exchange[None]:
        """Send requests for as long as a task is idle."""
        more = True
        while more:
            ready = yield from self._request()
            with self._lock:
                if ready is None:
                    self._paused_until = time.monotonic() + _PAUSE
                for task in [task for task in self._idle if ready is None or task in ready]:
                    self._idle.pop(task)()
                more = self._cover()

    def _cover(self) -> bool:
        """Choose the tasks of the next request, and report whether there should be one. This needs the lock."""
        self._covered = set() if self._closed or time.monotonic() < self._paused_until else set(self._idle)
        return bool(self._covered)

    def _request(self) -> Exchange[set[str] | None]:
        """Return the queues that the server names. An early response without any is a failure: it is stopping."""
        body = {"groups": [self._groups[task] for task in self._covered], "timeoutMs": int(1000 * self._wait)}
        extensions, sent = {WORKER: self.hangup or Hangup()}, time.monotonic()
        try:
            response = yield Request("/api/v1/wait", body, wait=self._wait, extensions=extensions)
            ready = {group["queue"] for group in response["ready"]}
        except Exception:
            return None
        return ready if ready or time.monotonic() - sent >= self._wait / 2 else None
