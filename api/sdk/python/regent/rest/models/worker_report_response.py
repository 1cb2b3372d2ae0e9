from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.worker_report_response_priorities import (
        WorkerReportResponsePriorities,
    )


T = TypeVar("T", bound="WorkerReportResponse")


@_attrs_define
class WorkerReportResponse:
    """
    Attributes:
        warnings (list[str]): Tasks and schedules that no worker has, and definitions that cannot be applied.
        priorities (WorkerReportResponsePriorities | Unset): For each task that waits for maxRunning and whose queue has
            priorities: high or normal if such a job is ready, and otherwise low.
    """

    warnings: list[str]
    priorities: WorkerReportResponsePriorities | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        warnings = self.warnings

        priorities: dict[str, Any] | Unset = UNSET
        if not isinstance(self.priorities, Unset):
            priorities = self.priorities.to_dict()

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "warnings": warnings,
            }
        )
        if priorities is not UNSET:
            field_dict["priorities"] = priorities

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.worker_report_response_priorities import (
            WorkerReportResponsePriorities,
        )

        d = dict(src_dict)
        warnings = cast(list[str], d.pop("warnings"))

        _priorities = d.pop("priorities", UNSET)
        priorities: WorkerReportResponsePriorities | Unset
        if isinstance(_priorities, Unset):
            priorities = UNSET
        else:
            priorities = WorkerReportResponsePriorities.from_dict(_priorities)

        worker_report_response = cls(
            warnings=warnings,
            priorities=priorities,
        )

        worker_report_response.additional_properties = d
        return worker_report_response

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
