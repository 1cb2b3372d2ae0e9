from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="DefineJobQueueResponse")


@_attrs_define
class DefineJobQueueResponse:
    """
    Attributes:
        changed (list[str]): The members that were applied because they differ from the previous definition.
        created (bool): False if the queue already existed.
        warnings (list[str]): One sentence for each member in which the queue differs from the definition.
    """

    changed: list[str]
    created: bool
    warnings: list[str]
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        changed = self.changed

        created = self.created

        warnings = self.warnings

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "changed": changed,
                "created": created,
                "warnings": warnings,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        changed = cast(list[str], d.pop("changed"))

        created = d.pop("created")

        warnings = cast(list[str], d.pop("warnings"))

        define_job_queue_response = cls(
            changed=changed,
            created=created,
            warnings=warnings,
        )

        define_job_queue_response.additional_properties = d
        return define_job_queue_response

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
