from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="JobLease")


@_attrs_define
class JobLease:
    """
    Attributes:
        lease_id (str): The value from the popped message.
        offset (int): The value from the popped message.
        partition_id (str): The value from the popped message.
        consumer_group (None | str | Unset): Group that received the message.
    """

    lease_id: str
    offset: int
    partition_id: str
    consumer_group: None | str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        lease_id = self.lease_id

        offset = self.offset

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
                "leaseId": lease_id,
                "offset": offset,
                "partitionId": partition_id,
            }
        )
        if consumer_group is not UNSET:
            field_dict["consumerGroup"] = consumer_group

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        lease_id = d.pop("leaseId")

        offset = d.pop("offset")

        partition_id = d.pop("partitionId")

        def _parse_consumer_group(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        consumer_group = _parse_consumer_group(d.pop("consumerGroup", UNSET))

        job_lease = cls(
            lease_id=lease_id,
            offset=offset,
            partition_id=partition_id,
            consumer_group=consumer_group,
        )

        job_lease.additional_properties = d
        return job_lease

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
