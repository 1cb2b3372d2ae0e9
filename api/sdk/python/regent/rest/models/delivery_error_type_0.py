from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="DeliveryErrorType0")


@_attrs_define
class DeliveryErrorType0:
    """
    Attributes:
        error (str): The first 1000 characters of the consumer's error, or a note that the lease expired.
        failed_at (datetime.datetime):
        offset (int): Offset of the message, or of the first one of an expired lease.
    """

    error: str
    failed_at: datetime.datetime
    offset: int
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        error = self.error

        failed_at = self.failed_at.isoformat()

        offset = self.offset

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "error": error,
                "failedAt": failed_at,
                "offset": offset,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        error = d.pop("error")

        failed_at = datetime.datetime.fromisoformat(d.pop("failedAt"))

        offset = d.pop("offset")

        delivery_error_type_0 = cls(
            error=error,
            failed_at=failed_at,
            offset=offset,
        )

        delivery_error_type_0.additional_properties = d
        return delivery_error_type_0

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
