from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.timer import Timer


T = TypeVar("T", bound="TimerList")


@_attrs_define
class TimerList:
    """
    Attributes:
        count (int | Unset): The only member with mode=count.
        next_after (None | str | Unset): The value of after for the next page.
        rows (list[Timer] | Unset):
        truncated (bool | Unset): More timers follow.
    """

    count: int | Unset = UNSET
    next_after: None | str | Unset = UNSET
    rows: list[Timer] | Unset = UNSET
    truncated: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        count = self.count

        next_after: None | str | Unset
        if isinstance(self.next_after, Unset):
            next_after = UNSET
        else:
            next_after = self.next_after

        rows: list[dict[str, Any]] | Unset = UNSET
        if not isinstance(self.rows, Unset):
            rows = []
            for rows_item_data in self.rows:
                rows_item = rows_item_data.to_dict()
                rows.append(rows_item)

        truncated = self.truncated

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update({})
        if count is not UNSET:
            field_dict["count"] = count
        if next_after is not UNSET:
            field_dict["nextAfter"] = next_after
        if rows is not UNSET:
            field_dict["rows"] = rows
        if truncated is not UNSET:
            field_dict["truncated"] = truncated

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.timer import Timer

        d = dict(src_dict)
        count = d.pop("count", UNSET)

        def _parse_next_after(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        next_after = _parse_next_after(d.pop("nextAfter", UNSET))

        _rows = d.pop("rows", UNSET)
        rows: list[Timer] | Unset = UNSET
        if _rows is not UNSET:
            rows = []
            for rows_item_data in _rows:
                rows_item = Timer.from_dict(rows_item_data)

                rows.append(rows_item)

        truncated = d.pop("truncated", UNSET)

        timer_list = cls(
            count=count,
            next_after=next_after,
            rows=rows,
            truncated=truncated,
        )

        timer_list.additional_properties = d
        return timer_list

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
