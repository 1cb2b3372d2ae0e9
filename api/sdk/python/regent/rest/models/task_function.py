from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

if TYPE_CHECKING:
    from ..models.task_activity import TaskActivity
    from ..models.unfinished_jobs import UnfinishedJobs


T = TypeVar("T", bound="TaskFunction")


@_attrs_define
class TaskFunction:
    """
    Attributes:
        failing_jobs (int): The affected jobs if it is failing, and otherwise 0.
        name (str):
        recent (TaskActivity):
        unfinished (UnfinishedJobs):
    """

    failing_jobs: int
    name: str
    recent: TaskActivity
    unfinished: UnfinishedJobs
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        failing_jobs = self.failing_jobs

        name = self.name

        recent = self.recent.to_dict()

        unfinished = self.unfinished.to_dict()

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "failingJobs": failing_jobs,
                "name": name,
                "recent": recent,
                "unfinished": unfinished,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.task_activity import TaskActivity
        from ..models.unfinished_jobs import UnfinishedJobs

        d = dict(src_dict)
        failing_jobs = d.pop("failingJobs")

        name = d.pop("name")

        recent = TaskActivity.from_dict(d.pop("recent"))

        unfinished = UnfinishedJobs.from_dict(d.pop("unfinished"))

        task_function = cls(
            failing_jobs=failing_jobs,
            name=name,
            recent=recent,
            unfinished=unfinished,
        )

        task_function.additional_properties = d
        return task_function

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
