from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

if TYPE_CHECKING:
    from ..models.kv_entry import KVEntry


T = TypeVar("T", bound="KVPage")


@_attrs_define
class KVPage:
    """
    Attributes:
        bytes_ (int): Size of the returned values.
        next_after (None | str): Pass as after for the next page.
        rows (list[KVEntry]):
        truncated (bool): Whether there is another page.
    """

    bytes_: int
    next_after: None | str
    rows: list[KVEntry]
    truncated: bool
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        bytes_ = self.bytes_

        next_after: None | str
        next_after = self.next_after

        rows = []
        for rows_item_data in self.rows:
            rows_item = rows_item_data.to_dict()
            rows.append(rows_item)

        truncated = self.truncated

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "bytes": bytes_,
                "nextAfter": next_after,
                "rows": rows,
                "truncated": truncated,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.kv_entry import KVEntry

        d = dict(src_dict)
        bytes_ = d.pop("bytes")

        def _parse_next_after(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        next_after = _parse_next_after(d.pop("nextAfter"))

        rows = []
        _rows = d.pop("rows")
        for rows_item_data in _rows:
            rows_item = KVEntry.from_dict(rows_item_data)

            rows.append(rows_item)

        truncated = d.pop("truncated")

        kv_page = cls(
            bytes_=bytes_,
            next_after=next_after,
            rows=rows,
            truncated=truncated,
        )

        kv_page.additional_properties = d
        return kv_page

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
