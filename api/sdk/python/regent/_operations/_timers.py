"""Timers, which push a message at a later time."""

import base64
from collections.abc import Mapping
from datetime import UTC, datetime
from typing import Any

from .._core._encoding import encode_json, to_text
from .._core._exchange import Caller, Exchange, Request, Resource, awaitable, blocking, members, segment, single
from .._core._headers import with_middleware
from .._core._items import copy_headers, timer_headers
from .._core._numbers import check_numbers
from .._core._types import Priority
from ..rest.models.timer import Timer
from ..rest.models.timer_lookup import TimerLookup
from ..rest.models.timer_result import TimerResult

_PATH = "/api/v1/timers"


def deliver_at(delay: float | None, at: datetime | None) -> str | None:
    """Check that a timer has either a delay or a time, and return the latter as text."""
    if (delay is None) == (at is None):
        raise TypeError("a timer must have either delay or at")
    return None if at is None else time_text("at", at)


def time_text(name: str, at: datetime) -> str:
    if not isinstance(at, datetime):
        raise TypeError(f"{name} must be a datetime, not {type(at).__name__}")
    if at.utcoffset() is None:
        raise ValueError(f"{name} must have a time zone: set its tzinfo, or call astimezone() if it is local time")
    return at.astimezone(UTC).isoformat()


def schedule_operation(
    queue: str,
    key: str,
    value: Any,
    delay: float | None,
    at: datetime | None,
    partition: str | None,
    id: str | None,
    headers: Mapping[str, str] | None,
    priority: Priority | None,
) -> dict[str, Any]:
    """Return the operation that schedules a timer."""
    check_numbers(delay=delay)
    operation = members(op="schedule", queue=queue, timerKey=to_text("key", key), deliverAt=deliver_at(delay, at))
    if delay is not None:
        operation["delayMs"] = delay * 1000
    headers = copy_headers(headers, priority)
    message = members(partition=to_text("partition", partition), txn=to_text("id", id) or None, headers=headers)
    return operation | message | {"payload": base64.b64encode(encode_json(value)).decode()}


class _QueueTimers(Resource):
    def __init__(self, client: Caller, queue: str):
        super().__init__(client)
        self.queue = queue


def _schedule(
    self: _QueueTimers,
    key: str,
    value: Any,
    *,
    delay: float | None = None,
    at: datetime | None = None,
    partition: str | None = None,
    id: str | None = None,
    headers: Mapping[str, str] | None = None,
    priority: Priority | None = None,
    message_key: str | None = None,
) -> Exchange[TimerResult]:
    """Push value after delay seconds or at a time, with id as its transaction id. Replaces a timer with this key.

    at must have a time zone, and refers to the database's clock. A past time is due at once. message_key is the key
    of the message, as Item.key is in a push.
    """
    headers = timer_headers(headers, message_key)
    operation = schedule_operation(self.queue, key, value, delay, at, partition, id, headers, priority)
    send = single(Request(_PATH, {"operations": [operation]}))
    response = yield from with_middleware(self._middleware, [operation], send)
    return TimerResult.from_dict(response["results"][0])


def _cancel(self: _QueueTimers, key: str) -> Exchange[bool]:
    """Cancel a timer. Return False if it does not exist, which includes that it has fired."""
    response = yield Request(
        _PATH, {"operations": [{"op": "cancel", "queue": self.queue, "timerKey": to_text("key", key)}]}
    )
    return bool(response["results"][0]["ok"])


def _get(self: _QueueTimers, key: str) -> Exchange[TimerLookup | None]:
    """Return a pending timer, with its stored payload in base64, or None."""
    response = yield Request(f"{_PATH}/{segment(self.queue)}/{segment(key)}", repeatable=True)
    return TimerLookup.from_dict(response) if response["found"] else None


def _list(
    self: _QueueTimers, prefix: str = "", *, after: str | None = None, limit: int | None = None
) -> Exchange[list[Timer]]:
    """Return the pending timers whose keys start with prefix, in byte order: all of them, or at most limit."""
    check_numbers(limit=limit)
    timers: list[Timer] = []
    while True:
        params = members(prefix=prefix or None, after=after, limit=min(limit or 1000, 1000))
        page = yield Request(f"{_PATH}/{segment(self.queue)}", params=params, repeatable=True)
        timers += map(Timer.from_dict, page["rows"])
        after = page["nextAfter"]
        if after is None or (limit is not None and len(timers) >= limit):
            return timers[:limit]


class Timers(_QueueTimers):
    """The timers of one queue; see Regent.timers."""

    schedule = blocking(_schedule)
    cancel = blocking(_cancel)
    get = blocking(_get)
    list = blocking(_list)


class AsyncTimers(_QueueTimers):
    """The timers of one queue; see AsyncRegent.timers."""

    schedule = awaitable(_schedule)
    cancel = awaitable(_cancel)
    get = awaitable(_get)
    list = awaitable(_list)
