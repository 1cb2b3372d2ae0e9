from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="KVPutRequest")


@_attrs_define
class KVPutRequest:
    """
    Attributes:
        value (Any): Any JSON value.
        expect (int | Unset): The version that the key must have, or 0 if it must be absent.
        forever (bool | Unset): The key never expires.
        ttl_seconds (int | Unset): Time to live. Give either this or forever.
    """

    value: Any
    expect: int | Unset = UNSET
    forever: bool | Unset = UNSET
    ttl_seconds: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        value = self.value

        expect = self.expect

        forever = self.forever

        ttl_seconds = self.ttl_seconds

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "value": value,
            }
        )
        if expect is not UNSET:
            field_dict["expect"] = expect
        if forever is not UNSET:
            field_dict["forever"] = forever
        if ttl_seconds is not UNSET:
            field_dict["ttlSeconds"] = ttl_seconds

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        value = d.pop("value")

        expect = d.pop("expect", UNSET)

        forever = d.pop("forever", UNSET)

        ttl_seconds = d.pop("ttlSeconds", UNSET)

        kv_put_request = cls(
            value=value,
            expect=expect,
            forever=forever,
            ttl_seconds=ttl_seconds,
        )

        kv_put_request.additional_properties = d
        return kv_put_request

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
