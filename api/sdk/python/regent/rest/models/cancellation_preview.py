from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="CancellationPreview")


@_attrs_define
class CancellationPreview:
    """
    Attributes:
        children (int): Its unfinished children and their descendants, which are canceled too.
        runs_hook (bool): Whether the cancellation hook of its task would run, because the job has begun its steps.
    """

    children: int
    runs_hook: bool
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        children = self.children

        runs_hook = self.runs_hook

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "children": children,
                "runsHook": runs_hook,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        children = d.pop("children")

        runs_hook = d.pop("runsHook")

        cancellation_preview = cls(
            children=children,
            runs_hook=runs_hook,
        )

        cancellation_preview.additional_properties = d
        return cancellation_preview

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
