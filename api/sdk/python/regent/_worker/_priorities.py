"""Keeps a request at the server while tasks compete for slots. The Go and TypeScript clients do the same.

A task that waits for a slot does not pop, so only this shows it an urgent job behind its backlog. The pops report any
outage.
"""

import time
from collections.abc import Mapping

from .._core._exchange import Exchange, Request, members
from .._transport._hangup import WORKER, Hangup
from ._slots import Slots

_WAIT = 2  # how long a request waits for an urgent job, and how long the next is delayed after a failure


class Priorities:
    """Run the method requests in the background whenever begin returns true."""

    def __init__(self, slots: Slots, groups: Mapping[str, str | None]):
        self.hangup: Hangup | None = None  # ends the request of the synchronous client
        self._slots, self._groups = slots, groups  # by task
        self._is_running = self._is_closed = False
        self._due = 0.0

    def begin(self) -> bool:
        begins = not self._is_running and time.monotonic() >= self._due and bool(self._slots.contestants())
        if begins:
            self._is_running = True
        return begins

    def close(self) -> None:
        self._is_closed = True
        if self.hangup:
            self.hangup.request()

    def requests(self) -> Exchange[None]:
        """Send requests for as long as tasks compete for slots."""
        while not self._is_closed and time.monotonic() >= self._due and (contestants := self._slots.contestants()):
            shares = {share.task: share for share, _ in contestants}
            tasks = [
                members(queue=share.task, consumerGroup=self._groups[share.task], priority=priority)
                for share, priority in contestants
            ]
            body, extensions = {"tasks": tasks, "timeoutMs": 1000 * _WAIT}, {WORKER: self.hangup or Hangup()}
            self._due = time.monotonic() + _WAIT
            try:
                response = yield Request("/api/v1/wait/priorities", body, wait=_WAIT, extensions=extensions)
                for task in response["tasks"]:
                    shares[task["queue"]].note_ready(task["priority"])
                    self._due = 0
            except Exception:
                break
        self._is_running = False
