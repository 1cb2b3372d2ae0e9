from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.task_activity import TaskActivity
    from ..models.task_function import TaskFunction
    from ..models.task_health import TaskHealth
    from ..models.unfinished_jobs import UnfinishedJobs


T = TypeVar("T", bound="TaskStats")


@_attrs_define
class TaskStats:
    """
    Attributes:
        consumer_group (str): The group of its workers.
        counted_at (datetime.datetime | None): Time of these three counts. If null, the queue has not been counted yet
            and they are 0.
        dead_letters (int):
        lag_seconds (int): The age of the oldest of them.
        paused (bool): Whether the queue or that group is paused.
        pending (int): Stored jobs that have not ended, including those that are running or retrying.
        queue (str):
        recent (TaskActivity):
        running (int): Jobs whose handlers were running at their last reports.
        without_worker (bool): Whether jobs are due and not paused, no listed worker has the task, and its group holds
            no lease and has been inactive for two minutes.
        workers (int): The listed workers that have the task.
        functions (list[TaskFunction] | Unset): Up to 200 Django tasks that share the queue. The other numbers include
            theirs.
        health (TaskHealth | Unset):
        unfinished (UnfinishedJobs | Unset):
        due_or_running (int | Unset): The jobs that are running, or due unless the task is paused; for autoscaling. Can
            be absent if 0.
    """

    consumer_group: str
    counted_at: datetime.datetime | None
    dead_letters: int
    lag_seconds: int
    paused: bool
    pending: int
    queue: str
    recent: TaskActivity
    running: int
    without_worker: bool
    workers: int
    functions: list[TaskFunction] | Unset = UNSET
    health: TaskHealth | Unset = UNSET
    unfinished: UnfinishedJobs | Unset = UNSET
    due_or_running: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        consumer_group = self.consumer_group

        counted_at: None | str
        if isinstance(self.counted_at, datetime.datetime):
            counted_at = self.counted_at.isoformat()
        else:
            counted_at = self.counted_at

        dead_letters = self.dead_letters

        lag_seconds = self.lag_seconds

        paused = self.paused

        pending = self.pending

        queue = self.queue

        recent = self.recent.to_dict()

        running = self.running

        without_worker = self.without_worker

        workers = self.workers

        functions: list[dict[str, Any]] | Unset = UNSET
        if not isinstance(self.functions, Unset):
            functions = []
            for functions_item_data in self.functions:
                functions_item = functions_item_data.to_dict()
                functions.append(functions_item)

        health: dict[str, Any] | Unset = UNSET
        if not isinstance(self.health, Unset):
            health = self.health.to_dict()

        unfinished: dict[str, Any] | Unset = UNSET
        if not isinstance(self.unfinished, Unset):
            unfinished = self.unfinished.to_dict()

        due_or_running = self.due_or_running

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "consumerGroup": consumer_group,
                "countedAt": counted_at,
                "deadLetters": dead_letters,
                "lagSeconds": lag_seconds,
                "paused": paused,
                "pending": pending,
                "queue": queue,
                "recent": recent,
                "running": running,
                "withoutWorker": without_worker,
                "workers": workers,
            }
        )
        if functions is not UNSET:
            field_dict["functions"] = functions
        if health is not UNSET:
            field_dict["health"] = health
        if unfinished is not UNSET:
            field_dict["unfinished"] = unfinished
        if due_or_running is not UNSET:
            field_dict["dueOrRunning"] = due_or_running

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.task_activity import TaskActivity
        from ..models.task_function import TaskFunction
        from ..models.task_health import TaskHealth
        from ..models.unfinished_jobs import UnfinishedJobs

        d = dict(src_dict)
        consumer_group = d.pop("consumerGroup")

        def _parse_counted_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                counted_at_type_0 = datetime.datetime.fromisoformat(data)

                return counted_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        counted_at = _parse_counted_at(d.pop("countedAt"))

        dead_letters = d.pop("deadLetters")

        lag_seconds = d.pop("lagSeconds")

        paused = d.pop("paused")

        pending = d.pop("pending")

        queue = d.pop("queue")

        recent = TaskActivity.from_dict(d.pop("recent"))

        running = d.pop("running")

        without_worker = d.pop("withoutWorker")

        workers = d.pop("workers")

        _functions = d.pop("functions", UNSET)
        functions: list[TaskFunction] | Unset = UNSET
        if _functions is not UNSET:
            functions = []
            for functions_item_data in _functions:
                functions_item = TaskFunction.from_dict(functions_item_data)

                functions.append(functions_item)

        _health = d.pop("health", UNSET)
        health: TaskHealth | Unset
        if isinstance(_health, Unset):
            health = UNSET
        else:
            health = TaskHealth.from_dict(_health)

        _unfinished = d.pop("unfinished", UNSET)
        unfinished: UnfinishedJobs | Unset
        if isinstance(_unfinished, Unset):
            unfinished = UNSET
        else:
            unfinished = UnfinishedJobs.from_dict(_unfinished)

        due_or_running = d.pop("dueOrRunning", UNSET)

        task_stats = cls(
            consumer_group=consumer_group,
            counted_at=counted_at,
            dead_letters=dead_letters,
            lag_seconds=lag_seconds,
            paused=paused,
            pending=pending,
            queue=queue,
            recent=recent,
            running=running,
            without_worker=without_worker,
            workers=workers,
            functions=functions,
            health=health,
            unfinished=unfinished,
            due_or_running=due_or_running,
        )

        task_stats.additional_properties = d
        return task_stats

    @property
    def additional_keys(self) -> list[str]:
        return list(self.additional_properties.keys())

    def __getitem__(self, key: str) -> Any:
        return self.additional_properties[key]

    def __setitem__(self, key: str, value: Any) -> None:
        self.additional_properties[key] = value

    def __delitem__(self, key: str) -> None:
        del self.additional_properties[key]

    def __contains__(self, key: str) -> bool:
        return key in self.additional_properties
