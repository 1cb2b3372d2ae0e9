from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.pop_autopilot import PopAutopilot
    from ..models.popped_message import PoppedMessage


T = TypeVar("T", bound="PopResponse")


@_attrs_define
class PopResponse:
    """
    Attributes:
        consumer_group (str):
        lease_id (str): Empty with autoAck. One lease covers every partition of the response, unless separateLeases is
            set.
        messages (list[PoppedMessage]): In offset order inside each partition.
        partition (str): Of the first message.
        partition_id (str): Of the first message.
        partitions_claimed (int):
        queue (str):
        success (bool):
        conflation (bool | Unset): Whether the group receives only the newest message of each partition. Also present
            when there are no messages.
        conflation_conflict (bool | Unset): The pop asked for another policy than the one that the group's first pop
            stored.
        skipped (int | Unset): Number of messages that retention deleted from these partitions before the group read
            them. Reported once; absent if 0.
        autopilot (PopAutopilot | Unset):
        separate_leases (bool | Unset): Each partition has its own leaseId, as the parameter leases asked.
        waited_ms (int | Unset): With separateLeases: the time that the server spent on the request. The rest of the
            round trip shows how old the response can be.
        leased_after_ms (int | Unset): With separateLeases: the leases began at least this long after the server
            received the request. They last until at least this plus leaseSeconds after it was sent.
    """

    consumer_group: str
    lease_id: str
    messages: list[PoppedMessage]
    partition: str
    partition_id: str
    partitions_claimed: int
    queue: str
    success: bool
    conflation: bool | Unset = UNSET
    conflation_conflict: bool | Unset = UNSET
    skipped: int | Unset = UNSET
    autopilot: PopAutopilot | Unset = UNSET
    separate_leases: bool | Unset = UNSET
    waited_ms: int | Unset = UNSET
    leased_after_ms: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        consumer_group = self.consumer_group

        lease_id = self.lease_id

        messages = []
        for messages_item_data in self.messages:
            messages_item = messages_item_data.to_dict()
            messages.append(messages_item)

        partition = self.partition

        partition_id = self.partition_id

        partitions_claimed = self.partitions_claimed

        queue = self.queue

        success = self.success

        conflation = self.conflation

        conflation_conflict = self.conflation_conflict

        skipped = self.skipped

        autopilot: dict[str, Any] | Unset = UNSET
        if not isinstance(self.autopilot, Unset):
            autopilot = self.autopilot.to_dict()

        separate_leases = self.separate_leases

        waited_ms = self.waited_ms

        leased_after_ms = self.leased_after_ms

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "consumerGroup": consumer_group,
                "leaseId": lease_id,
                "messages": messages,
                "partition": partition,
                "partitionId": partition_id,
                "partitionsClaimed": partitions_claimed,
                "queue": queue,
                "success": success,
            }
        )
        if conflation is not UNSET:
            field_dict["conflation"] = conflation
        if conflation_conflict is not UNSET:
            field_dict["conflationConflict"] = conflation_conflict
        if skipped is not UNSET:
            field_dict["skipped"] = skipped
        if autopilot is not UNSET:
            field_dict["autopilot"] = autopilot
        if separate_leases is not UNSET:
            field_dict["separateLeases"] = separate_leases
        if waited_ms is not UNSET:
            field_dict["waitedMs"] = waited_ms
        if leased_after_ms is not UNSET:
            field_dict["leasedAfterMs"] = leased_after_ms

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.pop_autopilot import PopAutopilot
        from ..models.popped_message import PoppedMessage

        d = dict(src_dict)
        consumer_group = d.pop("consumerGroup")

        lease_id = d.pop("leaseId")

        messages = []
        _messages = d.pop("messages")
        for messages_item_data in _messages:
            messages_item = PoppedMessage.from_dict(messages_item_data)

            messages.append(messages_item)

        partition = d.pop("partition")

        partition_id = d.pop("partitionId")

        partitions_claimed = d.pop("partitionsClaimed")

        queue = d.pop("queue")

        success = d.pop("success")

        conflation = d.pop("conflation", UNSET)

        conflation_conflict = d.pop("conflationConflict", UNSET)

        skipped = d.pop("skipped", UNSET)

        _autopilot = d.pop("autopilot", UNSET)
        autopilot: PopAutopilot | Unset
        if isinstance(_autopilot, Unset):
            autopilot = UNSET
        else:
            autopilot = PopAutopilot.from_dict(_autopilot)

        separate_leases = d.pop("separateLeases", UNSET)

        waited_ms = d.pop("waitedMs", UNSET)

        leased_after_ms = d.pop("leasedAfterMs", UNSET)

        pop_response = cls(
            consumer_group=consumer_group,
            lease_id=lease_id,
            messages=messages,
            partition=partition,
            partition_id=partition_id,
            partitions_claimed=partitions_claimed,
            queue=queue,
            success=success,
            conflation=conflation,
            conflation_conflict=conflation_conflict,
            skipped=skipped,
            autopilot=autopilot,
            separate_leases=separate_leases,
            waited_ms=waited_ms,
            leased_after_ms=leased_after_ms,
        )

        pop_response.additional_properties = d
        return pop_response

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
