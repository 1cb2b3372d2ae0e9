from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="StreamStateOp")


@_attrs_define
class StreamStateOp:
    """
    Attributes:
        key (str): At most 2048 bytes, without NUL.
        type_ (str): upsert or delete.
        value (Any | Unset): Any JSON. Default {}.
        if_absent (bool | Unset): The cycle fails if the key exists.
        if_updated_at (str | Unset): The cycle fails unless the key still has this updated_at. Pass the text that was
            read, with all its digits.
    """

    key: str
    type_: str
    value: Any | Unset = UNSET
    if_absent: bool | Unset = UNSET
    if_updated_at: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        key = self.key

        type_ = self.type_

        value = self.value

        if_absent = self.if_absent

        if_updated_at = self.if_updated_at

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "key": key,
                "type": type_,
            }
        )
        if value is not UNSET:
            field_dict["value"] = value
        if if_absent is not UNSET:
            field_dict["if_absent"] = if_absent
        if if_updated_at is not UNSET:
            field_dict["if_updated_at"] = if_updated_at

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        key = d.pop("key")

        type_ = d.pop("type")

        value = d.pop("value", UNSET)

        if_absent = d.pop("if_absent", UNSET)

        if_updated_at = d.pop("if_updated_at", UNSET)

        stream_state_op = cls(
            key=key,
            type_=type_,
            value=value,
            if_absent=if_absent,
            if_updated_at=if_updated_at,
        )

        stream_state_op.additional_properties = d
        return stream_state_op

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
