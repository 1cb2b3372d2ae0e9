from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="CanceledMessage")


@_attrs_define
class CanceledMessage:
    """
    Attributes:
        offset (int):
        partition_id (str):
        deferred (bool | Unset): Do not interrupt its handler, because the hook on_cancel must see what that does. Keep
            asking: a forced cancellation ends this.
    """

    offset: int
    partition_id: str
    deferred: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        offset = self.offset

        partition_id = self.partition_id

        deferred = self.deferred

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "offset": offset,
                "partitionId": partition_id,
            }
        )
        if deferred is not UNSET:
            field_dict["deferred"] = deferred

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        offset = d.pop("offset")

        partition_id = d.pop("partitionId")

        deferred = d.pop("deferred", UNSET)

        canceled_message = cls(
            offset=offset,
            partition_id=partition_id,
            deferred=deferred,
        )

        canceled_message.additional_properties = d
        return canceled_message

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
