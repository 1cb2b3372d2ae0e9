from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

if TYPE_CHECKING:
    from ..models.canceled_message import CanceledMessage


T = TypeVar("T", bound="CancellationsResponse")


@_attrs_define
class CancellationsResponse:
    """
    Attributes:
        canceled (list[CanceledMessage]): At most 10000.
    """

    canceled: list[CanceledMessage]
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        canceled = []
        for canceled_item_data in self.canceled:
            canceled_item = canceled_item_data.to_dict()
            canceled.append(canceled_item)

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "canceled": canceled,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.canceled_message import CanceledMessage

        d = dict(src_dict)
        canceled = []
        _canceled = d.pop("canceled")
        for canceled_item_data in _canceled:
            canceled_item = CanceledMessage.from_dict(canceled_item_data)

            canceled.append(canceled_item)

        cancellations_response = cls(
            canceled=canceled,
        )

        cancellations_response.additional_properties = d
        return cancellations_response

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
