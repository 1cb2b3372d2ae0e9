from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.consumer_group_partition import ConsumerGroupPartition
    from ..models.group_controls_type_0 import GroupControlsType0
    from ..models.kafka_group_type_0 import KafkaGroupType0


T = TypeVar("T", bound="ConsumerGroupQueue")


@_attrs_define
class ConsumerGroupQueue:
    """
    Attributes:
        conflation (bool):
        partitions (list[ConsumerGroupPartition]): Those that the group has a cursor on, by name.
        controls (GroupControlsType0 | None | Unset):
        kafka (KafkaGroupType0 | None | Unset):
        unordered (bool | Unset): Whether the group receives the queue's messages without order.
        pending_only (bool | Unset): Whether maxPartitions or the size of the queue has left out the partitions without
            pending messages, and any beyond a limit.
    """

    conflation: bool
    partitions: list[ConsumerGroupPartition]
    controls: GroupControlsType0 | None | Unset = UNSET
    kafka: KafkaGroupType0 | None | Unset = UNSET
    unordered: bool | Unset = UNSET
    pending_only: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        from ..models.group_controls_type_0 import GroupControlsType0
        from ..models.kafka_group_type_0 import KafkaGroupType0

        conflation = self.conflation

        partitions = []
        for partitions_item_data in self.partitions:
            partitions_item = partitions_item_data.to_dict()
            partitions.append(partitions_item)

        controls: dict[str, Any] | None | Unset
        if isinstance(self.controls, Unset):
            controls = UNSET
        elif isinstance(self.controls, GroupControlsType0):
            controls = self.controls.to_dict()
        else:
            controls = self.controls

        kafka: dict[str, Any] | None | Unset
        if isinstance(self.kafka, Unset):
            kafka = UNSET
        elif isinstance(self.kafka, KafkaGroupType0):
            kafka = self.kafka.to_dict()
        else:
            kafka = self.kafka

        unordered = self.unordered

        pending_only = self.pending_only

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "conflation": conflation,
                "partitions": partitions,
            }
        )
        if controls is not UNSET:
            field_dict["controls"] = controls
        if kafka is not UNSET:
            field_dict["kafka"] = kafka
        if unordered is not UNSET:
            field_dict["unordered"] = unordered
        if pending_only is not UNSET:
            field_dict["pendingOnly"] = pending_only

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.consumer_group_partition import ConsumerGroupPartition
        from ..models.group_controls_type_0 import GroupControlsType0
        from ..models.kafka_group_type_0 import KafkaGroupType0

        d = dict(src_dict)
        conflation = d.pop("conflation")

        partitions = []
        _partitions = d.pop("partitions")
        for partitions_item_data in _partitions:
            partitions_item = ConsumerGroupPartition.from_dict(partitions_item_data)

            partitions.append(partitions_item)

        def _parse_controls(data: object) -> GroupControlsType0 | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            try:
                if not isinstance(data, dict):
                    raise TypeError()
                componentsschemas_group_controls_type_0 = GroupControlsType0.from_dict(
                    data
                )

                return componentsschemas_group_controls_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(GroupControlsType0 | None | Unset, data)

        controls = _parse_controls(d.pop("controls", UNSET))

        def _parse_kafka(data: object) -> KafkaGroupType0 | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            try:
                if not isinstance(data, dict):
                    raise TypeError()
                componentsschemas_kafka_group_type_0 = KafkaGroupType0.from_dict(data)

                return componentsschemas_kafka_group_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(KafkaGroupType0 | None | Unset, data)

        kafka = _parse_kafka(d.pop("kafka", UNSET))

        unordered = d.pop("unordered", UNSET)

        pending_only = d.pop("pendingOnly", UNSET)

        consumer_group_queue = cls(
            conflation=conflation,
            partitions=partitions,
            controls=controls,
            kafka=kafka,
            unordered=unordered,
            pending_only=pending_only,
        )

        consumer_group_queue.additional_properties = d
        return consumer_group_queue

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
