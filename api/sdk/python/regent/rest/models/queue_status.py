from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.partition_status import PartitionStatus
    from ..models.queue_identity import QueueIdentity
    from ..models.queue_status_totals_doc import QueueStatusTotalsDoc


T = TypeVar("T", bound="QueueStatus")


@_attrs_define
class QueueStatus:
    """
    Attributes:
        partitions (list[PartitionStatus]): By name.
        queue (QueueIdentity):
        totals (QueueStatusTotalsDoc):
        partition_count (int | Unset): The number of partitions, also if maxPartitions leaves them out.
        approximate (bool | Unset): Whether the queue has too many partitions to list. The totals are then from the last
            statistics refresh.
    """

    partitions: list[PartitionStatus]
    queue: QueueIdentity
    totals: QueueStatusTotalsDoc
    partition_count: int | Unset = UNSET
    approximate: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        partitions = []
        for partitions_item_data in self.partitions:
            partitions_item = partitions_item_data.to_dict()
            partitions.append(partitions_item)

        queue = self.queue.to_dict()

        totals = self.totals.to_dict()

        partition_count = self.partition_count

        approximate = self.approximate

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "partitions": partitions,
                "queue": queue,
                "totals": totals,
            }
        )
        if partition_count is not UNSET:
            field_dict["partitionCount"] = partition_count
        if approximate is not UNSET:
            field_dict["approximate"] = approximate

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.partition_status import PartitionStatus
        from ..models.queue_identity import QueueIdentity
        from ..models.queue_status_totals_doc import QueueStatusTotalsDoc

        d = dict(src_dict)
        partitions = []
        _partitions = d.pop("partitions")
        for partitions_item_data in _partitions:
            partitions_item = PartitionStatus.from_dict(partitions_item_data)

            partitions.append(partitions_item)

        queue = QueueIdentity.from_dict(d.pop("queue"))

        totals = QueueStatusTotalsDoc.from_dict(d.pop("totals"))

        partition_count = d.pop("partitionCount", UNSET)

        approximate = d.pop("approximate", UNSET)

        queue_status = cls(
            partitions=partitions,
            queue=queue,
            totals=totals,
            partition_count=partition_count,
            approximate=approximate,
        )

        queue_status.additional_properties = d
        return queue_status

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
