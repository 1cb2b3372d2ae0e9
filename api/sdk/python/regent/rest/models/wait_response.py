from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

if TYPE_CHECKING:
    from ..models.waiting_group import WaitingGroup


T = TypeVar("T", bound="WaitResponse")


@_attrs_define
class WaitResponse:
    """
    Attributes:
        ready (list[WaitingGroup]): Elements of groups, as they were sent. Empty after the timeout.
    """

    ready: list[WaitingGroup]
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        ready = []
        for ready_item_data in self.ready:
            ready_item = ready_item_data.to_dict()
            ready.append(ready_item)

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "ready": ready,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.waiting_group import WaitingGroup

        d = dict(src_dict)
        ready = []
        _ready = d.pop("ready")
        for ready_item_data in _ready:
            ready_item = WaitingGroup.from_dict(ready_item_data)

            ready.append(ready_item)

        wait_response = cls(
            ready=ready,
        )

        wait_response.additional_properties = d
        return wait_response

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
