"""Decides what the watch of a job yields, and when it asks again."""

import math
import time

from .._core._numbers import check_numbers

_FIRST_POLL, _MAX_POLL = 0.1, 1


class Watch:
    def __init__(self, task: str, timeout: float | None, unseen_for: float):
        check_numbers(timeout=timeout, unlimited=True)
        self._task, self._timeout, self._delay = task, timeout, 0.0
        self.end = math.inf if timeout is None else time.monotonic() + timeout
        self._unseen_until = time.monotonic() + unseen_for
        self._latest: object = None
        self.is_over = False

    def is_news(self, state: str, attempts: int | None, progress: object, output_pending: bool) -> bool:
        """Report whether a status differs from the latest. A job is not over until its result is stored."""
        if output_pending or (state == "unknown" and time.monotonic() < self._unseen_until):
            return False
        if (seen := (state, attempts, progress)) == self._latest:
            return False
        self._latest, self._delay, self._unseen_until = seen, 0, 0
        self.is_over = state in ("completed", "dead_letter", "canceled", "unknown")
        return True

    def next_delay(self) -> float:
        if (left := self.end - time.monotonic()) <= 0:
            raise TimeoutError(f"the job of task {self._task!r} has not finished after {self._timeout or 0:g} s")
        self._delay = min(max(1.5 * self._delay, _FIRST_POLL), _MAX_POLL)
        return min(self._delay, left)
