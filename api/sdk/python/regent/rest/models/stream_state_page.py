from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

if TYPE_CHECKING:
    from ..models.stream_state_row import StreamStateRow


T = TypeVar("T", bound="StreamStatePage")


@_attrs_define
class StreamStatePage:
    """
    Attributes:
        next_start (None | str): The value of start for the next page, or null on the last.
        partition (str):
        queue (str):
        rows (list[StreamStateRow]):
    """

    next_start: None | str
    partition: str
    queue: str
    rows: list[StreamStateRow]
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        next_start: None | str
        next_start = self.next_start

        partition = self.partition

        queue = self.queue

        rows = []
        for rows_item_data in self.rows:
            rows_item = rows_item_data.to_dict()
            rows.append(rows_item)

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "nextStart": next_start,
                "partition": partition,
                "queue": queue,
                "rows": rows,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.stream_state_row import StreamStateRow

        d = dict(src_dict)

        def _parse_next_start(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        next_start = _parse_next_start(d.pop("nextStart"))

        partition = d.pop("partition")

        queue = d.pop("queue")

        rows = []
        _rows = d.pop("rows")
        for rows_item_data in _rows:
            rows_item = StreamStateRow.from_dict(rows_item_data)

            rows.append(rows_item)

        stream_state_page = cls(
            next_start=next_start,
            partition=partition,
            queue=queue,
            rows=rows,
        )

        stream_state_page.additional_properties = d
        return stream_state_page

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
