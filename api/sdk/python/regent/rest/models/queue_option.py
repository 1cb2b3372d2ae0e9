from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.queue_option_type import QueueOptionType

T = TypeVar("T", bound="QueueOption")


@_attrs_define
class QueueOption:
    """
    Attributes:
        accepts (str): The valid values, in words.
        default (Any):
        description (str):
        enforced (bool): False if the option is only stored.
        name (str):
        type_ (QueueOptionType):
        value (Any):
    """

    accepts: str
    default: Any
    description: str
    enforced: bool
    name: str
    type_: QueueOptionType
    value: Any
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        accepts = self.accepts

        default = self.default

        description = self.description

        enforced = self.enforced

        name = self.name

        type_ = self.type_.value

        value = self.value

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "accepts": accepts,
                "default": default,
                "description": description,
                "enforced": enforced,
                "name": name,
                "type": type_,
                "value": value,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        accepts = d.pop("accepts")

        default = d.pop("default")

        description = d.pop("description")

        enforced = d.pop("enforced")

        name = d.pop("name")

        type_ = QueueOptionType(d.pop("type"))

        value = d.pop("value")

        queue_option = cls(
            accepts=accepts,
            default=default,
            description=description,
            enforced=enforced,
            name=name,
            type_=type_,
            value=value,
        )

        queue_option.additional_properties = d
        return queue_option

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
