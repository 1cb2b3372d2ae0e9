from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="KVListRequest")


@_attrs_define
class KVListRequest:
    """
    Attributes:
        namespace (str):
        after (str | Unset): nextAfter of the previous page.
        include_expired (bool | Unset): Include expired keys that have not been deleted yet.
        keys_only (bool | Unset): Omit the values.
        limit (int | Unset): Keys per page; 100 by default, at most 1000.
        prefix (str | Unset): A literal prefix.
    """

    namespace: str
    after: str | Unset = UNSET
    include_expired: bool | Unset = UNSET
    keys_only: bool | Unset = UNSET
    limit: int | Unset = UNSET
    prefix: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        namespace = self.namespace

        after = self.after

        include_expired = self.include_expired

        keys_only = self.keys_only

        limit = self.limit

        prefix = self.prefix

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "namespace": namespace,
            }
        )
        if after is not UNSET:
            field_dict["after"] = after
        if include_expired is not UNSET:
            field_dict["includeExpired"] = include_expired
        if keys_only is not UNSET:
            field_dict["keysOnly"] = keys_only
        if limit is not UNSET:
            field_dict["limit"] = limit
        if prefix is not UNSET:
            field_dict["prefix"] = prefix

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        namespace = d.pop("namespace")

        after = d.pop("after", UNSET)

        include_expired = d.pop("includeExpired", UNSET)

        keys_only = d.pop("keysOnly", UNSET)

        limit = d.pop("limit", UNSET)

        prefix = d.pop("prefix", UNSET)

        kv_list_request = cls(
            namespace=namespace,
            after=after,
            include_expired=include_expired,
            keys_only=keys_only,
            limit=limit,
            prefix=prefix,
        )

        kv_list_request.additional_properties = d
        return kv_list_request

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
