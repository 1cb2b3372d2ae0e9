from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

if TYPE_CHECKING:
    from ..models.worker_task import WorkerTask


T = TypeVar("T", bound="ListedWorker")


@_attrs_define
class ListedWorker:
    """
    Attributes:
        id (str):
        last_seen_at (datetime.datetime):
        name (str):
        started_at (datetime.datetime): The time of its first report.
        tasks (list[WorkerTask]):
    """

    id: str
    last_seen_at: datetime.datetime
    name: str
    started_at: datetime.datetime
    tasks: list[WorkerTask]
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        id = self.id

        last_seen_at = self.last_seen_at.isoformat()

        name = self.name

        started_at = self.started_at.isoformat()

        tasks = []
        for tasks_item_data in self.tasks:
            tasks_item = tasks_item_data.to_dict()
            tasks.append(tasks_item)

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "id": id,
                "lastSeenAt": last_seen_at,
                "name": name,
                "startedAt": started_at,
                "tasks": tasks,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.worker_task import WorkerTask

        d = dict(src_dict)
        id = d.pop("id")

        last_seen_at = datetime.datetime.fromisoformat(d.pop("lastSeenAt"))

        name = d.pop("name")

        started_at = datetime.datetime.fromisoformat(d.pop("startedAt"))

        tasks = []
        _tasks = d.pop("tasks")
        for tasks_item_data in _tasks:
            tasks_item = WorkerTask.from_dict(tasks_item_data)

            tasks.append(tasks_item)

        listed_worker = cls(
            id=id,
            last_seen_at=last_seen_at,
            name=name,
            started_at=started_at,
            tasks=tasks,
        )

        listed_worker.additional_properties = d
        return listed_worker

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
