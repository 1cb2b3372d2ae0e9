from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="JobCounts")


@_attrs_define
class JobCounts:
    """
    Attributes:
        canceled (int):
        completed (int):
        dead_letter (int):
        pending (int):
        retrying (int):
        running (int): Includes those that are canceling.
        scheduled (int): Timers of the queue.
        partial (bool | Unset): Whether maxPartitions has stopped the count. All counts but scheduled are then lower
            bounds.
    """

    canceled: int
    completed: int
    dead_letter: int
    pending: int
    retrying: int
    running: int
    scheduled: int
    partial: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        canceled = self.canceled

        completed = self.completed

        dead_letter = self.dead_letter

        pending = self.pending

        retrying = self.retrying

        running = self.running

        scheduled = self.scheduled

        partial = self.partial

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "canceled": canceled,
                "completed": completed,
                "dead_letter": dead_letter,
                "pending": pending,
                "retrying": retrying,
                "running": running,
                "scheduled": scheduled,
            }
        )
        if partial is not UNSET:
            field_dict["partial"] = partial

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        canceled = d.pop("canceled")

        completed = d.pop("completed")

        dead_letter = d.pop("dead_letter")

        pending = d.pop("pending")

        retrying = d.pop("retrying")

        running = d.pop("running")

        scheduled = d.pop("scheduled")

        partial = d.pop("partial", UNSET)

        job_counts = cls(
            canceled=canceled,
            completed=completed,
            dead_letter=dead_letter,
            pending=pending,
            retrying=retrying,
            running=running,
            scheduled=scheduled,
            partial=partial,
        )

        job_counts.additional_properties = d
        return job_counts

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
