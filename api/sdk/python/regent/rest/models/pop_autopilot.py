from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="PopAutopilot")


@_attrs_define
class PopAutopilot:
    """
    Attributes:
        batch (int):
        partitions (int):
        wait_ms (int): Advised pause before the next pop; always 0.
    """

    batch: int
    partitions: int
    wait_ms: int
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        batch = self.batch

        partitions = self.partitions

        wait_ms = self.wait_ms

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "batch": batch,
                "partitions": partitions,
                "waitMs": wait_ms,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        batch = d.pop("batch")

        partitions = d.pop("partitions")

        wait_ms = d.pop("waitMs")

        pop_autopilot = cls(
            batch=batch,
            partitions=partitions,
            wait_ms=wait_ms,
        )

        pop_autopilot.additional_properties = d
        return pop_autopilot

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
