from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="StreamRegistration")


@_attrs_define
class StreamRegistration:
    """
    Attributes:
        config_hash (str):
        fresh (bool): Whether the name was new.
        name (str):
        query_id (str):
        reset (bool): Whether the state was deleted.
        success (bool):
    """

    config_hash: str
    fresh: bool
    name: str
    query_id: str
    reset: bool
    success: bool
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        config_hash = self.config_hash

        fresh = self.fresh

        name = self.name

        query_id = self.query_id

        reset = self.reset

        success = self.success

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "config_hash": config_hash,
                "fresh": fresh,
                "name": name,
                "query_id": query_id,
                "reset": reset,
                "success": success,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        config_hash = d.pop("config_hash")

        fresh = d.pop("fresh")

        name = d.pop("name")

        query_id = d.pop("query_id")

        reset = d.pop("reset")

        success = d.pop("success")

        stream_registration = cls(
            config_hash=config_hash,
            fresh=fresh,
            name=name,
            query_id=query_id,
            reset=reset,
            success=success,
        )

        stream_registration.additional_properties = d
        return stream_registration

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
