from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="StatsPoint")


@_attrs_define
class StatsPoint:
    """
    Attributes:
        at (datetime.datetime): Time of the last refresh in the step.
        consumed_per_second (float): Of the requested group, or summed over all groups.
        dead_letters (int):
        lag_seconds (int): Age of the oldest pending message.
        pending (int):
        pushed_per_second (float):
    """

    at: datetime.datetime
    consumed_per_second: float
    dead_letters: int
    lag_seconds: int
    pending: int
    pushed_per_second: float
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        at = self.at.isoformat()

        consumed_per_second = self.consumed_per_second

        dead_letters = self.dead_letters

        lag_seconds = self.lag_seconds

        pending = self.pending

        pushed_per_second = self.pushed_per_second

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "at": at,
                "consumedPerSecond": consumed_per_second,
                "deadLetters": dead_letters,
                "lagSeconds": lag_seconds,
                "pending": pending,
                "pushedPerSecond": pushed_per_second,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        at = datetime.datetime.fromisoformat(d.pop("at"))

        consumed_per_second = d.pop("consumedPerSecond")

        dead_letters = d.pop("deadLetters")

        lag_seconds = d.pop("lagSeconds")

        pending = d.pop("pending")

        pushed_per_second = d.pop("pushedPerSecond")

        stats_point = cls(
            at=at,
            consumed_per_second=consumed_per_second,
            dead_letters=dead_letters,
            lag_seconds=lag_seconds,
            pending=pending,
            pushed_per_second=pushed_per_second,
        )

        stats_point.additional_properties = d
        return stats_point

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
