from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast
from uuid import UUID

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.message_detail_status import MessageDetailStatus
from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.message_consumer import MessageConsumer
    from ..models.message_mode import MessageMode
    from ..models.queue_options import QueueOptions


T = TypeVar("T", bound="MessageDetail")


@_attrs_define
class MessageDetail:
    """
    Attributes:
        consumer_groups (list[MessageConsumer]):
        created_at (datetime.datetime): When the message was stored, or when it failed if only its dead letter remains.
        data (Any):
        error_message (None | str): Why it is a dead letter.
        id (UUID):
        is_encrypted (bool): Whether it is stored encrypted.
        lease_expires_at (datetime.datetime | None):
        mode (MessageMode):
        namespace (str):
        partition (str):
        partition_id (UUID):
        payload (Any): The same as data.
        producer_sub (None | str):
        queue (str):
        queue_config (QueueOptions):
        queue_path (str):
        retry_count (int): Failed attempts before it became a dead letter, else 0.
        status (MessageDetailStatus): dead_letter if any group has a dead letter, otherwise the status for consumers
            without a group.
        task (str):
        trace_id (None | str):
        transaction_id (str):
        state (str | Unset): pending, processing, completed, canceled or dead_letter, as the queue's counts define them.
        headers (Any | Unset): Absent if the message has none. Names that start with regent- are added by Regent.
    """

    consumer_groups: list[MessageConsumer]
    created_at: datetime.datetime
    data: Any
    error_message: None | str
    id: UUID
    is_encrypted: bool
    lease_expires_at: datetime.datetime | None
    mode: MessageMode
    namespace: str
    partition: str
    partition_id: UUID
    payload: Any
    producer_sub: None | str
    queue: str
    queue_config: QueueOptions
    queue_path: str
    retry_count: int
    status: MessageDetailStatus
    task: str
    trace_id: None | str
    transaction_id: str
    state: str | Unset = UNSET
    headers: Any | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        consumer_groups = []
        for consumer_groups_item_data in self.consumer_groups:
            consumer_groups_item = consumer_groups_item_data.to_dict()
            consumer_groups.append(consumer_groups_item)

        created_at = self.created_at.isoformat()

        data = self.data

        error_message: None | str
        error_message = self.error_message

        id = str(self.id)

        is_encrypted = self.is_encrypted

        lease_expires_at: None | str
        if isinstance(self.lease_expires_at, datetime.datetime):
            lease_expires_at = self.lease_expires_at.isoformat()
        else:
            lease_expires_at = self.lease_expires_at

        mode = self.mode.to_dict()

        namespace = self.namespace

        partition = self.partition

        partition_id = str(self.partition_id)

        payload = self.payload

        producer_sub: None | str
        producer_sub = self.producer_sub

        queue = self.queue

        queue_config = self.queue_config.to_dict()

        queue_path = self.queue_path

        retry_count = self.retry_count

        status = self.status.value

        task = self.task

        trace_id: None | str
        trace_id = self.trace_id

        transaction_id = self.transaction_id

        state = self.state

        headers = self.headers

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "consumerGroups": consumer_groups,
                "createdAt": created_at,
                "data": data,
                "errorMessage": error_message,
                "id": id,
                "isEncrypted": is_encrypted,
                "leaseExpiresAt": lease_expires_at,
                "mode": mode,
                "namespace": namespace,
                "partition": partition,
                "partitionId": partition_id,
                "payload": payload,
                "producerSub": producer_sub,
                "queue": queue,
                "queueConfig": queue_config,
                "queuePath": queue_path,
                "retryCount": retry_count,
                "status": status,
                "task": task,
                "traceId": trace_id,
                "transactionId": transaction_id,
            }
        )
        if state is not UNSET:
            field_dict["state"] = state
        if headers is not UNSET:
            field_dict["headers"] = headers

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.message_consumer import MessageConsumer
        from ..models.message_mode import MessageMode
        from ..models.queue_options import QueueOptions

        d = dict(src_dict)
        consumer_groups = []
        _consumer_groups = d.pop("consumerGroups")
        for consumer_groups_item_data in _consumer_groups:
            consumer_groups_item = MessageConsumer.from_dict(consumer_groups_item_data)

            consumer_groups.append(consumer_groups_item)

        created_at = datetime.datetime.fromisoformat(d.pop("createdAt"))

        data = d.pop("data")

        def _parse_error_message(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        error_message = _parse_error_message(d.pop("errorMessage"))

        id = UUID(d.pop("id"))

        is_encrypted = d.pop("isEncrypted")

        def _parse_lease_expires_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                lease_expires_at_type_0 = datetime.datetime.fromisoformat(data)

                return lease_expires_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        lease_expires_at = _parse_lease_expires_at(d.pop("leaseExpiresAt"))

        mode = MessageMode.from_dict(d.pop("mode"))

        namespace = d.pop("namespace")

        partition = d.pop("partition")

        partition_id = UUID(d.pop("partitionId"))

        payload = d.pop("payload")

        def _parse_producer_sub(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        producer_sub = _parse_producer_sub(d.pop("producerSub"))

        queue = d.pop("queue")

        queue_config = QueueOptions.from_dict(d.pop("queueConfig"))

        queue_path = d.pop("queuePath")

        retry_count = d.pop("retryCount")

        status = MessageDetailStatus(d.pop("status"))

        task = d.pop("task")

        def _parse_trace_id(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        trace_id = _parse_trace_id(d.pop("traceId"))

        transaction_id = d.pop("transactionId")

        state = d.pop("state", UNSET)

        headers = d.pop("headers", UNSET)

        message_detail = cls(
            consumer_groups=consumer_groups,
            created_at=created_at,
            data=data,
            error_message=error_message,
            id=id,
            is_encrypted=is_encrypted,
            lease_expires_at=lease_expires_at,
            mode=mode,
            namespace=namespace,
            partition=partition,
            partition_id=partition_id,
            payload=payload,
            producer_sub=producer_sub,
            queue=queue,
            queue_config=queue_config,
            queue_path=queue_path,
            retry_count=retry_count,
            status=status,
            task=task,
            trace_id=trace_id,
            transaction_id=transaction_id,
            state=state,
            headers=headers,
        )

        message_detail.additional_properties = d
        return message_detail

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
