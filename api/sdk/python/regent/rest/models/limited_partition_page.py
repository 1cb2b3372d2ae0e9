from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.limited_partition import LimitedPartition


T = TypeVar("T", bound="LimitedPartitionPage")


@_attrs_define
class LimitedPartitionPage:
    """
    Attributes:
        partitions (list[LimitedPartition]):
        next_ (str | Unset): Pass it as after for the next page.
        partial (bool | Unset): Whether the queue is too large to scan, so that further partitions may be at a limit.
    """

    partitions: list[LimitedPartition]
    next_: str | Unset = UNSET
    partial: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        partitions = []
        for partitions_item_data in self.partitions:
            partitions_item = partitions_item_data.to_dict()
            partitions.append(partitions_item)

        next_ = self.next_

        partial = self.partial

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "partitions": partitions,
            }
        )
        if next_ is not UNSET:
            field_dict["next"] = next_
        if partial is not UNSET:
            field_dict["partial"] = partial

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.limited_partition import LimitedPartition

        d = dict(src_dict)
        partitions = []
        _partitions = d.pop("partitions")
        for partitions_item_data in _partitions:
            partitions_item = LimitedPartition.from_dict(partitions_item_data)

            partitions.append(partitions_item)

        next_ = d.pop("next", UNSET)

        partial = d.pop("partial", UNSET)

        limited_partition_page = cls(
            partitions=partitions,
            next_=next_,
            partial=partial,
        )

        limited_partition_page.additional_properties = d
        return limited_partition_page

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
