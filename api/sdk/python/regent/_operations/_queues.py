"""The administration of queues and consumer groups."""

from collections import Counter
from typing import Any

from .._core._exchange import Caller, Exchange, Request, Resource, awaitable, blocking, members, segment
from .._core._numbers import check_numbers
from ..rest.models.configure_options import ConfigureOptions
from ..rest.models.configure_response import ConfigureResponse
from ..rest.models.group_controls_type_0 import GroupControlsType0 as GroupControls
from ..rest.models.queue_pause import QueuePause
from ..rest.models.redrive_response import RedriveResponse
from ..rest.types import UNSET, Unset

QUEUE_MODE = "__QUEUE_MODE__"  # the server's name for the absence of a group


def group_path(queue: str, group: str | None) -> str:
    """Return the path of a group on a queue."""
    return f"/api/v1/consumer-groups/{segment(group or QUEUE_MODE)}/queues/{segment(queue)}"


class _Group(Resource):
    def __init__(self, client: Caller, queue: str, name: str | None):
        super().__init__(client)
        self.queue, self.name = queue, name
        self._path = group_path(queue, name)


def _controls(self: _Group) -> Exchange[GroupControls]:
    """Return the group's pause and limits."""
    return GroupControls.from_dict((yield Request(f"{self._path}/controls", repeatable=True)))


def _set_controls(
    self: _Group,
    *,
    paused: bool | Unset | None = UNSET,
    max_concurrency: int | Unset | None = UNSET,
    rate_limit: tuple[int, int] | Unset | None = UNSET,
    partition_concurrency: int | Unset | None = UNSET,
    partition_rate: tuple[int, int] | Unset | None = UNSET,
) -> Exchange[GroupControls]:
    """Change the controls and return all of them. An absent argument is kept, and None resets it.

    rate_limit is a number of messages and the number of seconds in which they may be delivered. partition_rate is the
    same for each partition, and partition_concurrency limits the leases of each partition of an unordered queue.
    """
    for name, limit in {"max_concurrency": max_concurrency, "partition_concurrency": partition_concurrency}.items():
        check_numbers(unlimited=False, **{name: None if isinstance(limit, Unset) else limit})
    body: dict[str, Any] = {
        "paused": paused,
        "maxConcurrency": max_concurrency,
        "rateLimit": _rate("rate_limit", rate_limit),
        "partitionConcurrency": partition_concurrency,
        "partitionRate": _rate("partition_rate", partition_rate),
    }
    body = {name: value for name, value in body.items() if not isinstance(value, Unset)}
    return GroupControls.from_dict((yield Request(f"{self._path}/controls", body, repeatable=True, method="PUT")))


def _rate(name: str, rate: tuple[int, int] | Unset | None) -> object:
    """Check the argument with that name, and return it as a request has it."""
    for number in rate if isinstance(rate, tuple | list) else [rate]:
        check_numbers(unlimited=False, **{name: None if isinstance(number, Unset | dict) else number})
    return dict(zip(("messages", "perSeconds"), rate, strict=True)) if isinstance(rate, tuple | list) else rate


def _dead_letter(self: _Group, partition: str, offset: int, reason: str | None = None) -> Exchange[None]:
    """Make the message that blocks a partition a dead letter.

    It fails with status 409 unless offset is still that of the group's next message.
    """
    check_numbers(offset=offset)
    yield Request(f"{self._path}/partitions/{segment(partition)}/dead-letter", members(offset=offset, reason=reason))


class Group(_Group):
    """One consumer group on one queue; see Queue.group."""

    controls = blocking(_controls)
    set_controls = blocking(_set_controls)
    dead_letter = blocking(_dead_letter)


class AsyncGroup(_Group):
    """One consumer group on one queue; see AsyncQueue.group."""

    controls = awaitable(_controls)
    set_controls = awaitable(_set_controls)
    dead_letter = awaitable(_dead_letter)


class _Queue(Resource):
    def __init__(self, client: Caller, name: str):
        super().__init__(client)
        self.name = name
        self._path = f"/api/v1/resources/queues/{segment(name)}"


def _configure(
    self: _Queue, /, options: ConfigureOptions | None = None, **keywords: Any
) -> Exchange[ConfigureResponse]:
    """Create the queue or change its options. An absent option keeps its value, and None resets it.

    Give the options as keywords, such as retry_limit=2; ConfigureOptions lists them. The result's warnings name the
    options that have no effect.
    """
    if options and not hasattr(options, "to_dict"):
        raise TypeError("give the options as keywords, such as retry_limit=2")
    values = (options.to_dict() if options else {}) | ConfigureOptions(**keywords).to_dict()
    # The server knows which options are numbers, and rejects text for them.
    check_numbers(unlimited=False, **{name: value for name, value in values.items() if isinstance(value, float)})
    body = {"queue": self.name, "options": values}
    return ConfigureResponse.from_dict((yield Request("/api/v1/configure", body, repeatable=True)))


def _pause(self: _Queue) -> Exchange[QueuePause]:
    """Stop deliveries to all groups. Pushes and acks continue."""
    return QueuePause.from_dict((yield Request(f"{self._path}/pause", repeatable=True, method="POST")))


def _resume(self: _Queue) -> Exchange[QueuePause]:
    """End a pause. Groups that were paused separately stay paused."""
    return QueuePause.from_dict((yield Request(f"{self._path}/resume", repeatable=True, method="POST")))


def _redrive(
    self: _Queue,
    *,
    group: str | None = None,
    partition: str | None = None,
    id: str | None = None,
    error: str | None = None,
    all_groups: bool = False,
) -> Exchange[RedriveResponse]:
    """Push again the selected dead letters that exist now, and return the totals.

    id is a transaction id, and error is text that the dead letter's error must contain. Each message is delivered only
    to the group that failed. With all_groups, every group receives it, including those that have already handled it.
    """
    body = members(queue=self.name, consumerGroup=group, partition=partition, transactionId=id, error=error)
    body |= members(allGroups=all_groups or None)
    # The database's time is the upper bound, so that a message that fails again is not redriven again.
    body["to"] = (yield Request("/api/v1/dlq/summary", params={"queue": self.name}, repeatable=True))["at"]
    counts: Counter[str] = Counter()
    kept = []
    while True:
        step = yield Request("/api/v1/dlq/redrive", body, repeatable=True)
        counts.update({name: step[name] for name in ("moved", "duplicate", "failed", "busy", "gone")})
        kept += step["kept"]
        if not step.get("next"):
            return RedriveResponse.from_dict({**counts, "kept": kept})
        body["after"] = step["next"]


class Queue(_Queue):
    """Administers one queue; see Regent.queue."""

    configure = blocking(_configure)
    pause = blocking(_pause)
    resume = blocking(_resume)
    redrive = blocking(_redrive)

    def group(self, name: str | None = None) -> Group:
        """Return a consumer group, which need not exist yet. Without a name it is that of queue mode."""
        return Group(self, self.name, name)


class AsyncQueue(_Queue):
    """Administers one queue; see AsyncRegent.queue."""

    configure = awaitable(_configure)
    pause = awaitable(_pause)
    resume = awaitable(_resume)
    redrive = awaitable(_redrive)

    def group(self, name: str | None = None) -> AsyncGroup:
        """Return a consumer group, which need not exist yet. Without a name it is that of queue mode."""
        return AsyncGroup(self, self.name, name)
