from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="StreamPushResult")


@_attrs_define
class StreamPushResult:
    """
    Attributes:
        base_offset (int | None): Offset of the first stored message.
        count (int): Messages stored.
        partition (str):
        queue (str):
        status (str): queued, or duplicate if all messages were duplicates.
    """

    base_offset: int | None
    count: int
    partition: str
    queue: str
    status: str
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        base_offset: int | None
        base_offset = self.base_offset

        count = self.count

        partition = self.partition

        queue = self.queue

        status = self.status

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "baseOffset": base_offset,
                "count": count,
                "partition": partition,
                "queue": queue,
                "status": status,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)

        def _parse_base_offset(data: object) -> int | None:
            if data is None:
                return data
            return cast(int | None, data)

        base_offset = _parse_base_offset(d.pop("baseOffset"))

        count = d.pop("count")

        partition = d.pop("partition")

        queue = d.pop("queue")

        status = d.pop("status")

        stream_push_result = cls(
            base_offset=base_offset,
            count=count,
            partition=partition,
            queue=queue,
            status=status,
        )

        stream_push_result.additional_properties = d
        return stream_push_result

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
