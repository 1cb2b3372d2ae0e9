from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast
from uuid import UUID

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.delivery_error_type_0 import DeliveryErrorType0


T = TypeVar("T", bound="PartitionState")


@_attrs_define
class PartitionState:
    """
    Attributes:
        consumer_group (None | str): The group that the remaining fields describe: the requested one, or the one with
            the oldest pending message. Null if no group reads the partition.
        dead_letters (int): Dead letters of the requested group, or of all groups.
        deliveries (int): How often the message at stuckOffset, or else the next, has been delivered.
        failures (int): Failed acks that count toward retryLimit.
        head_offset (int): Last assigned offset; -1 before the first push.
        id (UUID):
        lag (int): The same as pending.
        last_push_at (datetime.datetime | None):
        lease_expires_at (datetime.datetime | None): Null without an active lease.
        log_start (int): First retained offset.
        messages (int): Retained messages, consumed or not.
        name (str):
        next_offset (int): Offset of the group's next message, which is its oldest pending one; headOffset + 1 if there
            is none.
        oldest_pending_at (datetime.datetime | None): When the next message was stored.
        retry_at (datetime.datetime | None): End of the current retry back-off.
        size_bytes (int): Size of the retained messages as pushed: payloads, headers, transaction ids and keys.
        lag_seconds (int | Unset): Age of the oldest pending message; 0 if there is none.
        pending (int | Unset): Messages that the group has not completed; if none was requested, that any group has not.
        stuck (bool | Unset): Whether there is a stuckReason.
        last_error (DeliveryErrorType0 | None | Unset):
        leased_at (datetime.datetime | None | Unset): When the active lease began; null without one.
        processing (int | Unset): Messages under an active lease.
        stuck_reason (None | str | Unset): timeout, no_progress or deliveries; null if the partition is not stuck. Later
            versions may add reasons.
        worker (None | str | Unset): Name of the consumer that holds the active lease; null without one, or if it gave
            no name.
        stuck_offset (int | None | Unset): Offset of the message that is stuck, or null.
        unordered (bool | Unset): Whether each message has its own lease and attempts. The lease fields then describe
            the stuck or else the oldest lease, and lastError the stuck or else the oldest failed message.
    """

    consumer_group: None | str
    dead_letters: int
    deliveries: int
    failures: int
    head_offset: int
    id: UUID
    lag: int
    last_push_at: datetime.datetime | None
    lease_expires_at: datetime.datetime | None
    log_start: int
    messages: int
    name: str
    next_offset: int
    oldest_pending_at: datetime.datetime | None
    retry_at: datetime.datetime | None
    size_bytes: int
    lag_seconds: int | Unset = UNSET
    pending: int | Unset = UNSET
    stuck: bool | Unset = UNSET
    last_error: DeliveryErrorType0 | None | Unset = UNSET
    leased_at: datetime.datetime | None | Unset = UNSET
    processing: int | Unset = UNSET
    stuck_reason: None | str | Unset = UNSET
    worker: None | str | Unset = UNSET
    stuck_offset: int | None | Unset = UNSET
    unordered: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        from ..models.delivery_error_type_0 import DeliveryErrorType0

        consumer_group: None | str
        consumer_group = self.consumer_group

        dead_letters = self.dead_letters

        deliveries = self.deliveries

        failures = self.failures

        head_offset = self.head_offset

        id = str(self.id)

        lag = self.lag

        last_push_at: None | str
        if isinstance(self.last_push_at, datetime.datetime):
            last_push_at = self.last_push_at.isoformat()
        else:
            last_push_at = self.last_push_at

        lease_expires_at: None | str
        if isinstance(self.lease_expires_at, datetime.datetime):
            lease_expires_at = self.lease_expires_at.isoformat()
        else:
            lease_expires_at = self.lease_expires_at

        log_start = self.log_start

        messages = self.messages

        name = self.name

        next_offset = self.next_offset

        oldest_pending_at: None | str
        if isinstance(self.oldest_pending_at, datetime.datetime):
            oldest_pending_at = self.oldest_pending_at.isoformat()
        else:
            oldest_pending_at = self.oldest_pending_at

        retry_at: None | str
        if isinstance(self.retry_at, datetime.datetime):
            retry_at = self.retry_at.isoformat()
        else:
            retry_at = self.retry_at

        size_bytes = self.size_bytes

        lag_seconds = self.lag_seconds

        pending = self.pending

        stuck = self.stuck

        last_error: dict[str, Any] | None | Unset
        if isinstance(self.last_error, Unset):
            last_error = UNSET
        elif isinstance(self.last_error, DeliveryErrorType0):
            last_error = self.last_error.to_dict()
        else:
            last_error = self.last_error

        leased_at: None | str | Unset
        if isinstance(self.leased_at, Unset):
            leased_at = UNSET
        elif isinstance(self.leased_at, datetime.datetime):
            leased_at = self.leased_at.isoformat()
        else:
            leased_at = self.leased_at

        processing = self.processing

        stuck_reason: None | str | Unset
        if isinstance(self.stuck_reason, Unset):
            stuck_reason = UNSET
        else:
            stuck_reason = self.stuck_reason

        worker: None | str | Unset
        if isinstance(self.worker, Unset):
            worker = UNSET
        else:
            worker = self.worker

        stuck_offset: int | None | Unset
        if isinstance(self.stuck_offset, Unset):
            stuck_offset = UNSET
        else:
            stuck_offset = self.stuck_offset

        unordered = self.unordered

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "consumerGroup": consumer_group,
                "deadLetters": dead_letters,
                "deliveries": deliveries,
                "failures": failures,
                "headOffset": head_offset,
                "id": id,
                "lag": lag,
                "lastPushAt": last_push_at,
                "leaseExpiresAt": lease_expires_at,
                "logStart": log_start,
                "messages": messages,
                "name": name,
                "nextOffset": next_offset,
                "oldestPendingAt": oldest_pending_at,
                "retryAt": retry_at,
                "sizeBytes": size_bytes,
            }
        )
        if lag_seconds is not UNSET:
            field_dict["lagSeconds"] = lag_seconds
        if pending is not UNSET:
            field_dict["pending"] = pending
        if stuck is not UNSET:
            field_dict["stuck"] = stuck
        if last_error is not UNSET:
            field_dict["lastError"] = last_error
        if leased_at is not UNSET:
            field_dict["leasedAt"] = leased_at
        if processing is not UNSET:
            field_dict["processing"] = processing
        if stuck_reason is not UNSET:
            field_dict["stuckReason"] = stuck_reason
        if worker is not UNSET:
            field_dict["worker"] = worker
        if stuck_offset is not UNSET:
            field_dict["stuckOffset"] = stuck_offset
        if unordered is not UNSET:
            field_dict["unordered"] = unordered

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.delivery_error_type_0 import DeliveryErrorType0

        d = dict(src_dict)

        def _parse_consumer_group(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        consumer_group = _parse_consumer_group(d.pop("consumerGroup"))

        dead_letters = d.pop("deadLetters")

        deliveries = d.pop("deliveries")

        failures = d.pop("failures")

        head_offset = d.pop("headOffset")

        id = UUID(d.pop("id"))

        lag = d.pop("lag")

        def _parse_last_push_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                last_push_at_type_0 = datetime.datetime.fromisoformat(data)

                return last_push_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        last_push_at = _parse_last_push_at(d.pop("lastPushAt"))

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

        log_start = d.pop("logStart")

        messages = d.pop("messages")

        name = d.pop("name")

        next_offset = d.pop("nextOffset")

        def _parse_oldest_pending_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                oldest_pending_at_type_0 = datetime.datetime.fromisoformat(data)

                return oldest_pending_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        oldest_pending_at = _parse_oldest_pending_at(d.pop("oldestPendingAt"))

        def _parse_retry_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                retry_at_type_0 = datetime.datetime.fromisoformat(data)

                return retry_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        retry_at = _parse_retry_at(d.pop("retryAt"))

        size_bytes = d.pop("sizeBytes")

        lag_seconds = d.pop("lagSeconds", UNSET)

        pending = d.pop("pending", UNSET)

        stuck = d.pop("stuck", UNSET)

        def _parse_last_error(data: object) -> DeliveryErrorType0 | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            try:
                if not isinstance(data, dict):
                    raise TypeError()
                componentsschemas_delivery_error_type_0 = DeliveryErrorType0.from_dict(
                    data
                )

                return componentsschemas_delivery_error_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(DeliveryErrorType0 | None | Unset, data)

        last_error = _parse_last_error(d.pop("lastError", UNSET))

        def _parse_leased_at(data: object) -> datetime.datetime | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                leased_at_type_0 = datetime.datetime.fromisoformat(data)

                return leased_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None | Unset, data)

        leased_at = _parse_leased_at(d.pop("leasedAt", UNSET))

        processing = d.pop("processing", UNSET)

        def _parse_stuck_reason(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        stuck_reason = _parse_stuck_reason(d.pop("stuckReason", UNSET))

        def _parse_worker(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        worker = _parse_worker(d.pop("worker", UNSET))

        def _parse_stuck_offset(data: object) -> int | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(int | None | Unset, data)

        stuck_offset = _parse_stuck_offset(d.pop("stuckOffset", UNSET))

        unordered = d.pop("unordered", UNSET)

        partition_state = cls(
            consumer_group=consumer_group,
            dead_letters=dead_letters,
            deliveries=deliveries,
            failures=failures,
            head_offset=head_offset,
            id=id,
            lag=lag,
            last_push_at=last_push_at,
            lease_expires_at=lease_expires_at,
            log_start=log_start,
            messages=messages,
            name=name,
            next_offset=next_offset,
            oldest_pending_at=oldest_pending_at,
            retry_at=retry_at,
            size_bytes=size_bytes,
            lag_seconds=lag_seconds,
            pending=pending,
            stuck=stuck,
            last_error=last_error,
            leased_at=leased_at,
            processing=processing,
            stuck_reason=stuck_reason,
            worker=worker,
            stuck_offset=stuck_offset,
            unordered=unordered,
        )

        partition_state.additional_properties = d
        return partition_state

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
