from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="LocatedJobs")


@_attrs_define
class LocatedJobs:
    """
    Attributes:
        references (list[str]): At most 20.
        partial (bool | Unset): Whether some partitions were not examined, so that further jobs may have the id.
        next_ (str | Unset): With partial, pass it as after to search on. A job can be in several results.
    """

    references: list[str]
    partial: bool | Unset = UNSET
    next_: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        references = self.references

        partial = self.partial

        next_ = self.next_

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "references": references,
            }
        )
        if partial is not UNSET:
            field_dict["partial"] = partial
        if next_ is not UNSET:
            field_dict["next"] = next_

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        references = cast(list[str], d.pop("references"))

        partial = d.pop("partial", UNSET)

        next_ = d.pop("next", UNSET)

        located_jobs = cls(
            references=references,
            partial=partial,
            next_=next_,
        )

        located_jobs.additional_properties = d
        return located_jobs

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
