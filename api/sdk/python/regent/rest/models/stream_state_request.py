from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="StreamStateRequest")


@_attrs_define
class StreamStateRequest:
    """
    Attributes:
        partition_id (str): The partitionId of a source message.
        query_id (str):
        key_prefix (str | Unset): Literal text, not a pattern.
        keys (list[str] | Unset): Empty selects all keys.
        ripe_at_or_before (int | Unset): Selects values whose member windowEnd is a number no greater than this.
    """

    partition_id: str
    query_id: str
    key_prefix: str | Unset = UNSET
    keys: list[str] | Unset = UNSET
    ripe_at_or_before: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        partition_id = self.partition_id

        query_id = self.query_id

        key_prefix = self.key_prefix

        keys: list[str] | Unset = UNSET
        if not isinstance(self.keys, Unset):
            keys = self.keys

        ripe_at_or_before = self.ripe_at_or_before

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "partition_id": partition_id,
                "query_id": query_id,
            }
        )
        if key_prefix is not UNSET:
            field_dict["key_prefix"] = key_prefix
        if keys is not UNSET:
            field_dict["keys"] = keys
        if ripe_at_or_before is not UNSET:
            field_dict["ripe_at_or_before"] = ripe_at_or_before

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        partition_id = d.pop("partition_id")

        query_id = d.pop("query_id")

        key_prefix = d.pop("key_prefix", UNSET)

        keys = cast(list[str], d.pop("keys", UNSET))

        ripe_at_or_before = d.pop("ripe_at_or_before", UNSET)

        stream_state_request = cls(
            partition_id=partition_id,
            query_id=query_id,
            key_prefix=key_prefix,
            keys=keys,
            ripe_at_or_before=ripe_at_or_before,
        )

        stream_state_request.additional_properties = d
        return stream_state_request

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
