from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

if TYPE_CHECKING:
    from ..models.group_delivery import GroupDelivery
    from ..models.stored_message import StoredMessage


T = TypeVar("T", bound="MessageState")


@_attrs_define
class MessageState:
    """
    Attributes:
        groups (list[GroupDelivery]): By name.
        message (StoredMessage):
    """

    groups: list[GroupDelivery]
    message: StoredMessage
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        groups = []
        for groups_item_data in self.groups:
            groups_item = groups_item_data.to_dict()
            groups.append(groups_item)

        message = self.message.to_dict()

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "groups": groups,
                "message": message,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.group_delivery import GroupDelivery
        from ..models.stored_message import StoredMessage

        d = dict(src_dict)
        groups = []
        _groups = d.pop("groups")
        for groups_item_data in _groups:
            groups_item = GroupDelivery.from_dict(groups_item_data)

            groups.append(groups_item)

        message = StoredMessage.from_dict(d.pop("message"))

        message_state = cls(
            groups=groups,
            message=message,
        )

        message_state.additional_properties = d
        return message_state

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
