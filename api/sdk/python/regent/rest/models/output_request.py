from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="OutputRequest")


@_attrs_define
class OutputRequest:
    """
    Attributes:
        lease_id (str): The value from the popped message.
        offset (int): The value from the popped message.
        output (Any): Any JSON value of at most 64 KiB.
        partition_id (str): The value from the popped message.
        consumer_group (None | str | Unset): Group that received the message.
        ttl_seconds (int | None | Unset): Seconds until it expires. By default that is a day, and on the queue of a task
            it stays as long as the job.
        error (str | Unset): Why the handler's result cannot be stored. The job then has no output, and this is its
            outputError unless it is empty.
    """

    lease_id: str
    offset: int
    output: Any
    partition_id: str
    consumer_group: None | str | Unset = UNSET
    ttl_seconds: int | None | Unset = UNSET
    error: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        lease_id = self.lease_id

        offset = self.offset

        output = self.output

        partition_id = self.partition_id

        consumer_group: None | str | Unset
        if isinstance(self.consumer_group, Unset):
            consumer_group = UNSET
        else:
            consumer_group = self.consumer_group

        ttl_seconds: int | None | Unset
        if isinstance(self.ttl_seconds, Unset):
            ttl_seconds = UNSET
        else:
            ttl_seconds = self.ttl_seconds

        error = self.error

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "leaseId": lease_id,
                "offset": offset,
                "output": output,
                "partitionId": partition_id,
            }
        )
        if consumer_group is not UNSET:
            field_dict["consumerGroup"] = consumer_group
        if ttl_seconds is not UNSET:
            field_dict["ttlSeconds"] = ttl_seconds
        if error is not UNSET:
            field_dict["error"] = error

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        lease_id = d.pop("leaseId")

        offset = d.pop("offset")

        output = d.pop("output")

        partition_id = d.pop("partitionId")

        def _parse_consumer_group(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        consumer_group = _parse_consumer_group(d.pop("consumerGroup", UNSET))

        def _parse_ttl_seconds(data: object) -> int | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(int | None | Unset, data)

        ttl_seconds = _parse_ttl_seconds(d.pop("ttlSeconds", UNSET))

        error = d.pop("error", UNSET)

        output_request = cls(
            lease_id=lease_id,
            offset=offset,
            output=output,
            partition_id=partition_id,
            consumer_group=consumer_group,
            ttl_seconds=ttl_seconds,
            error=error,
        )

        output_request.additional_properties = d
        return output_request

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
