from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="StreamPartition")


@_attrs_define
class StreamPartition:
    """
    Attributes:
        partition (str):
        partition_id (str):
        queue (str):
        state_keys (int): Keys that match the filter.
    """

    partition: str
    partition_id: str
    queue: str
    state_keys: int
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        partition = self.partition

        partition_id = self.partition_id

        queue = self.queue

        state_keys = self.state_keys

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "partition": partition,
                "partition_id": partition_id,
                "queue": queue,
                "state_keys": state_keys,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        partition = d.pop("partition")

        partition_id = d.pop("partition_id")

        queue = d.pop("queue")

        state_keys = d.pop("state_keys")

        stream_partition = cls(
            partition=partition,
            partition_id=partition_id,
            queue=queue,
            state_keys=state_keys,
        )

        stream_partition.additional_properties = d
        return stream_partition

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
