"""The ways in which a handler can ask for a later delivery, and its timeout."""

import contextlib
import contextvars
import math
import time
from collections.abc import Iterator
from datetime import timedelta

MAX_DELAY_MS = 2**31 - 1

deadline = contextvars.ContextVar("regent.deadline", default=math.inf)
"""When the current handler times out, as time.monotonic counts."""


class Delayed(Exception):
    """A request to redeliver a message after delay seconds."""

    def __init__(self, delay: float | timedelta, text: str = ""):
        super().__init__(delay, text)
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
    """Raised by a handler to fail the attempt and have the message redelivered after delay, not the back-off."""

    __module__ = "regent"  # dead letters show it


class Postpone(Delayed):
    """Raised by a handler to have the message redelivered after delay with the same attempt.

    No failure is counted. The rest of its partition waits too.
    """


class HandlerTimeout(TimeoutError):
    """The error of a handler that has run for longer than the timeout of its consumer."""

    __module__ = "regent"  # dead letters show it


class JobCanceled(Exception):
    """Takes the place of the CancelledError of a handler whose job has been canceled. A plain handler can raise it."""

    __module__ = "regent"


@contextlib.contextmanager
def time_limit(seconds: float) -> Iterator[float]:
    """Yield the deadline, and raise HandlerTimeout if the block ends after it, however it ends."""
    end, text = time.monotonic() + seconds, f"the handler timed out after {seconds:g} s"
    deadline.set(end)
    try:
        yield end
    except Exception as error:
        if not end_time_limit():
            raise HandlerTimeout(text) from error
        raise
    else:
        if not end_time_limit():
            raise HandlerTimeout(text)
    finally:
        deadline.set(math.inf)


def end_time_limit() -> bool:
    """Report whether the application's function has ended in time. If so, what follows it cannot time out."""
    if is_in_time := time.monotonic() < deadline.get():
        deadline.set(math.inf)
    return is_in_time
