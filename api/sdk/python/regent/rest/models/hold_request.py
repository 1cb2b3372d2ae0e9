from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="HoldRequest")


@_attrs_define
class HoldRequest:
    """
    Attributes:
        delay_ms (int): The time from now for which no such job starts.
        hold (str): Either task, for all of the group's messages in the queue, or key, for those in the same partition.
        lease_id (str): The value from the popped message.
        partition_id (str): The value from the popped message.
        consumer_group (None | str | Unset): Group that received the message.
    """

    delay_ms: int
    hold: str
    lease_id: str
    partition_id: str
    consumer_group: None | str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        delay_ms = self.delay_ms

        hold = self.hold

        lease_id = self.lease_id

        partition_id = self.partition_id

        consumer_group: None | str | Unset
        if isinstance(self.consumer_group, Unset):
            consumer_group = UNSET
        else:
            consumer_group = self.consumer_group

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "delayMs": delay_ms,
                "hold": hold,
                "leaseId": lease_id,
                "partitionId": partition_id,
            }
        )
        if consumer_group is not UNSET:
            field_dict["consumerGroup"] = consumer_group

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        delay_ms = d.pop("delayMs")

        hold = d.pop("hold")

        lease_id = d.pop("leaseId")

        partition_id = d.pop("partitionId")

        def _parse_consumer_group(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        consumer_group = _parse_consumer_group(d.pop("consumerGroup", UNSET))

        hold_request = cls(
            delay_ms=delay_ms,
            hold=hold,
            lease_id=lease_id,
            partition_id=partition_id,
            consumer_group=consumer_group,
        )

        hold_request.additional_properties = d
        return hold_request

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
