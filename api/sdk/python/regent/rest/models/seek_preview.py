from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="SeekPreview")


@_attrs_define
class SeekPreview:
    """
    Attributes:
        leases_ended (int):
        partitions (int): Partitions in which messages would be skipped or repeated.
        repeated (int): Messages behind the group's position that it would receive. Those that are canceled, have
            expired or were redriven to another group do not count.
        skipped (int): Pending messages that would not be delivered.
        partial (bool | Unset): Whether the queue is too large to count. The numbers are then lower bounds.
    """

    leases_ended: int
    partitions: int
    repeated: int
    skipped: int
    partial: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        leases_ended = self.leases_ended

        partitions = self.partitions

        repeated = self.repeated

        skipped = self.skipped

        partial = self.partial

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "leasesEnded": leases_ended,
                "partitions": partitions,
                "repeated": repeated,
                "skipped": skipped,
            }
        )
        if partial is not UNSET:
            field_dict["partial"] = partial

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        leases_ended = d.pop("leasesEnded")

        partitions = d.pop("partitions")

        repeated = d.pop("repeated")

        skipped = d.pop("skipped")

        partial = d.pop("partial", UNSET)

        seek_preview = cls(
            leases_ended=leases_ended,
            partitions=partitions,
            repeated=repeated,
            skipped=skipped,
            partial=partial,
        )

        seek_preview.additional_properties = d
        return seek_preview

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
