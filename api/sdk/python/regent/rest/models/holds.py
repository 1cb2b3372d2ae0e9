from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.held_partition import HeldPartition


T = TypeVar("T", bound="Holds")


@_attrs_define
class Holds:
    """
    Attributes:
        last_set_at (datetime.datetime): When a hold was last requested. If it changes, a worker releases the messages
            that it has not started.
        partition_count (int): The partitions that have a hold of their own. At most 1000 are counted.
        partitions (list[HeldPartition]): The ten of them whose holds end last.
        until (datetime.datetime | Unset): The end of the hold on all partitions. Absent if there is none.
    """

    last_set_at: datetime.datetime
    partition_count: int
    partitions: list[HeldPartition]
    until: datetime.datetime | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        last_set_at = self.last_set_at.isoformat()

        partition_count = self.partition_count

        partitions = []
        for partitions_item_data in self.partitions:
            partitions_item = partitions_item_data.to_dict()
            partitions.append(partitions_item)

        until: str | Unset = UNSET
        if not isinstance(self.until, Unset):
            until = self.until.isoformat()

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "lastSetAt": last_set_at,
                "partitionCount": partition_count,
                "partitions": partitions,
            }
        )
        if until is not UNSET:
            field_dict["until"] = until

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.held_partition import HeldPartition

        d = dict(src_dict)
        last_set_at = datetime.datetime.fromisoformat(d.pop("lastSetAt"))

        partition_count = d.pop("partitionCount")

        partitions = []
        _partitions = d.pop("partitions")
        for partitions_item_data in _partitions:
            partitions_item = HeldPartition.from_dict(partitions_item_data)

            partitions.append(partitions_item)

        _until = d.pop("until", UNSET)
        until: datetime.datetime | Unset
        if isinstance(_until, Unset):
            until = UNSET
        else:
            until = datetime.datetime.fromisoformat(_until)

        holds = cls(
            last_set_at=last_set_at,
            partition_count=partition_count,
            partitions=partitions,
            until=until,
        )

        holds.additional_properties = d
        return holds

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
