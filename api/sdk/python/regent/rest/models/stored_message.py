from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast
from uuid import UUID

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="StoredMessage")


@_attrs_define
class StoredMessage:
    """
    Attributes:
        created_at (datetime.datetime):
        data (Any): The payload as pushed.
        id (UUID):
        is_encrypted (bool): Whether it is stored encrypted.
        key (None | str):
        offset (int):
        partition (str):
        partition_id (UUID):
        producer_sub (None | str):
        queue (str):
        trace_id (None | str):
        transaction_id (str):
        headers (Any | Unset): Absent if the message has none. Names that start with regent- are added by Regent.
        payload_preview (str | Unset): With the parameter preview, a part of a large payload, whose data is then null.
            Empty if it is encrypted.
    """

    created_at: datetime.datetime
    data: Any
    id: UUID
    is_encrypted: bool
    key: None | str
    offset: int
    partition: str
    partition_id: UUID
    producer_sub: None | str
    queue: str
    trace_id: None | str
    transaction_id: str
    headers: Any | Unset = UNSET
    payload_preview: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        created_at = self.created_at.isoformat()

        data = self.data

        id = str(self.id)

        is_encrypted = self.is_encrypted

        key: None | str
        key = self.key

        offset = self.offset

        partition = self.partition

        partition_id = str(self.partition_id)

        producer_sub: None | str
        producer_sub = self.producer_sub

        queue = self.queue

        trace_id: None | str
        trace_id = self.trace_id

        transaction_id = self.transaction_id

        headers = self.headers

        payload_preview = self.payload_preview

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "createdAt": created_at,
                "data": data,
                "id": id,
                "isEncrypted": is_encrypted,
                "key": key,
                "offset": offset,
                "partition": partition,
                "partitionId": partition_id,
                "producerSub": producer_sub,
                "queue": queue,
                "traceId": trace_id,
                "transactionId": transaction_id,
            }
        )
        if headers is not UNSET:
            field_dict["headers"] = headers
        if payload_preview is not UNSET:
            field_dict["payloadPreview"] = payload_preview

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        created_at = datetime.datetime.fromisoformat(d.pop("createdAt"))

        data = d.pop("data")

        id = UUID(d.pop("id"))

        is_encrypted = d.pop("isEncrypted")

        def _parse_key(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        key = _parse_key(d.pop("key"))

        offset = d.pop("offset")

        partition = d.pop("partition")

        partition_id = UUID(d.pop("partitionId"))

        def _parse_producer_sub(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        producer_sub = _parse_producer_sub(d.pop("producerSub"))

        queue = d.pop("queue")

        def _parse_trace_id(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        trace_id = _parse_trace_id(d.pop("traceId"))

        transaction_id = d.pop("transactionId")

        headers = d.pop("headers", UNSET)

        payload_preview = d.pop("payloadPreview", UNSET)

        stored_message = cls(
            created_at=created_at,
            data=data,
            id=id,
            is_encrypted=is_encrypted,
            key=key,
            offset=offset,
            partition=partition,
            partition_id=partition_id,
            producer_sub=producer_sub,
            queue=queue,
            trace_id=trace_id,
            transaction_id=transaction_id,
            headers=headers,
            payload_preview=payload_preview,
        )

        stored_message.additional_properties = d
        return stored_message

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
