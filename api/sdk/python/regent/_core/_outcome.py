"""The ways in which a handler can ask for a later delivery, and its timeout."""

import contextlib
import contextvars
import math
import time
from collections.abc import Iterator
from datetime import timedelta
from typing import Literal

MAX_DELAY_MS = 2**31 - 1


class Delayed(Exception):
    """A request to redeliver a message after delay seconds."""

    hold: Literal["task", "key"] | None = None
    """Keeps all jobs of the task, or those with this job's partition key, from starting on any worker during the delay.

    Running jobs finish, and waiting ones use no attempt. A hold is extended and never shortened. Resuming the task
    lifts it.
    """

    def __init__(self, delay: float | timedelta, text: str = "", *, hold: Literal["task", "key"] | None = None):
        if hold not in ("task", "key", None):
            raise ValueError(f'hold must be "task", "key" or None, not {hold!r}')
        super().__init__(delay, text)
        self.hold = hold
        self.delay, self._text = delay.total_seconds() if isinstance(delay, timedelta) else float(delay), text

    def __str__(self) -> str:
        return self._text or f"in {self.delay:g} s"

    @property
    def delay_ms(self) -> int:
        """The delay within the range of retryAfterMs, which ends at 24 days."""
        return math.ceil(min(self.delay * 1000, MAX_DELAY_MS)) if self.delay > 0 else 0

    def _ack_members(self) -> dict[str, int]:
        """Return the members of an ack that ask for the delay."""
        if self.delay * 1000 > MAX_DELAY_MS:
            return {"retryAfterSeconds": math.ceil(min(self.delay, 2**31 - 1))}
        return {"retryAfterMs": self.delay_ms}


class RetryAfter(Delayed):
    """Raised by a handler to fail the attempt and have the message redelivered after delay, not the back-off.

    With hold, the other jobs of the "task" or of its "key" wait too.
    """

    __module__ = "regent"  # dead letters show it


class Postpone(Delayed):
    """Raised by a handler to have the message redelivered after delay with the same attempt.

    No failure is counted. The rest of an ordered partition waits too. With hold, so do the other jobs of the "task"
    or of its "key".
    """


class HandlerTimeout(TimeoutError):
    """The error of a handler or a step that has run for longer than its timeout."""

    __module__ = "regent"  # dead letters show it


class JobCanceled(Exception):
    """Takes the place of the CancelledError of a handler whose job has been canceled. A plain handler can raise it."""

    __module__ = "regent"


class TimeLimit:
    """The timeout of one call of a handler, or of one step. All threads and tasks of that call share it."""

    was_told = False
    """The function has been interrupted or told to stop, so it may have skipped work even if it returns."""

    def __init__(self, subject: str, seconds: float):
        self._subject, self._seconds = subject, seconds
        self.end = time.monotonic() + seconds

    def left(self) -> float:
        return self.end - time.monotonic()

    def has_passed(self) -> bool:
        return self.left() <= 0

    def tell(self) -> None:
        self.was_told = True

    def expire(self) -> None:
        """Follow a timer of the event loop, which can fire a little early."""
        self.end = min(self.end, time.monotonic())

    def error(self) -> HandlerTimeout:
        return HandlerTimeout(f"{self._subject} timed out after {self._seconds:g} s")


NO_LIMIT = TimeLimit("", math.inf)

job_limit = contextvars.ContextVar("regent.job_limit", default=NO_LIMIT)
step_limit = contextvars.ContextVar("regent.step_limit", default=NO_LIMIT)


def passed_limit() -> TimeLimit | None:
    """Return the limit of the running handler or step that has passed first, if any has."""
    limit = min(job_limit.get(), step_limit.get(), key=lambda limit: limit.end)
    return limit if limit.has_passed() else None


@contextlib.contextmanager
def time_limit(seconds: float) -> Iterator[TimeLimit]:
    """Raise HandlerTimeout if the block ends too late, unless it succeeds without having been told."""
    job_limit.set(limit := TimeLimit("the handler", seconds))
    try:
        yield limit
    except Exception as error:
        if not end_time_limit(has_returned=False):
            raise limit.error() from error
        raise
    else:
        if not end_time_limit(has_returned=True):
            raise limit.error()
    finally:
        job_limit.set(NO_LIMIT)


def end_time_limit(*, has_returned: bool) -> bool:
    """Report whether the ending of the application's function counts. If so, what follows it cannot time out."""
    limit = job_limit.get()
    if counts := not limit.has_passed() or (has_returned and not limit.was_told):
        job_limit.set(NO_LIMIT)
    return counts
