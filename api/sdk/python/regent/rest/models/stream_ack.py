from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="StreamAck")


@_attrs_define
class StreamAck:
    """
    Attributes:
        lease_id (str):
        count (int | Unset): With release_lease false and no transactionId, the number of messages to complete.
        status (str | Unset): Default completed. failed releases the lease without moving the cursor or counting a
            retry.
        transaction_id (str | Unset): With release_lease false, the last message to complete.
    """

    lease_id: str
    count: int | Unset = UNSET
    status: str | Unset = UNSET
    transaction_id: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        lease_id = self.lease_id

        count = self.count

        status = self.status

        transaction_id = self.transaction_id

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "leaseId": lease_id,
            }
        )
        if count is not UNSET:
            field_dict["count"] = count
        if status is not UNSET:
            field_dict["status"] = status
        if transaction_id is not UNSET:
            field_dict["transactionId"] = transaction_id

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        lease_id = d.pop("leaseId")

        count = d.pop("count", UNSET)

        status = d.pop("status", UNSET)

        transaction_id = d.pop("transactionId", UNSET)

        stream_ack = cls(
            lease_id=lease_id,
            count=count,
            status=status,
            transaction_id=transaction_id,
        )

        stream_ack.additional_properties = d
        return stream_ack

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
