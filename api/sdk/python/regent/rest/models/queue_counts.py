from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="QueueCounts")


@_attrs_define
class QueueCounts:
    """
    Attributes:
        completed (int): Total without pending and dead letters.
        dead_letter (int):
        failed (int | None): Always null: there is no such state.
        pending (int): Messages that at least one group has not completed, including those being processed.
        processing (int): Messages under an active lease, counted once for each group; at most pending.
        total (int): Messages kept, consumed or not.
    """

    completed: int
    dead_letter: int
    failed: int | None
    pending: int
    processing: int
    total: int
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        completed = self.completed

        dead_letter = self.dead_letter

        failed: int | None
        failed = self.failed

        pending = self.pending

        processing = self.processing

        total = self.total

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "completed": completed,
                "deadLetter": dead_letter,
                "failed": failed,
                "pending": pending,
                "processing": processing,
                "total": total,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        completed = d.pop("completed")

        dead_letter = d.pop("deadLetter")

        def _parse_failed(data: object) -> int | None:
            if data is None:
                return data
            return cast(int | None, data)

        failed = _parse_failed(d.pop("failed"))

        pending = d.pop("pending")

        processing = d.pop("processing")

        total = d.pop("total")

        queue_counts = cls(
            completed=completed,
            dead_letter=dead_letter,
            failed=failed,
            pending=pending,
            processing=processing,
            total=total,
        )

        queue_counts.additional_properties = d
        return queue_counts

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
