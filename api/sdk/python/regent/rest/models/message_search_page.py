from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.stored_message import StoredMessage


T = TypeVar("T", bound="MessageSearchPage")


@_attrs_define
class MessageSearchPage:
    """
    Attributes:
        messages (list[StoredMessage]):
        scanned_partitions (int): Partitions examined by this request.
        next_ (str | Unset): Pass as after to continue, even if this page is empty. Absent when the search is complete.
    """

    messages: list[StoredMessage]
    scanned_partitions: int
    next_: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        messages = []
        for messages_item_data in self.messages:
            messages_item = messages_item_data.to_dict()
            messages.append(messages_item)

        scanned_partitions = self.scanned_partitions

        next_ = self.next_

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "messages": messages,
                "scannedPartitions": scanned_partitions,
            }
        )
        if next_ is not UNSET:
            field_dict["next"] = next_

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.stored_message import StoredMessage

        d = dict(src_dict)
        messages = []
        _messages = d.pop("messages")
        for messages_item_data in _messages:
            messages_item = StoredMessage.from_dict(messages_item_data)

            messages.append(messages_item)

        scanned_partitions = d.pop("scannedPartitions")

        next_ = d.pop("next", UNSET)

        message_search_page = cls(
            messages=messages,
            scanned_partitions=scanned_partitions,
            next_=next_,
        )

        message_search_page.additional_properties = d
        return message_search_page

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
