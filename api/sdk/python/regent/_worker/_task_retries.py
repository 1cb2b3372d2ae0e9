"""Decides what follows a failed attempt at a job of a task."""

import logging
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, Literal

from .._core._outcome import Delayed
from .._core._tracebacks import leaves
from .._core._types import DeadLetter, Message
from .._django_support._django import is_lost_connection
from ._groups import retry_after

RetryOn = type[BaseException] | tuple[type[BaseException], ...] | Callable[[Any], object]

Verdict = Literal["retry", "repeat", "last", "reject"]
"""repeat delivers the job again without counting a failure. After last and reject, it is a dead letter."""

_DEFAULT_LIMIT = 12  # that of a new queue
_DEFAULT_BACKOFF, _DEFAULT_MAX_BACKOFF = 5.0, 3600.0  # likewise, in seconds
_REPEAT_DELAY_MS = 8000  # pgbouncer refuses connections for up to 15 seconds after its database is back
_REPEATS = 2  # a job that crashes its worker is also delivered three times
_STOP_REPEATS = 10  # the same for stops, because a job may itself be what stops its workers
_SIGNAL_SPREAD = 0.25  # a signal that is sent to all processes of a machine has reached each of them in this time
_SIGNAL_DELAY = 0.05  # a process has run the handler of its own signal in this time

_log = logging.getLogger("regent")


def retry_test(retry_on: RetryOn) -> Callable[[BaseException], object]:
    """Return the option retry_on as a function. It accepts an exception group if it accepts each error in that."""
    classes: Any = tuple(retry_on) if isinstance(retry_on, tuple | list) else (retry_on,)
    if all(isinstance(each, type) and issubclass(each, BaseException) for each in classes):
        return lambda error: isinstance(error, classes) or all(isinstance(each, classes) for each in _judged(error))
    if isinstance(retry_on, type | tuple) or not callable(retry_on):
        raise TypeError(f"retry_on must be an exception class, a tuple of them or a function, not {retry_on!r}")
    return lambda error: all(map(retry_on, _judged(error)))


def _judged(error: BaseException) -> list[BaseException]:
    return [each for each in leaves(error) if not isinstance(each, Delayed)]


@dataclass(frozen=True)
class Retries:
    """The options of a task that concern a failure."""

    test: Callable[[BaseException], object] | None
    limit: int | None
    backoff: float | None
    max_backoff: float | None

    def verdict(self, error: BaseException, message: Message) -> Verdict:
        attempt, last_attempt = message.attempt, message.last_attempt
        if isinstance(error, DeadLetter):
            return "reject"
        if message._step_retry:  # the server has decided
            return "retry"
        if is_lost_connection(error):  # like a crash, it says nothing about the job
            limit = _DEFAULT_LIMIT if self.limit is None else self.limit
            if last_attempt and attempt <= limit + _REPEATS:
                return "repeat"
        elif not last_attempt and not self.accepts(error):
            return "reject"
        return "last" if last_attempt else "retry"

    def wait_for_stop(self, error: BaseException, attempt: int, seconds: float) -> float | None:
        """Return how soon the worker must be stopping for a job that would fail for good to run again, if it may.

        The same signal may have ended a subprocess of the job, even before it has reached the worker. The wait is
        shorter after a call of fewer seconds, so that jobs which fail at once hold their slots only briefly.
        """
        limit = _DEFAULT_LIMIT if self.limit is None else self.limit
        if isinstance(error, DeadLetter) or not isinstance(error, Exception) or attempt > limit + _STOP_REPEATS:
            return None
        return min(_SIGNAL_DELAY + seconds, _SIGNAL_SPREAD)

    @property
    def repeat_delay_ms(self) -> int:
        return 0 if self.backoff == 0 else _REPEAT_DELAY_MS

    def estimate_delay(self, error: BaseException, attempt: int) -> float:
        """Return the seconds until the next attempt, for the log. The server decides them, and adds jitter."""
        if request := retry_after(error):
            return request.delay
        first = _DEFAULT_BACKOFF if self.backoff is None else self.backoff
        return min(first * 2.0 ** min(attempt - 1, 31), self.max_backoff or max(first, _DEFAULT_MAX_BACKOFF))

    def deciding(self, error: BaseException) -> BaseException:
        """Return the error in an exception group that says most about the verdict, or else the error itself."""
        errors = leaves(error)
        return min(errors, key=lambda e: (not isinstance(e, DeadLetter), len(errors) == 1 or self.accepts(e)))

    def accepts(self, error: BaseException) -> bool:
        if self.test is None or not isinstance(error, Exception):
            return True
        try:
            return bool(self.test(error))
        except Exception:
            _log.exception("regent: retry_on has failed, so the job is retried")
            return True
