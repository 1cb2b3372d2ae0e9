from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="ChildCounts")


@_attrs_define
class ChildCounts:
    """
    Attributes:
        completed (int):
        failed (int): Dead letters, and children that were canceled, have expired or have been deleted.
        task (str): The name of their queue.
        total (int):
        unfinished (int):
        canceled (int | Unset): Those of the failed ones that were canceled or have expired.
    """

    completed: int
    failed: int
    task: str
    total: int
    unfinished: int
    canceled: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        completed = self.completed

        failed = self.failed

        task = self.task

        total = self.total

        unfinished = self.unfinished

        canceled = self.canceled

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "completed": completed,
                "failed": failed,
                "task": task,
                "total": total,
                "unfinished": unfinished,
            }
        )
        if canceled is not UNSET:
            field_dict["canceled"] = canceled

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        completed = d.pop("completed")

        failed = d.pop("failed")

        task = d.pop("task")

        total = d.pop("total")

        unfinished = d.pop("unfinished")

        canceled = d.pop("canceled", UNSET)

        child_counts = cls(
            completed=completed,
            failed=failed,
            task=task,
            total=total,
            unfinished=unfinished,
            canceled=canceled,
        )

        child_counts.additional_properties = d
        return child_counts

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
