from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="OffsetRange")


@_attrs_define
class OffsetRange:
    """
    Attributes:
        first_offset (int):
        last_offset (int): The range includes it.
        partition_id (str):
    """

    first_offset: int
    last_offset: int
    partition_id: str
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        first_offset = self.first_offset

        last_offset = self.last_offset

        partition_id = self.partition_id

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "firstOffset": first_offset,
                "lastOffset": last_offset,
                "partitionId": partition_id,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        first_offset = d.pop("firstOffset")

        last_offset = d.pop("lastOffset")

        partition_id = d.pop("partitionId")

        offset_range = cls(
            first_offset=first_offset,
            last_offset=last_offset,
            partition_id=partition_id,
        )

        offset_range.additional_properties = d
        return offset_range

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
