from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

if TYPE_CHECKING:
    from ..models.emitted_item import EmittedItem


T = TypeVar("T", bound="EmittedPage")


@_attrs_define
class EmittedPage:
    """
    Attributes:
        cursor (str): Pass it as after in the next request.
        ended (bool): The job has ended or is unknown, and has no further items.
        items (list[EmittedItem]):
        more (bool): Further items are stored, so the next request need not wait.
        state (str): The state of the job when the page was read.
    """

    cursor: str
    ended: bool
    items: list[EmittedItem]
    more: bool
    state: str
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        cursor = self.cursor

        ended = self.ended

        items = []
        for items_item_data in self.items:
            items_item = items_item_data.to_dict()
            items.append(items_item)

        more = self.more

        state = self.state

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "cursor": cursor,
                "ended": ended,
                "items": items,
                "more": more,
                "state": state,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.emitted_item import EmittedItem

        d = dict(src_dict)
        cursor = d.pop("cursor")

        ended = d.pop("ended")

        items = []
        _items = d.pop("items")
        for items_item_data in _items:
            items_item = EmittedItem.from_dict(items_item_data)

            items.append(items_item)

        more = d.pop("more")

        state = d.pop("state")

        emitted_page = cls(
            cursor=cursor,
            ended=ended,
            items=items,
            more=more,
            state=state,
        )

        emitted_page.additional_properties = d
        return emitted_page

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
