"""The schedules that an application sets for a task at run time."""

from collections.abc import Mapping, Sequence
from typing import Any, Literal, TypedDict

from .._core._exchange import Exchange, members
from .._core._items import copy_headers
from .._operations import _periodic
from ..rest.models.periodic_schedule import PeriodicSchedule
from . import _definition
from ._celery_names import no_option
from ._task import BaseTask


class ScheduleOptions(TypedDict, total=False):
    """See Task.set_schedule."""

    args: Sequence[Any]
    kwargs: Mapping[str, Any] | None
    timezone: str | None
    catch_up: Literal["latest", "all", "none"] | None
    paused: bool | None


def arguments_of(options: ScheduleOptions) -> tuple[tuple[Any, ...], dict[str, Any]]:
    if not isinstance(args := options.get("args", ()), list | tuple):
        raise TypeError(f"args must be a list of arguments, not {type(args).__name__}")
    return tuple(args), dict(options.get("kwargs") or {})


def set_schedule(
    task: BaseTask[Any, Any], name: str, cron: str, options: ScheduleOptions
) -> Exchange[PeriodicSchedule]:
    if unknown := options.keys() - ScheduleOptions.__optional_keys__:
        raise TypeError(no_option("set_schedule", unknown))
    if unfit := (task._options | members(within=task._within)).keys() & {"id", "delay", "at", "expires_at", "within"}:
        raise TypeError(f"{min(unfit)} does not apply to a schedule")
    if name == "cron":
        raise ValueError('the name "cron" belongs to the option cron of the task')
    body = task._new_job(task._prepare_call(*arguments_of(options))).members()
    body["headers"] = copy_headers(body.get("headers"), body.pop("priority", None)) or {}
    body |= members(timezone=options.get("timezone"), catchUp=options.get("catch_up"), paused=options.get("paused"))
    yield from _definition.ensure(task.client, task.name, task._definition)
    return (yield from _periodic.set_for_task(task.name, name, body | {"cron": cron}))
