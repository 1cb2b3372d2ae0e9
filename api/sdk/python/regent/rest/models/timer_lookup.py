from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast
from uuid import UUID

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="TimerLookup")


@_attrs_define
class TimerLookup:
    """
    Attributes:
        found (bool): If false, no other member is present.
        attempts (int | Unset): Failed attempts to fire the timer.
        claimed (bool | Unset): Always false: a timer fires in one database transaction.
        created_at (datetime.datetime | Unset):
        deliver_at (datetime.datetime | Unset):
        encrypted (bool | Unset): The stored payload is encrypted.
        last_error (None | str | Unset):
        message_id (UUID | Unset): The id that the message will have.
        partition (str | Unset):
        payload (str | Unset): The stored JSON text in base64. It is not decrypted.
        payload_zstd (bool | Unset): Always false: payloads are decompressed when they are scheduled.
        producer_sub (None | str | Unset): The authenticated subject that scheduled the timer.
        queue (str | Unset):
        timer_key (str | Unset):
        txn (str | Unset): The transactionId that the message will have.
        updated_at (datetime.datetime | Unset): When the timer was last scheduled.
        headers (Any | Unset): Absent if the message has none. Names that start with regent- are added by Regent.
    """

    found: bool
    attempts: int | Unset = UNSET
    claimed: bool | Unset = UNSET
    created_at: datetime.datetime | Unset = UNSET
    deliver_at: datetime.datetime | Unset = UNSET
    encrypted: bool | Unset = UNSET
    last_error: None | str | Unset = UNSET
    message_id: UUID | Unset = UNSET
    partition: str | Unset = UNSET
    payload: str | Unset = UNSET
    payload_zstd: bool | Unset = UNSET
    producer_sub: None | str | Unset = UNSET
    queue: str | Unset = UNSET
    timer_key: str | Unset = UNSET
    txn: str | Unset = UNSET
    updated_at: datetime.datetime | Unset = UNSET
    headers: Any | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        found = self.found

        attempts = self.attempts

        claimed = self.claimed

        created_at: str | Unset = UNSET
        if not isinstance(self.created_at, Unset):
            created_at = self.created_at.isoformat()

        deliver_at: str | Unset = UNSET
        if not isinstance(self.deliver_at, Unset):
            deliver_at = self.deliver_at.isoformat()

        encrypted = self.encrypted

        last_error: None | str | Unset
        if isinstance(self.last_error, Unset):
            last_error = UNSET
        else:
            last_error = self.last_error

        message_id: str | Unset = UNSET
        if not isinstance(self.message_id, Unset):
            message_id = str(self.message_id)

        partition = self.partition

        payload = self.payload

        payload_zstd = self.payload_zstd

        producer_sub: None | str | Unset
        if isinstance(self.producer_sub, Unset):
            producer_sub = UNSET
        else:
            producer_sub = self.producer_sub

        queue = self.queue

        timer_key = self.timer_key

        txn = self.txn

        updated_at: str | Unset = UNSET
        if not isinstance(self.updated_at, Unset):
            updated_at = self.updated_at.isoformat()

        headers = self.headers

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "found": found,
            }
        )
        if attempts is not UNSET:
            field_dict["attempts"] = attempts
        if claimed is not UNSET:
            field_dict["claimed"] = claimed
        if created_at is not UNSET:
            field_dict["createdAt"] = created_at
        if deliver_at is not UNSET:
            field_dict["deliverAt"] = deliver_at
        if encrypted is not UNSET:
            field_dict["encrypted"] = encrypted
        if last_error is not UNSET:
            field_dict["lastError"] = last_error
        if message_id is not UNSET:
            field_dict["messageId"] = message_id
        if partition is not UNSET:
            field_dict["partition"] = partition
        if payload is not UNSET:
            field_dict["payload"] = payload
        if payload_zstd is not UNSET:
            field_dict["payloadZstd"] = payload_zstd
        if producer_sub is not UNSET:
            field_dict["producerSub"] = producer_sub
        if queue is not UNSET:
            field_dict["queue"] = queue
        if timer_key is not UNSET:
            field_dict["timerKey"] = timer_key
        if txn is not UNSET:
            field_dict["txn"] = txn
        if updated_at is not UNSET:
            field_dict["updatedAt"] = updated_at
        if headers is not UNSET:
            field_dict["headers"] = headers

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        found = d.pop("found")

        attempts = d.pop("attempts", UNSET)

        claimed = d.pop("claimed", UNSET)

        _created_at = d.pop("createdAt", UNSET)
        created_at: datetime.datetime | Unset
        if isinstance(_created_at, Unset):
            created_at = UNSET
        else:
            created_at = datetime.datetime.fromisoformat(_created_at)

        _deliver_at = d.pop("deliverAt", UNSET)
        deliver_at: datetime.datetime | Unset
        if isinstance(_deliver_at, Unset):
            deliver_at = UNSET
        else:
            deliver_at = datetime.datetime.fromisoformat(_deliver_at)

        encrypted = d.pop("encrypted", UNSET)

        def _parse_last_error(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        last_error = _parse_last_error(d.pop("lastError", UNSET))

        _message_id = d.pop("messageId", UNSET)
        message_id: UUID | Unset
        if isinstance(_message_id, Unset):
            message_id = UNSET
        else:
            message_id = UUID(_message_id)

        partition = d.pop("partition", UNSET)

        payload = d.pop("payload", UNSET)

        payload_zstd = d.pop("payloadZstd", UNSET)

        def _parse_producer_sub(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        producer_sub = _parse_producer_sub(d.pop("producerSub", UNSET))

        queue = d.pop("queue", UNSET)

        timer_key = d.pop("timerKey", UNSET)

        txn = d.pop("txn", UNSET)

        _updated_at = d.pop("updatedAt", UNSET)
        updated_at: datetime.datetime | Unset
        if isinstance(_updated_at, Unset):
            updated_at = UNSET
        else:
            updated_at = datetime.datetime.fromisoformat(_updated_at)

        headers = d.pop("headers", UNSET)

        timer_lookup = cls(
            found=found,
            attempts=attempts,
            claimed=claimed,
            created_at=created_at,
            deliver_at=deliver_at,
            encrypted=encrypted,
            last_error=last_error,
            message_id=message_id,
            partition=partition,
            payload=payload,
            payload_zstd=payload_zstd,
            producer_sub=producer_sub,
            queue=queue,
            timer_key=timer_key,
            txn=txn,
            updated_at=updated_at,
            headers=headers,
        )

        timer_lookup.additional_properties = d
        return timer_lookup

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
