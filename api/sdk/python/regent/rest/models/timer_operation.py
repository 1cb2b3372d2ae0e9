from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.timer_operation_op import TimerOperationOp
from ..types import UNSET, Unset

T = TypeVar("T", bound="TimerOperation")


@_attrs_define
class TimerOperation:
    """
    Attributes:
        op (TimerOperationOp): schedule and reschedule both create the timer or replace it.
        queue (str): Created with defaults when the timer fires.
        timer_key (str): Identifies the timer within its queue.
        delay_ms (float | Unset): To schedule, give this or deliverAt. Milliseconds from the database's current time;
            zero or less is due immediately.
        encrypted (bool | Unset): Records that the caller encrypted the payload. Not allowed for an encrypted queue.
        partition (None | str | Unset): Defaults to Default.
        payload (str | Unset): Required to schedule. JSON text in padded standard base64.
        payload_zstd (bool | Unset): The JSON text was compressed with Zstandard before base64.
        txn (None | str | Unset): The transactionId of the message; defaults to its id. A cancel does not compare it.
        headers (Any | Unset): Text that travels with the message and is never encrypted. At most 16384 bytes of names
            and values.
        deliver_at (datetime.datetime | Unset): The time to fire, by the database's clock, instead of delayMs. A past
            time is due immediately.
        message_key (str | Unset): The key of the message, as key is in a push: it selects a numbered or spread
            partition, and compaction matches it. Shown as the header regent-message-key until the timer fires.
    """

    op: TimerOperationOp
    queue: str
    timer_key: str
    delay_ms: float | Unset = UNSET
    encrypted: bool | Unset = UNSET
    partition: None | str | Unset = UNSET
    payload: str | Unset = UNSET
    payload_zstd: bool | Unset = UNSET
    txn: None | str | Unset = UNSET
    headers: Any | Unset = UNSET
    deliver_at: datetime.datetime | Unset = UNSET
    message_key: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        op = self.op.value

        queue = self.queue

        timer_key = self.timer_key

        delay_ms = self.delay_ms

        encrypted = self.encrypted

        partition: None | str | Unset
        if isinstance(self.partition, Unset):
            partition = UNSET
        else:
            partition = self.partition

        payload = self.payload

        payload_zstd = self.payload_zstd

        txn: None | str | Unset
        if isinstance(self.txn, Unset):
            txn = UNSET
        else:
            txn = self.txn

        headers = self.headers

        deliver_at: str | Unset = UNSET
        if not isinstance(self.deliver_at, Unset):
            deliver_at = self.deliver_at.isoformat()

        message_key = self.message_key

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "op": op,
                "queue": queue,
                "timerKey": timer_key,
            }
        )
        if delay_ms is not UNSET:
            field_dict["delayMs"] = delay_ms
        if encrypted is not UNSET:
            field_dict["encrypted"] = encrypted
        if partition is not UNSET:
            field_dict["partition"] = partition
        if payload is not UNSET:
            field_dict["payload"] = payload
        if payload_zstd is not UNSET:
            field_dict["payloadZstd"] = payload_zstd
        if txn is not UNSET:
            field_dict["txn"] = txn
        if headers is not UNSET:
            field_dict["headers"] = headers
        if deliver_at is not UNSET:
            field_dict["deliverAt"] = deliver_at
        if message_key is not UNSET:
            field_dict["messageKey"] = message_key

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        op = TimerOperationOp(d.pop("op"))

        queue = d.pop("queue")

        timer_key = d.pop("timerKey")

        delay_ms = d.pop("delayMs", UNSET)

        encrypted = d.pop("encrypted", UNSET)

        def _parse_partition(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        partition = _parse_partition(d.pop("partition", UNSET))

        payload = d.pop("payload", UNSET)

        payload_zstd = d.pop("payloadZstd", UNSET)

        def _parse_txn(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        txn = _parse_txn(d.pop("txn", UNSET))

        headers = d.pop("headers", UNSET)

        _deliver_at = d.pop("deliverAt", UNSET)
        deliver_at: datetime.datetime | Unset
        if isinstance(_deliver_at, Unset):
            deliver_at = UNSET
        else:
            deliver_at = datetime.datetime.fromisoformat(_deliver_at)

        message_key = d.pop("messageKey", UNSET)

        timer_operation = cls(
            op=op,
            queue=queue,
            timer_key=timer_key,
            delay_ms=delay_ms,
            encrypted=encrypted,
            partition=partition,
            payload=payload,
            payload_zstd=payload_zstd,
            txn=txn,
            headers=headers,
            deliver_at=deliver_at,
            message_key=message_key,
        )

        timer_operation.additional_properties = d
        return timer_operation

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
