"""Schedules, which push a message at the times of a cron expression."""

from collections.abc import Mapping
from typing import Any, Literal

from .._core._encoding import to_text
from .._core._exchange import Caller, Exchange, Request, Resource, awaitable, blocking, members, segment
from .._core._http import warn_once
from .._core._items import copy_headers
from .._core._types import Priority
from ..rest.models.periodic_schedule import PeriodicSchedule
from ..rest.models.schedule_firing import ScheduleFiring

_PATH = "/api/v1/schedules"


def _path(queue: str, name: str) -> str:
    return f"{_PATH}/{segment(queue)}/{segment(name)}"


def set_request(
    queue: str,
    name: str,
    cron: str,
    value: Any,
    timezone: str | None,
    partition: str | None,
    headers: Mapping[str, str] | None,
    catch_up: str | None,
    paused: bool | None,
    priority: Priority | None,
    message_key: str | None,
) -> Request:
    """Return the request that sets a schedule."""
    body = members(cron=cron, timezone=timezone, partition=partition, catchUp=catch_up, paused=paused)
    body |= members(messageKey=to_text("message_key", message_key))
    body |= {"payload": value, "headers": copy_headers(headers, priority) or {}}
    return Request(_path(queue, name), body, repeatable=True, method="PUT")


class _QueueSchedules(Resource):
    def __init__(self, client: Caller, queue: str):
        super().__init__(client)
        self.queue = queue

    def _path(self, name: str) -> str:
        return _path(self.queue, name)


def _set(
    self: _QueueSchedules,
    name: str,
    cron: str,
    value: Any,
    *,
    timezone: str | None = None,
    partition: str | None = None,
    headers: Mapping[str, str] | None = None,
    priority: Priority | None = None,
    catch_up: Literal["latest", "all", "none"] | None = None,
    paused: bool | None = None,
    message_key: str | None = None,
) -> Exchange[PeriodicSchedule]:
    """Push value at the times of cron. The same definition changes nothing, so every worker can call this at start-up.

    If paused is None, a new schedule is active and an existing one keeps its state. message_key is the key of each
    message, as Item.key is in a push.
    """
    request = set_request(
        self.queue, name, cron, value, timezone, partition, headers, catch_up, paused, priority, message_key
    )
    return (yield from _send(request))


def set_for_task(queue: str, name: str, body: dict[str, Any]) -> Exchange[PeriodicSchedule]:
    """Set a schedule with the options of the task's code, which take precedence over its stored definition."""
    return _send(Request(_path(queue, name), body | {"applyDefinition": False}, repeatable=True, method="PUT"))


def _send(request: Request) -> Exchange[PeriodicSchedule]:
    """Set a schedule, and log its warnings."""
    response = yield request
    for text in response.get("warnings", ()):
        warn_once(f"a schedule of queue {response['queue']!r} has a warning: {text}")
    return PeriodicSchedule.from_dict(response)


def _get(self: _QueueSchedules, name: str) -> Exchange[PeriodicSchedule | None]:
    """Return a schedule with its payload, or None."""
    response = yield Request(self._path(name), repeatable=True, missing_ok=True)
    return None if response is None else PeriodicSchedule.from_dict(response)


def _list(self: _QueueSchedules) -> Exchange[list[PeriodicSchedule]]:
    """Return the schedules in byte order of their names, without payloads."""
    schedules: list[PeriodicSchedule] = []
    after = None
    while True:
        page = yield Request(_PATH, params=members(queue=self.queue, after=after), repeatable=True)
        schedules += map(PeriodicSchedule.from_dict, page["schedules"])
        after = page.get("next")
        if after is None:
            return schedules


def _pause(self: _QueueSchedules, name: str) -> Exchange[PeriodicSchedule]:
    """Stop a schedule. The times that pass until resume never fire."""
    return PeriodicSchedule.from_dict((yield Request(self._path(name) + "/pause", repeatable=True, method="POST")))


def _resume(self: _QueueSchedules, name: str) -> Exchange[PeriodicSchedule]:
    """Continue a paused schedule with its next time."""
    return PeriodicSchedule.from_dict((yield Request(self._path(name) + "/resume", repeatable=True, method="POST")))


def _fire(self: _QueueSchedules, name: str) -> Exchange[ScheduleFiring]:
    """Send the message of a schedule now, in addition to its regular times."""
    return ScheduleFiring.from_dict((yield Request(self._path(name) + "/fire", method="POST")))


def _delete(self: _QueueSchedules, name: str) -> Exchange[bool]:
    """Delete a schedule. Return False if there was none."""
    response = yield Request(self._path(name), method="DELETE")
    return bool(response["deleted"])


class Schedules(_QueueSchedules):
    """The periodic schedules of one queue; see Regent.schedules."""

    set = blocking(_set)
    get = blocking(_get)
    list = blocking(_list)
    pause = blocking(_pause)
    resume = blocking(_resume)
    fire = blocking(_fire)
    delete = blocking(_delete)


class AsyncSchedules(_QueueSchedules):
    """The periodic schedules of one queue; see AsyncRegent.schedules."""

    set = awaitable(_set)
    get = awaitable(_get)
    list = awaitable(_list)
    pause = awaitable(_pause)
    resume = awaitable(_resume)
    fire = awaitable(_fire)
    delete = awaitable(_delete)
