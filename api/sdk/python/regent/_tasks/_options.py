"""The options of a task, and the definition of its queue that follows from them."""

import math
from collections.abc import Callable
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, TypedDict, get_args

from .._core._exchange import members
from .._core._numbers import check_numbers
from .._core._outcome import MAX_DELAY_MS
from .._core._types import Priority
from .._operations._queues import QUEUE_MODE
from .._worker._task_failure import Cancellation, Failure
from .._worker._task_retries import Retries, RetryOn, retry_test
from ._enqueue import check_key, key_partition, milliseconds

_CONFLATING_GROUP = "tasks"  # queue mode cannot conflate
_DEFAULT_BACKOFF = 5  # that of a new queue
KEY_OPTIONS = ("order_by", "one_run_per", "partition_by")

KeyFunction = Callable[..., object]


class TaskOptions(TypedDict, total=False):
    """The options of a task; see Regent.task."""

    retry_limit: int | None
    backoff: float | timedelta | None
    timeout: float | timedelta | None
    concurrency: int
    max_concurrency: int | None
    rate_limit: tuple[int, int | timedelta] | None
    priority: Priority | None
    order_by: KeyFunction | None
    one_run_per: KeyFunction | None
    partition_by: KeyFunction | None
    partition_concurrency: int | None
    partition_rate: tuple[int, int | timedelta] | None
    rollout: float | timedelta
    on_failure: Callable[[Failure[Any]], object] | None
    retry_on: RetryOn | None
    max_backoff: float | timedelta | None
    unique: bool | KeyFunction | None
    expires: float | timedelta | None
    cron: str | None
    timezone: str | None
    supplied: list[str] | tuple[str, ...] | None
    steps: bool
    mailbox: bool
    on_cancel: Callable[[Cancellation[Any]], object] | None


@dataclass(kw_only=True)
class TaskSettings:
    """Checked options. The ranges are the server's, so that a mistake is found at import and not by a request."""

    retry_limit: int | None = None
    backoff: float | None = None
    timeout: float | None = None
    concurrency: int = 10
    max_concurrency: int | None = None
    rate_limit: tuple[int, int] | None = None
    priority: Priority | None = None
    order_by: KeyFunction | None = None
    one_run_per: KeyFunction | None = None
    partition_by: KeyFunction | None = None
    partition_concurrency: int | None = None
    partition_rate: tuple[int, int] | None = None
    rollout: float = 600
    on_failure: Callable[[Failure[Any]], object] | None = None
    retry_on: RetryOn | None = None
    max_backoff: float | None = None
    unique: bool | KeyFunction | None = None
    expires: float | None = None
    cron: str | None = None
    timezone: str | None = None
    supplied: list[str] | tuple[str, ...] | None = None
    steps: bool = False
    mailbox: bool = False
    on_cancel: Callable[[Cancellation[Any]], object] | None = None

    def __post_init__(self) -> None:
        keys = [name for name in KEY_OPTIONS if getattr(self, name) is not None]
        if len(keys) > 1:
            raise ValueError(f"{keys[0]} cannot be combined with {keys[1]}")
        self._key_option = keys[0] if keys else None
        if keys and not callable(getattr(self, keys[0])):
            raise TypeError(f"{keys[0]} must be a function that returns the key of a payload")
        if self.partition_concurrency is not None and self.partition_by is None:
            raise ValueError("partition_concurrency needs partition_by")
        if self.partition_rate is not None and not keys:
            raise ValueError("partition_rate needs partition_by, order_by or one_run_per")
        self.priority_of(None)
        if whole("concurrency", self.concurrency, 1, 1_000_000) is None:
            raise TypeError("concurrency must be a whole number, not None")
        check_numbers(timeout=self.timeout, backoff=self.backoff)
        if self.timeout is not None and self.timeout <= 0:
            raise ValueError(f"timeout must be more than 0, not {self.timeout}")
        if self.backoff is not None and not 0 <= self.backoff <= MAX_DELAY_MS // 1000:
            raise ValueError(f"backoff must be from 0 to {MAX_DELAY_MS // 1000} seconds, not {self.backoff}")
        check_numbers(rollout=self.rollout)
        if self.rollout is None or not 0 <= self.rollout < 2**31 - 1:
            raise ValueError(f"rollout must be from 0 to {2**31 - 2} seconds, not {self.rollout}")
        if self.on_failure is not None and not callable(self.on_failure):
            raise TypeError("on_failure must be a function that takes a Failure")
        supplied = () if self.supplied is None else self.supplied
        if not isinstance(supplied, list | tuple) or not all(isinstance(name, str) for name in supplied):
            raise TypeError(f'supplied must be a list of names, such as ["db"], not {supplied!r}')
        if not isinstance(self.steps, bool):
            raise TypeError(f"steps must be True or False, not {self.steps!r}")
        if not isinstance(self.mailbox, bool):
            raise TypeError(f"mailbox must be True or False, not {self.mailbox!r}")
        if self.mailbox and not self.steps:
            raise ValueError("mailbox needs steps=True")
        if self.on_cancel is not None and not callable(self.on_cancel):
            raise TypeError("on_cancel must be a function that takes a Cancellation")
        if self.on_cancel and not self.steps:
            raise ValueError("on_cancel needs steps=True")
        if self.steps and self.one_run_per:
            reason = "a newer job would replace one that is halfway done; use order_by"
            raise ValueError(f"steps cannot be combined with one_run_per, because {reason}")
        self._check_job_options()
        test = None if self.retry_on is None else retry_test(self.retry_on)
        self.retries = Retries(test, self.retry_limit, self.backoff, self.max_backoff)
        backoff = self.backoff
        if self.max_backoff is not None and self.max_backoff < (_DEFAULT_BACKOFF if backoff is None else backoff):
            backoff = self.max_backoff  # the server never shortens the first delay
        self.group = _CONFLATING_GROUP if self.one_run_per else QUEUE_MODE
        self.definition = members(
            ordered=bool(self.order_by or self.one_run_per),
            conflation=True if self.one_run_per else None,
            retryLimit=whole("retry_limit", self.retry_limit, 0, 2**31 - 1),
            retryBackoffMs=None if backoff is None else milliseconds(backoff),
            retryBackoffMaxMs=None if self.max_backoff is None else milliseconds(self.max_backoff),
            maxConcurrency=whole("max_concurrency", self.max_concurrency, 1, 1_000_000),
            rateLimit=_rate("rate_limit", self.rate_limit),
            partitionConcurrency=whole("partition_concurrency", self.partition_concurrency, 1, 1000),
            partitionRate=_rate("partition_rate", self.partition_rate),
            jobs=members(
                unique=self.unique is True or None,
                needsUniqueKey=callable(self.unique) or None,
                needsPartition=bool(keys) or None,
                onCancel=bool(self.on_cancel) or None,
                mailbox=self.mailbox or None,
                priority=self.priority,
                expiresMs=self.expires and max(milliseconds(self.expires), 1),
            ),
        )

    def _check_job_options(self) -> None:
        check_numbers(max_backoff=self.max_backoff, expires=self.expires)
        if self.max_backoff is not None and not 0 < self.max_backoff <= MAX_DELAY_MS // 1000:
            most = MAX_DELAY_MS // 1000
            raise ValueError(f"max_backoff must be more than 0 and at most {most} seconds, not {self.max_backoff}")
        if self.expires is not None and self.expires <= 0:
            raise ValueError(f"expires must be more than 0, not {self.expires}")
        if not (isinstance(self.unique, bool | None) or callable(self.unique)):
            raise TypeError(f"unique must be True or a function that returns a key, not {self.unique!r}")
        for name, text in ("cron", self.cron), ("timezone", self.timezone):
            if text is not None and not (isinstance(text, str) and text.strip()):
                raise TypeError(f"{name} must be a string that is not empty, not {text!r}")
        if self.timezone and not self.cron:
            raise ValueError("timezone needs cron")

    def unique_of(self, payload: object) -> bool | str:
        """Return the unique key of a job, or whether the server must compute one."""
        return check_key("the key from unique", self.unique(payload)) if callable(self.unique) else bool(self.unique)

    def priority_of(self, given: Priority | None) -> Priority | None:
        """Return the priority of a job, which is the task's unless one is given."""
        priority = self.priority if given is None else given
        if priority is not None and priority not in get_args(Priority):
            raise ValueError(f"priority must be high, normal or low, not {priority!r}")
        if self._key_option and priority != self.priority:
            raise ValueError(f"the priority of a job cannot be combined with {self._key_option}")
        return None if self._key_option else priority  # with a key, it only ranks the task in a worker

    def partition_of(self, payload: object) -> str | None:
        """Return the partition of a job, or None if the task has no key function."""
        if not self._key_option:
            return None
        return key_partition(check_key(f"the key from {self._key_option}", getattr(self, self._key_option)(payload)))

    def loop_options(self) -> dict[str, Any]:
        """Return the options of the consume loop."""
        options: dict[str, Any] = {"concurrency": self.concurrency, "timeout": self.timeout}
        options |= {"rollout": math.ceil(self.rollout), "retries": self.retries}
        if self.one_run_per:
            options |= {"group": self.group, "conflation": True}
        if self.backoff == 0:  # a queue without a back-off leaves the delay to the loop
            options["backoff"] = 0
        return options


def in_seconds(options: TaskOptions) -> dict[str, Any]:
    """Return the options with a number in place of each timedelta."""

    def convert(value: object) -> object:
        if isinstance(value, timedelta):
            return int(seconds) if (seconds := value.total_seconds()).is_integer() else seconds
        return value

    converted: dict[str, Any] = dict(options)
    for name in converted.keys() & {"backoff", "timeout", "rollout", "max_backoff", "expires"}:
        converted[name] = convert(converted[name])
    for name in converted.keys() & {"rate_limit", "partition_rate"}:
        if isinstance(rate := converted[name], tuple | list) and len(rate) == 2:
            converted[name] = rate[0], convert(rate[1])
    return converted


def whole(name: str, value: int | None, least: int, most: int) -> int | None:
    if isinstance(value, bool) or not isinstance(value, int | None):
        raise TypeError(f"{name} must be a whole number, not {value!r}")
    if value is not None and not least <= value <= most:
        raise ValueError(f"{name} must be from {least} to {most}, not {value}")
    return value


def _rate(name: str, rate: tuple[int, int] | None) -> dict[str, int | None] | None:
    if rate is None:
        return None
    if not isinstance(rate, tuple | list) or len(rate) != 2 or None in rate:
        raise TypeError(f"{name} must be a number of jobs and a number of seconds, such as (10, 60), not {rate!r}")
    return {
        "messages": whole(f"the jobs of {name}", rate[0], 1, 1_000_000_000),
        "perSeconds": whole(f"the seconds of {name}", rate[1], 1, 31_536_000),
    }
