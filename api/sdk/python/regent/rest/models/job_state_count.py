from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="JobStateCount")


@_attrs_define
class JobStateCount:
    """
    Attributes:
        jobs (int):
        queue (str):
        state (str):
        events (int | Unset): How many of them are events of consumer groups, on a queue that is not a task's.
        postponed (int | Unset): With the state retrying, how many of them are only postponed.
    """

    jobs: int
    queue: str
    state: str
    events: int | Unset = UNSET
    postponed: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        jobs = self.jobs

        queue = self.queue

        state = self.state

        events = self.events

        postponed = self.postponed

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "jobs": jobs,
                "queue": queue,
                "state": state,
            }
        )
        if events is not UNSET:
            field_dict["events"] = events
        if postponed is not UNSET:
            field_dict["postponed"] = postponed

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        jobs = d.pop("jobs")

        queue = d.pop("queue")

        state = d.pop("state")

        events = d.pop("events", UNSET)

        postponed = d.pop("postponed", UNSET)

        job_state_count = cls(
            jobs=jobs,
            queue=queue,
            state=state,
            events=events,
            postponed=postponed,
        )

        job_state_count.additional_properties = d
        return job_state_count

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
