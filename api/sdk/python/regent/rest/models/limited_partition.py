from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.limited_partition_limit import LimitedPartitionLimit

T = TypeVar("T", bound="LimitedPartition")


@_attrs_define
class LimitedPartition:
    """
    Attributes:
        limit (LimitedPartitionLimit): The control that it has reached.
        next_token_at (datetime.datetime | None): When partitionRate allows the next delivery; null if it does now.
        partition (str):
        partition_id (str):
        waiting (int): Pending messages without a lease.
    """

    limit: LimitedPartitionLimit
    next_token_at: datetime.datetime | None
    partition: str
    partition_id: str
    waiting: int
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        limit = self.limit.value

        next_token_at: None | str
        if isinstance(self.next_token_at, datetime.datetime):
            next_token_at = self.next_token_at.isoformat()
        else:
            next_token_at = self.next_token_at

        partition = self.partition

        partition_id = self.partition_id

        waiting = self.waiting

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "limit": limit,
                "nextTokenAt": next_token_at,
                "partition": partition,
                "partitionId": partition_id,
                "waiting": waiting,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        limit = LimitedPartitionLimit(d.pop("limit"))

        def _parse_next_token_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                next_token_at_type_0 = datetime.datetime.fromisoformat(data)

                return next_token_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        next_token_at = _parse_next_token_at(d.pop("nextTokenAt"))

        partition = d.pop("partition")

        partition_id = d.pop("partitionId")

        waiting = d.pop("waiting")

        limited_partition = cls(
            limit=limit,
            next_token_at=next_token_at,
            partition=partition,
            partition_id=partition_id,
            waiting=waiting,
        )

        limited_partition.additional_properties = d
        return limited_partition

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
