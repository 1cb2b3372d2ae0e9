from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="KVEntry")


@_attrs_define
class KVEntry:
    """
    Attributes:
        expires_at (datetime.datetime | None): Null for never.
        key (str):
        updated_at (datetime.datetime):
        version (int):
        expired (bool | Unset): Whether the key has expired and awaits deletion.
        value (Any | Unset): Omitted with keysOnly.
    """

    expires_at: datetime.datetime | None
    key: str
    updated_at: datetime.datetime
    version: int
    expired: bool | Unset = UNSET
    value: Any | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        expires_at: None | str
        if isinstance(self.expires_at, datetime.datetime):
            expires_at = self.expires_at.isoformat()
        else:
            expires_at = self.expires_at

        key = self.key

        updated_at = self.updated_at.isoformat()

        version = self.version

        expired = self.expired

        value = self.value

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "expiresAt": expires_at,
                "key": key,
                "updatedAt": updated_at,
                "version": version,
            }
        )
        if expired is not UNSET:
            field_dict["expired"] = expired
        if value is not UNSET:
            field_dict["value"] = value

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)

        def _parse_expires_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                expires_at_type_0 = datetime.datetime.fromisoformat(data)

                return expires_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        expires_at = _parse_expires_at(d.pop("expiresAt"))

        key = d.pop("key")

        updated_at = datetime.datetime.fromisoformat(d.pop("updatedAt"))

        version = d.pop("version")

        expired = d.pop("expired", UNSET)

        value = d.pop("value", UNSET)

        kv_entry = cls(
            expires_at=expires_at,
            key=key,
            updated_at=updated_at,
            version=version,
            expired=expired,
            value=value,
        )

        kv_entry.additional_properties = d
        return kv_entry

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
