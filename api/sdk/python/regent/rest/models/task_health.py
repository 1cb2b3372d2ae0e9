from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="TaskHealth")


@_attrs_define
class TaskHealth:
    """
    Attributes:
        affected_jobs (int): The jobs that the problem affects, or 0 if there is no problem.
        delay_seconds (int): The longest time for which a job has been due without starting.
        state (str): One of idle, active, limited, held and paused, or of the problems no_worker, failing, stuck, late
            and expiring. Later releases may add others.
        reason (str | Unset): The problem or the hold in words.
    """

    affected_jobs: int
    delay_seconds: int
    state: str
    reason: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        affected_jobs = self.affected_jobs

        delay_seconds = self.delay_seconds

        state = self.state

        reason = self.reason

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "affectedJobs": affected_jobs,
                "delaySeconds": delay_seconds,
                "state": state,
            }
        )
        if reason is not UNSET:
            field_dict["reason"] = reason

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        affected_jobs = d.pop("affectedJobs")

        delay_seconds = d.pop("delaySeconds")

        state = d.pop("state")

        reason = d.pop("reason", UNSET)

        task_health = cls(
            affected_jobs=affected_jobs,
            delay_seconds=delay_seconds,
            state=state,
            reason=reason,
        )

        task_health.additional_properties = d
        return task_health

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
