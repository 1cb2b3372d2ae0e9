from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

if TYPE_CHECKING:
    from ..models.stream_partition import StreamPartition


T = TypeVar("T", bound="StreamPartitionPage")


@_attrs_define
class StreamPartitionPage:
    """
    Attributes:
        next_after (None | str): The value of after for the next page, or null on the last.
        rows (list[StreamPartition]):
    """

    next_after: None | str
    rows: list[StreamPartition]
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        next_after: None | str
        next_after = self.next_after

        rows = []
        for rows_item_data in self.rows:
            rows_item = rows_item_data.to_dict()
            rows.append(rows_item)

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "nextAfter": next_after,
                "rows": rows,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.stream_partition import StreamPartition

        d = dict(src_dict)

        def _parse_next_after(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        next_after = _parse_next_after(d.pop("nextAfter"))

        rows = []
        _rows = d.pop("rows")
        for rows_item_data in _rows:
            rows_item = StreamPartition.from_dict(rows_item_data)

            rows.append(rows_item)

        stream_partition_page = cls(
            next_after=next_after,
            rows=rows,
        )

        stream_partition_page.additional_properties = d
        return stream_partition_page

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
