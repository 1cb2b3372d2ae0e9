from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="EmittedItem")


@_attrs_define
class EmittedItem:
    """
    Attributes:
        cursor (str): Pass it as after to continue behind this item.
        encrypted (bool | Unset): The value is missing, because it is encrypted. Only the command line gets such items,
            when it uses no server.
        retracted (bool | Unset): Discard the earlier items of this step, because it runs again or a rewind has
            forgotten it.
        step (str | Unset): Absent for a job without steps.
        truncated (bool | Unset): The further values of this step were dropped, because the job has 16 MiB of them.
        value (Any | Unset): Absent from a notice.
    """

    cursor: str
    encrypted: bool | Unset = UNSET
    retracted: bool | Unset = UNSET
    step: str | Unset = UNSET
    truncated: bool | Unset = UNSET
    value: Any | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        cursor = self.cursor

        encrypted = self.encrypted

        retracted = self.retracted

        step = self.step

        truncated = self.truncated

        value = self.value

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "cursor": cursor,
            }
        )
        if encrypted is not UNSET:
            field_dict["encrypted"] = encrypted
        if retracted is not UNSET:
            field_dict["retracted"] = retracted
        if step is not UNSET:
            field_dict["step"] = step
        if truncated is not UNSET:
            field_dict["truncated"] = truncated
        if value is not UNSET:
            field_dict["value"] = value

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        cursor = d.pop("cursor")

        encrypted = d.pop("encrypted", UNSET)

        retracted = d.pop("retracted", UNSET)

        step = d.pop("step", UNSET)

        truncated = d.pop("truncated", UNSET)

        value = d.pop("value", UNSET)

        emitted_item = cls(
            cursor=cursor,
            encrypted=encrypted,
            retracted=retracted,
            step=step,
            truncated=truncated,
            value=value,
        )

        emitted_item.additional_properties = d
        return emitted_item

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
