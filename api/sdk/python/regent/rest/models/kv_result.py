from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.kv_entry import KVEntry


T = TypeVar("T", bound="KVResult")


@_attrs_define
class KVResult:
    """
    Attributes:
        index (int): Position of the operation in the request.
        op (str):
        applied (bool | Unset): Whether a write took effect.
        expires_at (datetime.datetime | None | Unset): get: null for never.
        found (bool | Unset): get: whether the key exists.
        key (str | Unset):
        missing (list[str] | Unset): getMany: the absent keys, in request order.
        next_after (None | str | Unset): getPrefix: pass as after for the next page.
        reason (str | Unset): Why not: exists, absent, version, limit or type.
        rows (list[KVEntry] | Unset): getMany, getPrefix: in byte order of keys.
        truncated (bool | Unset): Whether more rows exist than were returned.
        updated_at (datetime.datetime | Unset):
        value (Any | Unset): The current value, or the one that was deleted.
        version (int | Unset): Changes with every write; 0 if absent. Compare only for equality.
    """

    index: int
    op: str
    applied: bool | Unset = UNSET
    expires_at: datetime.datetime | None | Unset = UNSET
    found: bool | Unset = UNSET
    key: str | Unset = UNSET
    missing: list[str] | Unset = UNSET
    next_after: None | str | Unset = UNSET
    reason: str | Unset = UNSET
    rows: list[KVEntry] | Unset = UNSET
    truncated: bool | Unset = UNSET
    updated_at: datetime.datetime | Unset = UNSET
    value: Any | Unset = UNSET
    version: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        index = self.index

        op = self.op

        applied = self.applied

        expires_at: None | str | Unset
        if isinstance(self.expires_at, Unset):
            expires_at = UNSET
        elif isinstance(self.expires_at, datetime.datetime):
            expires_at = self.expires_at.isoformat()
        else:
            expires_at = self.expires_at

        found = self.found

        key = self.key

        missing: list[str] | Unset = UNSET
        if not isinstance(self.missing, Unset):
            missing = self.missing

        next_after: None | str | Unset
        if isinstance(self.next_after, Unset):
            next_after = UNSET
        else:
            next_after = self.next_after

        reason = self.reason

        rows: list[dict[str, Any]] | Unset = UNSET
        if not isinstance(self.rows, Unset):
            rows = []
            for rows_item_data in self.rows:
                rows_item = rows_item_data.to_dict()
                rows.append(rows_item)

        truncated = self.truncated

        updated_at: str | Unset = UNSET
        if not isinstance(self.updated_at, Unset):
            updated_at = self.updated_at.isoformat()

        value = self.value

        version = self.version

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "index": index,
                "op": op,
            }
        )
        if applied is not UNSET:
            field_dict["applied"] = applied
        if expires_at is not UNSET:
            field_dict["expiresAt"] = expires_at
        if found is not UNSET:
            field_dict["found"] = found
        if key is not UNSET:
            field_dict["key"] = key
        if missing is not UNSET:
            field_dict["missing"] = missing
        if next_after is not UNSET:
            field_dict["nextAfter"] = next_after
        if reason is not UNSET:
            field_dict["reason"] = reason
        if rows is not UNSET:
            field_dict["rows"] = rows
        if truncated is not UNSET:
            field_dict["truncated"] = truncated
        if updated_at is not UNSET:
            field_dict["updatedAt"] = updated_at
        if value is not UNSET:
            field_dict["value"] = value
        if version is not UNSET:
            field_dict["version"] = version

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.kv_entry import KVEntry

        d = dict(src_dict)
        index = d.pop("index")

        op = d.pop("op")

        applied = d.pop("applied", UNSET)

        def _parse_expires_at(data: object) -> datetime.datetime | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                expires_at_type_0 = datetime.datetime.fromisoformat(data)

                return expires_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None | Unset, data)

        expires_at = _parse_expires_at(d.pop("expiresAt", UNSET))

        found = d.pop("found", UNSET)

        key = d.pop("key", UNSET)

        missing = cast(list[str], d.pop("missing", UNSET))

        def _parse_next_after(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        next_after = _parse_next_after(d.pop("nextAfter", UNSET))

        reason = d.pop("reason", UNSET)

        _rows = d.pop("rows", UNSET)
        rows: list[KVEntry] | Unset = UNSET
        if _rows is not UNSET:
            rows = []
            for rows_item_data in _rows:
                rows_item = KVEntry.from_dict(rows_item_data)

                rows.append(rows_item)

        truncated = d.pop("truncated", UNSET)

        _updated_at = d.pop("updatedAt", UNSET)
        updated_at: datetime.datetime | Unset
        if isinstance(_updated_at, Unset):
            updated_at = UNSET
        else:
            updated_at = datetime.datetime.fromisoformat(_updated_at)

        value = d.pop("value", UNSET)

        version = d.pop("version", UNSET)

        kv_result = cls(
            index=index,
            op=op,
            applied=applied,
            expires_at=expires_at,
            found=found,
            key=key,
            missing=missing,
            next_after=next_after,
            reason=reason,
            rows=rows,
            truncated=truncated,
            updated_at=updated_at,
            value=value,
            version=version,
        )

        kv_result.additional_properties = d
        return kv_result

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
