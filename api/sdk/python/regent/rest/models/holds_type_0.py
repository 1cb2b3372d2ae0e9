from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

if TYPE_CHECKING:
    from ..models.held_partition import HeldPartition


T = TypeVar("T", bound="HoldsType0")


@_attrs_define
class HoldsType0:
    """
    Attributes:
        last_set_at (datetime.datetime): When a hold was last requested. If it changes, a worker releases the messages
            that it has not started.
        partition_count (int): The partitions that have a hold of their own. At most 1000 are counted.
        partitions (list[HeldPartition]): The ten of them whose holds end last.
        until (datetime.datetime | None): The end of the hold on all partitions; null if there is none.
    """

    last_set_at: datetime.datetime
    partition_count: int
    partitions: list[HeldPartition]
    until: datetime.datetime | None
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        last_set_at = self.last_set_at.isoformat()

        partition_count = self.partition_count

        partitions = []
        for partitions_item_data in self.partitions:
            partitions_item = partitions_item_data.to_dict()
            partitions.append(partitions_item)

        until: None | str
        if isinstance(self.until, datetime.datetime):
            until = self.until.isoformat()
        else:
            until = self.until

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "lastSetAt": last_set_at,
                "partitionCount": partition_count,
                "partitions": partitions,
                "until": until,
            }
        )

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

        def _parse_until(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                until_type_0 = datetime.datetime.fromisoformat(data)

                return until_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        until = _parse_until(d.pop("until"))

        holds_type_0 = cls(
            last_set_at=last_set_at,
            partition_count=partition_count,
            partitions=partitions,
            until=until,
        )

        holds_type_0.additional_properties = d
        return holds_type_0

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
