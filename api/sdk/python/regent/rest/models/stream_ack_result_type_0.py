from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="StreamAckResultType0")


@_attrs_define
class StreamAckResultType0:
    """
    Attributes:
        count (int): Messages completed.
        dlq (bool): Always false.
        lease_released (bool):
        success (bool):
    """

    count: int
    dlq: bool
    lease_released: bool
    success: bool
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        count = self.count

        dlq = self.dlq

        lease_released = self.lease_released

        success = self.success

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "count": count,
                "dlq": dlq,
                "lease_released": lease_released,
                "success": success,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        count = d.pop("count")

        dlq = d.pop("dlq")

        lease_released = d.pop("lease_released")

        success = d.pop("success")

        stream_ack_result_type_0 = cls(
            count=count,
            dlq=dlq,
            lease_released=lease_released,
            success=success,
        )

        stream_ack_result_type_0.additional_properties = d
        return stream_ack_result_type_0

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
