from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

if TYPE_CHECKING:
    from ..models.reported_schedule import ReportedSchedule
    from ..models.reported_task import ReportedTask


T = TypeVar("T", bound="WorkerReport")


@_attrs_define
class WorkerReport:
    """
    Attributes:
        name (str): A name for operators, such as the host and process id.
        schedules (list[ReportedSchedule]): The schedules that the worker's code declares.
        tasks (list[ReportedTask]):
    """

    name: str
    schedules: list[ReportedSchedule]
    tasks: list[ReportedTask]
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        name = self.name

        schedules = []
        for schedules_item_data in self.schedules:
            schedules_item = schedules_item_data.to_dict()
            schedules.append(schedules_item)

        tasks = []
        for tasks_item_data in self.tasks:
            tasks_item = tasks_item_data.to_dict()
            tasks.append(tasks_item)

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "name": name,
                "schedules": schedules,
                "tasks": tasks,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.reported_schedule import ReportedSchedule
        from ..models.reported_task import ReportedTask

        d = dict(src_dict)
        name = d.pop("name")

        schedules = []
        _schedules = d.pop("schedules")
        for schedules_item_data in _schedules:
            schedules_item = ReportedSchedule.from_dict(schedules_item_data)

            schedules.append(schedules_item)

        tasks = []
        _tasks = d.pop("tasks")
        for tasks_item_data in _tasks:
            tasks_item = ReportedTask.from_dict(tasks_item_data)

            tasks.append(tasks_item)

        worker_report = cls(
            name=name,
            schedules=schedules,
            tasks=tasks,
        )

        worker_report.additional_properties = d
        return worker_report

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
