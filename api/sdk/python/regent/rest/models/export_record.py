from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="ExportRecord")


@_attrs_define
class ExportRecord:
    """
    Attributes:
        partition (str):
        queue (str):
        transaction_id (str):
        attempts (int | Unset): The deliveries of a job.
        consumer_group (str | Unset):
        created_at (datetime.datetime | Unset):
        dead_letter_id (str | Unset):
        error_message (str | Unset): The last error. Except for a dead letter, at most its first 1000 characters.
        failed_at (datetime.datetime | Unset):
        finished_at (datetime.datetime | Unset):
        headers (Any | Unset):
        id (str | Unset): The message id.
        is_encrypted (bool | Unset): Whether it is stored encrypted. The export has its plaintext.
        is_numbered (bool | Unset): Whether the partition is a numbered one, as those of a Kafka topic are.
        key (str | Unset): The message key. The key of a task's job is its partition.
        offset (int | Unset):
        partition_id (str | Unset):
        payload (str | Unset): The payload's exact JSON text, as a string. Absent if it is lost.
        producer_sub (str | Unset):
        reference (str | Unset): Identifies a job.
        retry_count (int | Unset): Failed attempts before the message became a dead letter.
        run_at (datetime.datetime | Unset): When the delay, back-off or postponement of a job ends.
        stack (str | Unset): The stack trace of a dead letter.
        state (str | Unset): The state of a job, which can also be postponed.
        task (str | Unset):
        trace_id (str | Unset):
    """

    partition: str
    queue: str
    transaction_id: str
    attempts: int | Unset = UNSET
    consumer_group: str | Unset = UNSET
    created_at: datetime.datetime | Unset = UNSET
    dead_letter_id: str | Unset = UNSET
    error_message: str | Unset = UNSET
    failed_at: datetime.datetime | Unset = UNSET
    finished_at: datetime.datetime | Unset = UNSET
    headers: Any | Unset = UNSET
    id: str | Unset = UNSET
    is_encrypted: bool | Unset = UNSET
    is_numbered: bool | Unset = UNSET
    key: str | Unset = UNSET
    offset: int | Unset = UNSET
    partition_id: str | Unset = UNSET
    payload: str | Unset = UNSET
    producer_sub: str | Unset = UNSET
    reference: str | Unset = UNSET
    retry_count: int | Unset = UNSET
    run_at: datetime.datetime | Unset = UNSET
    stack: str | Unset = UNSET
    state: str | Unset = UNSET
    task: str | Unset = UNSET
    trace_id: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        partition = self.partition

        queue = self.queue

        transaction_id = self.transaction_id

        attempts = self.attempts

        consumer_group = self.consumer_group

        created_at: str | Unset = UNSET
        if not isinstance(self.created_at, Unset):
            created_at = self.created_at.isoformat()

        dead_letter_id = self.dead_letter_id

        error_message = self.error_message

        failed_at: str | Unset = UNSET
        if not isinstance(self.failed_at, Unset):
            failed_at = self.failed_at.isoformat()

        finished_at: str | Unset = UNSET
        if not isinstance(self.finished_at, Unset):
            finished_at = self.finished_at.isoformat()

        headers = self.headers

        id = self.id

        is_encrypted = self.is_encrypted

        is_numbered = self.is_numbered

        key = self.key

        offset = self.offset

        partition_id = self.partition_id

        payload = self.payload

        producer_sub = self.producer_sub

        reference = self.reference

        retry_count = self.retry_count

        run_at: str | Unset = UNSET
        if not isinstance(self.run_at, Unset):
            run_at = self.run_at.isoformat()

        stack = self.stack

        state = self.state

        task = self.task

        trace_id = self.trace_id

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "partition": partition,
                "queue": queue,
                "transactionId": transaction_id,
            }
        )
        if attempts is not UNSET:
            field_dict["attempts"] = attempts
        if consumer_group is not UNSET:
            field_dict["consumerGroup"] = consumer_group
        if created_at is not UNSET:
            field_dict["createdAt"] = created_at
        if dead_letter_id is not UNSET:
            field_dict["deadLetterId"] = dead_letter_id
        if error_message is not UNSET:
            field_dict["errorMessage"] = error_message
        if failed_at is not UNSET:
            field_dict["failedAt"] = failed_at
        if finished_at is not UNSET:
            field_dict["finishedAt"] = finished_at
        if headers is not UNSET:
            field_dict["headers"] = headers
        if id is not UNSET:
            field_dict["id"] = id
        if is_encrypted is not UNSET:
            field_dict["isEncrypted"] = is_encrypted
        if is_numbered is not UNSET:
            field_dict["isNumbered"] = is_numbered
        if key is not UNSET:
            field_dict["key"] = key
        if offset is not UNSET:
            field_dict["offset"] = offset
        if partition_id is not UNSET:
            field_dict["partitionId"] = partition_id
        if payload is not UNSET:
            field_dict["payload"] = payload
        if producer_sub is not UNSET:
            field_dict["producerSub"] = producer_sub
        if reference is not UNSET:
            field_dict["reference"] = reference
        if retry_count is not UNSET:
            field_dict["retryCount"] = retry_count
        if run_at is not UNSET:
            field_dict["runAt"] = run_at
        if stack is not UNSET:
            field_dict["stack"] = stack
        if state is not UNSET:
            field_dict["state"] = state
        if task is not UNSET:
            field_dict["task"] = task
        if trace_id is not UNSET:
            field_dict["traceId"] = trace_id

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        partition = d.pop("partition")

        queue = d.pop("queue")

        transaction_id = d.pop("transactionId")

        attempts = d.pop("attempts", UNSET)

        consumer_group = d.pop("consumerGroup", UNSET)

        _created_at = d.pop("createdAt", UNSET)
        created_at: datetime.datetime | Unset
        if isinstance(_created_at, Unset):
            created_at = UNSET
        else:
            created_at = datetime.datetime.fromisoformat(_created_at)

        dead_letter_id = d.pop("deadLetterId", UNSET)

        error_message = d.pop("errorMessage", UNSET)

        _failed_at = d.pop("failedAt", UNSET)
        failed_at: datetime.datetime | Unset
        if isinstance(_failed_at, Unset):
            failed_at = UNSET
        else:
            failed_at = datetime.datetime.fromisoformat(_failed_at)

        _finished_at = d.pop("finishedAt", UNSET)
        finished_at: datetime.datetime | Unset
        if isinstance(_finished_at, Unset):
            finished_at = UNSET
        else:
            finished_at = datetime.datetime.fromisoformat(_finished_at)

        headers = d.pop("headers", UNSET)

        id = d.pop("id", UNSET)

        is_encrypted = d.pop("isEncrypted", UNSET)

        is_numbered = d.pop("isNumbered", UNSET)

        key = d.pop("key", UNSET)

        offset = d.pop("offset", UNSET)

        partition_id = d.pop("partitionId", UNSET)

        payload = d.pop("payload", UNSET)

        producer_sub = d.pop("producerSub", UNSET)

        reference = d.pop("reference", UNSET)

        retry_count = d.pop("retryCount", UNSET)

        _run_at = d.pop("runAt", UNSET)
        run_at: datetime.datetime | Unset
        if isinstance(_run_at, Unset):
            run_at = UNSET
        else:
            run_at = datetime.datetime.fromisoformat(_run_at)

        stack = d.pop("stack", UNSET)

        state = d.pop("state", UNSET)

        task = d.pop("task", UNSET)

        trace_id = d.pop("traceId", UNSET)

        export_record = cls(
            partition=partition,
            queue=queue,
            transaction_id=transaction_id,
            attempts=attempts,
            consumer_group=consumer_group,
            created_at=created_at,
            dead_letter_id=dead_letter_id,
            error_message=error_message,
            failed_at=failed_at,
            finished_at=finished_at,
            headers=headers,
            id=id,
            is_encrypted=is_encrypted,
            is_numbered=is_numbered,
            key=key,
            offset=offset,
            partition_id=partition_id,
            payload=payload,
            producer_sub=producer_sub,
            reference=reference,
            retry_count=retry_count,
            run_at=run_at,
            stack=stack,
            state=state,
            task=task,
            trace_id=trace_id,
        )

        export_record.additional_properties = d
        return export_record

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
