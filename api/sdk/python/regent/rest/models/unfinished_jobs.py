from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="UnfinishedJobs")


@_attrs_define
class UnfinishedJobs:
    """
    Attributes:
        pending (int):
        postponed (int):
        retrying (int): Excludes those that are postponed.
        running (int):
        approximate (bool | Unset): Whether there were too many to examine all. The counts of a Django task are then
            lower bounds.
    """

    pending: int
    postponed: int
    retrying: int
    running: int
    approximate: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        pending = self.pending

        postponed = self.postponed

        retrying = self.retrying

        running = self.running

        approximate = self.approximate

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "pending": pending,
                "postponed": postponed,
                "retrying": retrying,
                "running": running,
            }
        )
        if approximate is not UNSET:
            field_dict["approximate"] = approximate

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        pending = d.pop("pending")

        postponed = d.pop("postponed")

        retrying = d.pop("retrying")

        running = d.pop("running")

        approximate = d.pop("approximate", UNSET)

        unfinished_jobs = cls(
            pending=pending,
            postponed=postponed,
            retrying=retrying,
            running=running,
            approximate=approximate,
        )

        unfinished_jobs.additional_properties = d
        return unfinished_jobs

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
