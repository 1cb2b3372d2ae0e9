from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast
from uuid import UUID

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="Timer")


@_attrs_define
class Timer:
    """
    Attributes:
        attempts (int): Failed attempts to fire the timer.
        claimed (bool): Always false: a timer fires in one database transaction.
        created_at (datetime.datetime):
        deliver_at (datetime.datetime):
        encrypted (bool): The stored payload is encrypted.
        last_error (None | str):
        message_id (UUID): The id that the message will have.
        partition (str):
        payload_zstd (bool): Always false: payloads are decompressed when they are scheduled.
        producer_sub (None | str): The authenticated subject that scheduled the timer.
        queue (str):
        timer_key (str):
        txn (str): The transactionId that the message will have.
        updated_at (datetime.datetime): When the timer was last scheduled.
    """

    attempts: int
    claimed: bool
    created_at: datetime.datetime
    deliver_at: datetime.datetime
    encrypted: bool
    last_error: None | str
    message_id: UUID
    partition: str
    payload_zstd: bool
    producer_sub: None | str
    queue: str
    timer_key: str
    txn: str
    updated_at: datetime.datetime
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        attempts = self.attempts

        claimed = self.claimed

        created_at = self.created_at.isoformat()

        deliver_at = self.deliver_at.isoformat()

        encrypted = self.encrypted

        last_error: None | str
        last_error = self.last_error

        message_id = str(self.message_id)

        partition = self.partition

        payload_zstd = self.payload_zstd

        producer_sub: None | str
        producer_sub = self.producer_sub

        queue = self.queue

        timer_key = self.timer_key

        txn = self.txn

        updated_at = self.updated_at.isoformat()

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "attempts": attempts,
                "claimed": claimed,
                "createdAt": created_at,
                "deliverAt": deliver_at,
                "encrypted": encrypted,
                "lastError": last_error,
                "messageId": message_id,
                "partition": partition,
                "payloadZstd": payload_zstd,
                "producerSub": producer_sub,
                "queue": queue,
                "timerKey": timer_key,
                "txn": txn,
                "updatedAt": updated_at,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        attempts = d.pop("attempts")

        claimed = d.pop("claimed")

        created_at = datetime.datetime.fromisoformat(d.pop("createdAt"))

        deliver_at = datetime.datetime.fromisoformat(d.pop("deliverAt"))

        encrypted = d.pop("encrypted")

        def _parse_last_error(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        last_error = _parse_last_error(d.pop("lastError"))

        message_id = UUID(d.pop("messageId"))

        partition = d.pop("partition")

        payload_zstd = d.pop("payloadZstd")

        def _parse_producer_sub(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        producer_sub = _parse_producer_sub(d.pop("producerSub"))

        queue = d.pop("queue")

        timer_key = d.pop("timerKey")

        txn = d.pop("txn")

        updated_at = datetime.datetime.fromisoformat(d.pop("updatedAt"))

        timer = cls(
            attempts=attempts,
            claimed=claimed,
            created_at=created_at,
            deliver_at=deliver_at,
            encrypted=encrypted,
            last_error=last_error,
            message_id=message_id,
            partition=partition,
            payload_zstd=payload_zstd,
            producer_sub=producer_sub,
            queue=queue,
            timer_key=timer_key,
            txn=txn,
            updated_at=updated_at,
        )

        timer.additional_properties = d
        return timer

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
