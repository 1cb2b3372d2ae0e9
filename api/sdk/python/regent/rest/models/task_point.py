from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.percentiles import Percentiles


T = TypeVar("T", bound="TaskPoint")


@_attrs_define
class TaskPoint:
    """
    Attributes:
        at (datetime.datetime): The start of the step.
        completed (int):
        completed_per_second (float):
        failed (int): Jobs that failed for good.
        failed_per_second (float):
        retried (int): Attempts that failed or whose lease expired, and that are repeated.
        retried_per_second (float):
        run_seconds (Percentiles | Unset):
        wait_seconds (Percentiles | Unset):
        canceled (int | Unset): Jobs that were canceled, also while they were delayed, or skipped by a seek. Like
            expired and deleted, it can be absent if 0, and is not counted for each Django task of a shared queue.
        deleted (int | Unset): Unfinished jobs that retention deleted.
        expired (int | Unset): Jobs that expired before they started.
    """

    at: datetime.datetime
    completed: int
    completed_per_second: float
    failed: int
    failed_per_second: float
    retried: int
    retried_per_second: float
    run_seconds: Percentiles | Unset = UNSET
    wait_seconds: Percentiles | Unset = UNSET
    canceled: int | Unset = UNSET
    deleted: int | Unset = UNSET
    expired: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        at = self.at.isoformat()

        completed = self.completed

        completed_per_second = self.completed_per_second

        failed = self.failed

        failed_per_second = self.failed_per_second

        retried = self.retried

        retried_per_second = self.retried_per_second

        run_seconds: dict[str, Any] | Unset = UNSET
        if not isinstance(self.run_seconds, Unset):
            run_seconds = self.run_seconds.to_dict()

        wait_seconds: dict[str, Any] | Unset = UNSET
        if not isinstance(self.wait_seconds, Unset):
            wait_seconds = self.wait_seconds.to_dict()

        canceled = self.canceled

        deleted = self.deleted

        expired = self.expired

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "at": at,
                "completed": completed,
                "completedPerSecond": completed_per_second,
                "failed": failed,
                "failedPerSecond": failed_per_second,
                "retried": retried,
                "retriedPerSecond": retried_per_second,
            }
        )
        if run_seconds is not UNSET:
            field_dict["runSeconds"] = run_seconds
        if wait_seconds is not UNSET:
            field_dict["waitSeconds"] = wait_seconds
        if canceled is not UNSET:
            field_dict["canceled"] = canceled
        if deleted is not UNSET:
            field_dict["deleted"] = deleted
        if expired is not UNSET:
            field_dict["expired"] = expired

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.percentiles import Percentiles

        d = dict(src_dict)
        at = datetime.datetime.fromisoformat(d.pop("at"))

        completed = d.pop("completed")

        completed_per_second = d.pop("completedPerSecond")

        failed = d.pop("failed")

        failed_per_second = d.pop("failedPerSecond")

        retried = d.pop("retried")

        retried_per_second = d.pop("retriedPerSecond")

        _run_seconds = d.pop("runSeconds", UNSET)
        run_seconds: Percentiles | Unset
        if isinstance(_run_seconds, Unset):
            run_seconds = UNSET
        else:
            run_seconds = Percentiles.from_dict(_run_seconds)

        _wait_seconds = d.pop("waitSeconds", UNSET)
        wait_seconds: Percentiles | Unset
        if isinstance(_wait_seconds, Unset):
            wait_seconds = UNSET
        else:
            wait_seconds = Percentiles.from_dict(_wait_seconds)

        canceled = d.pop("canceled", UNSET)

        deleted = d.pop("deleted", UNSET)

        expired = d.pop("expired", UNSET)

        task_point = cls(
            at=at,
            completed=completed,
            completed_per_second=completed_per_second,
            failed=failed,
            failed_per_second=failed_per_second,
            retried=retried,
            retried_per_second=retried_per_second,
            run_seconds=run_seconds,
            wait_seconds=wait_seconds,
            canceled=canceled,
            deleted=deleted,
            expired=expired,
        )

        task_point.additional_properties = d
        return task_point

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
