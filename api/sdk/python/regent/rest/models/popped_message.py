from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast
from uuid import UUID

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="PoppedMessage")


@_attrs_define
class PoppedMessage:
    """
    Attributes:
        consumer_group (str):
        created_at (datetime.datetime): Microseconds, UTC. Messages stored together share it.
        data (Any): The payload, byte for byte as pushed.
        delivery_attempt (int): Number of deliveries of the first message of this partition's batch, or in an unordered
            queue of this message.
        id (UUID): Ids rise with the order inside a partition.
        lease_id (str):
        partition (str):
        partition_id (UUID):
        producer_sub (None | str):
        trace_id (None | str):
        transaction_id (str): Identifies the message in an acknowledgment.
        key (str | Unset): The key that it was pushed with; absent without one.
        offset (int | Unset): Position in the partition, from 0.
        skipped (int | Unset): On the first message of a partition: that partition's part of the response's skipped.
        headers (Any | Unset): Absent if the message has none. Names that start with regent- are added by Regent.
        handling (str | Unset): With separateLeases, on the first message of a lease. singly: the batch has failed as a
            whole, so handle its messages one at a time. alone: the message may have crashed a consumer; see isolateCrashes.
        unordered (bool | Unset): The queue is unordered, so an acknowledgment needs the leaseId and affects no other
            message, unless it is completed with an offset.
        last_attempt (bool | Unset): Only on the queue of a task: the message has no retry left, so a failure ends it.
        has_journal (bool | Unset): The job has recorded a step, wait or spawn, or has a value in its mailbox, so code
            without steps must not run it.
    """

    consumer_group: str
    created_at: datetime.datetime
    data: Any
    delivery_attempt: int
    id: UUID
    lease_id: str
    partition: str
    partition_id: UUID
    producer_sub: None | str
    trace_id: None | str
    transaction_id: str
    key: str | Unset = UNSET
    offset: int | Unset = UNSET
    skipped: int | Unset = UNSET
    headers: Any | Unset = UNSET
    handling: str | Unset = UNSET
    unordered: bool | Unset = UNSET
    last_attempt: bool | Unset = UNSET
    has_journal: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        consumer_group = self.consumer_group

        created_at = self.created_at.isoformat()

        data = self.data

        delivery_attempt = self.delivery_attempt

        id = str(self.id)

        lease_id = self.lease_id

        partition = self.partition

        partition_id = str(self.partition_id)

        producer_sub: None | str
        producer_sub = self.producer_sub

        trace_id: None | str
        trace_id = self.trace_id

        transaction_id = self.transaction_id

        key = self.key

        offset = self.offset

        skipped = self.skipped

        headers = self.headers

        handling = self.handling

        unordered = self.unordered

        last_attempt = self.last_attempt

        has_journal = self.has_journal

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "consumerGroup": consumer_group,
                "createdAt": created_at,
                "data": data,
                "deliveryAttempt": delivery_attempt,
                "id": id,
                "leaseId": lease_id,
                "partition": partition,
                "partitionId": partition_id,
                "producerSub": producer_sub,
                "traceId": trace_id,
                "transactionId": transaction_id,
            }
        )
        if key is not UNSET:
            field_dict["key"] = key
        if offset is not UNSET:
            field_dict["offset"] = offset
        if skipped is not UNSET:
            field_dict["skipped"] = skipped
        if headers is not UNSET:
            field_dict["headers"] = headers
        if handling is not UNSET:
            field_dict["handling"] = handling
        if unordered is not UNSET:
            field_dict["unordered"] = unordered
        if last_attempt is not UNSET:
            field_dict["lastAttempt"] = last_attempt
        if has_journal is not UNSET:
            field_dict["hasJournal"] = has_journal

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        consumer_group = d.pop("consumerGroup")

        created_at = datetime.datetime.fromisoformat(d.pop("createdAt"))

        data = d.pop("data")

        delivery_attempt = d.pop("deliveryAttempt")

        id = UUID(d.pop("id"))

        lease_id = d.pop("leaseId")

        partition = d.pop("partition")

        partition_id = UUID(d.pop("partitionId"))

        def _parse_producer_sub(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        producer_sub = _parse_producer_sub(d.pop("producerSub"))

        def _parse_trace_id(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        trace_id = _parse_trace_id(d.pop("traceId"))

        transaction_id = d.pop("transactionId")

        key = d.pop("key", UNSET)

        offset = d.pop("offset", UNSET)

        skipped = d.pop("skipped", UNSET)

        headers = d.pop("headers", UNSET)

        handling = d.pop("handling", UNSET)

        unordered = d.pop("unordered", UNSET)

        last_attempt = d.pop("lastAttempt", UNSET)

        has_journal = d.pop("hasJournal", UNSET)

        popped_message = cls(
            consumer_group=consumer_group,
            created_at=created_at,
            data=data,
            delivery_attempt=delivery_attempt,
            id=id,
            lease_id=lease_id,
            partition=partition,
            partition_id=partition_id,
            producer_sub=producer_sub,
            trace_id=trace_id,
            transaction_id=transaction_id,
            key=key,
            offset=offset,
            skipped=skipped,
            headers=headers,
            handling=handling,
            unordered=unordered,
            last_attempt=last_attempt,
            has_journal=has_journal,
        )

        popped_message.additional_properties = d
        return popped_message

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
