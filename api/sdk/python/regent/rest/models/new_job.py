from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define

from ..types import UNSET, Unset

T = TypeVar("T", bound="NewJob")


@_attrs_define
class NewJob:
    """
    Attributes:
        payload (Any): Any JSON value, which is stored byte for byte.
        delay_ms (int | None | Unset): Makes the job a timer that is due after this time.
        deliver_at (datetime.datetime | None | Unset): Instead of delayMs.
        expires_at (datetime.datetime | None | Unset): Instead of expiresMs.
        expires_ms (int | None | Unset): Cancels the job unless it starts within this time after it is due.
        headers (Any | Unset): The server sets regent-unique-key and regent-expires-at, and drops them here.
        partition (None | str | Unset): Defaults to Default.
        priority (None | str | Unset): high, normal or low. It needs an unordered queue, and no partition.
        transaction_id (None | str | Unset): Jobs with the same id are stored once within the deduplication window, and
            while the first is unfinished, unless they name different partitions. One that is still scheduled is replaced.
        unique (bool | Unset): Makes the job a duplicate while a unique job with an equal payload is unfinished.
        unique_key (None | str | Unset): Like unique, with this key in place of the payload. It has at most 1024 bytes.
            An encrypted queue stores a keyed hash of it.
        debounce_key (None | str | Unset): Replaces the scheduled job with this key and partition, and is then reported
            as its duplicate. It has at most 512 bytes, and needs a delayed job that is alone in its request.
    """

    payload: Any
    delay_ms: int | None | Unset = UNSET
    deliver_at: datetime.datetime | None | Unset = UNSET
    expires_at: datetime.datetime | None | Unset = UNSET
    expires_ms: int | None | Unset = UNSET
    headers: Any | Unset = UNSET
    partition: None | str | Unset = UNSET
    priority: None | str | Unset = UNSET
    transaction_id: None | str | Unset = UNSET
    unique: bool | Unset = UNSET
    unique_key: None | str | Unset = UNSET
    debounce_key: None | str | Unset = UNSET

    def to_dict(self) -> dict[str, Any]:
        payload = self.payload

        delay_ms: int | None | Unset
        if isinstance(self.delay_ms, Unset):
            delay_ms = UNSET
        else:
            delay_ms = self.delay_ms

        deliver_at: None | str | Unset
        if isinstance(self.deliver_at, Unset):
            deliver_at = UNSET
        elif isinstance(self.deliver_at, datetime.datetime):
            deliver_at = self.deliver_at.isoformat()
        else:
            deliver_at = self.deliver_at

        expires_at: None | str | Unset
        if isinstance(self.expires_at, Unset):
            expires_at = UNSET
        elif isinstance(self.expires_at, datetime.datetime):
            expires_at = self.expires_at.isoformat()
        else:
            expires_at = self.expires_at

        expires_ms: int | None | Unset
        if isinstance(self.expires_ms, Unset):
            expires_ms = UNSET
        else:
            expires_ms = self.expires_ms

        headers = self.headers

        partition: None | str | Unset
        if isinstance(self.partition, Unset):
            partition = UNSET
        else:
            partition = self.partition

        priority: None | str | Unset
        if isinstance(self.priority, Unset):
            priority = UNSET
        else:
            priority = self.priority

        transaction_id: None | str | Unset
        if isinstance(self.transaction_id, Unset):
            transaction_id = UNSET
        else:
            transaction_id = self.transaction_id

        unique = self.unique

        unique_key: None | str | Unset
        if isinstance(self.unique_key, Unset):
            unique_key = UNSET
        else:
            unique_key = self.unique_key

        debounce_key: None | str | Unset
        if isinstance(self.debounce_key, Unset):
            debounce_key = UNSET
        else:
            debounce_key = self.debounce_key

        field_dict: dict[str, Any] = {}

        field_dict.update(
            {
                "payload": payload,
            }
        )
        if delay_ms is not UNSET:
            field_dict["delayMs"] = delay_ms
        if deliver_at is not UNSET:
            field_dict["deliverAt"] = deliver_at
        if expires_at is not UNSET:
            field_dict["expiresAt"] = expires_at
        if expires_ms is not UNSET:
            field_dict["expiresMs"] = expires_ms
        if headers is not UNSET:
            field_dict["headers"] = headers
        if partition is not UNSET:
            field_dict["partition"] = partition
        if priority is not UNSET:
            field_dict["priority"] = priority
        if transaction_id is not UNSET:
            field_dict["transactionId"] = transaction_id
        if unique is not UNSET:
            field_dict["unique"] = unique
        if unique_key is not UNSET:
            field_dict["uniqueKey"] = unique_key
        if debounce_key is not UNSET:
            field_dict["debounceKey"] = debounce_key

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        payload = d.pop("payload")

        def _parse_delay_ms(data: object) -> int | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(int | None | Unset, data)

        delay_ms = _parse_delay_ms(d.pop("delayMs", UNSET))

        def _parse_deliver_at(data: object) -> datetime.datetime | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                deliver_at_type_0 = datetime.datetime.fromisoformat(data)

                return deliver_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None | Unset, data)

        deliver_at = _parse_deliver_at(d.pop("deliverAt", UNSET))

        def _parse_expires_at(data: object) -> datetime.datetime | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                expires_at_type_0 = datetime.datetime.fromisoformat(data)

                return expires_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None | Unset, data)

        expires_at = _parse_expires_at(d.pop("expiresAt", UNSET))

        def _parse_expires_ms(data: object) -> int | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(int | None | Unset, data)

        expires_ms = _parse_expires_ms(d.pop("expiresMs", UNSET))

        headers = d.pop("headers", UNSET)

        def _parse_partition(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        partition = _parse_partition(d.pop("partition", UNSET))

        def _parse_priority(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        priority = _parse_priority(d.pop("priority", UNSET))

        def _parse_transaction_id(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        transaction_id = _parse_transaction_id(d.pop("transactionId", UNSET))

        unique = d.pop("unique", UNSET)

        def _parse_unique_key(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        unique_key = _parse_unique_key(d.pop("uniqueKey", UNSET))

        def _parse_debounce_key(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        debounce_key = _parse_debounce_key(d.pop("debounceKey", UNSET))

        new_job = cls(
            payload=payload,
            delay_ms=delay_ms,
            deliver_at=deliver_at,
            expires_at=expires_at,
            expires_ms=expires_ms,
            headers=headers,
            partition=partition,
            priority=priority,
            transaction_id=transaction_id,
            unique=unique,
            unique_key=unique_key,
            debounce_key=debounce_key,
        )

        return new_job
