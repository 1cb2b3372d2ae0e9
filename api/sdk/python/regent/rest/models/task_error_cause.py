from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="TaskErrorCause")


@_attrs_define
class TaskErrorCause:
    """
    Attributes:
        count (int):
        last_error (str):
        last_failed_at (datetime.datetime):
        reference (str): The job that failed last.
        signature (str): The error with ids, dates and numbers replaced, except for status codes.
        task (str): The dotted path of a Django task, or else the name of the queue.
    """

    count: int
    last_error: str
    last_failed_at: datetime.datetime
    reference: str
    signature: str
    task: str
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        count = self.count

        last_error = self.last_error

        last_failed_at = self.last_failed_at.isoformat()

        reference = self.reference

        signature = self.signature

        task = self.task

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "count": count,
                "lastError": last_error,
                "lastFailedAt": last_failed_at,
                "reference": reference,
                "signature": signature,
                "task": task,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        count = d.pop("count")

        last_error = d.pop("lastError")

        last_failed_at = datetime.datetime.fromisoformat(d.pop("lastFailedAt"))

        reference = d.pop("reference")

        signature = d.pop("signature")

        task = d.pop("task")

        task_error_cause = cls(
            count=count,
            last_error=last_error,
            last_failed_at=last_failed_at,
            reference=reference,
            signature=signature,
            task=task,
        )

        task_error_cause.additional_properties = d
        return task_error_cause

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
