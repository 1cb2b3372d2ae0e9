from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="AckRequest")


@_attrs_define
class AckRequest:
    """
    Attributes:
        consumer_group (None | str | Unset): Group that received the message.
        error (None | str | Unset): Reason, kept with a dead letter.
        lease_id (None | str | Unset): As delivered. Without it the lease is not checked. An unordered queue requires
            it.
        partition_id (str | Unset): The value from the popped message.
        status (None | str | Unset): completed (also success, acked, ok, or none), retry, unstarted, dlq; anything else
            is failed.
        transaction_id (str | Unset): The value from the popped message.
        default_retry_after_ms (int | Unset): The delay to use if neither retryAfterMs nor the queue's retryBackoffMs
            gives one.
        retry_after_ms (int | Unset): With status failed or retry: milliseconds before the partition, or in an unordered
            queue the message, is delivered to the group again. Overrides the queue's retryBackoffMs.
        offset (int | Unset): The value from the popped message. Together with leaseId, it identifies the message in
            place of its id. If all acknowledgments of a lease are completed and have an offset, the lease is completed up
            to the highest, so it is enough to send that one.
        unstarted (bool | Unset): With status retry: the consumer has not started this message, so the delivery does not
            count toward deliveryAttempt. Without retryAfterMs, it and the rest of its batch also return their tokens to a
            rate limit. The status unstarted means the same.
        split (bool | Unset): With status retry: the batch has failed as a whole. The delivery does not count toward
            deliveryAttempt, and the messages are delivered again with the handling singly.
        stack (str | Unset): Stack trace of the failure. A dead letter keeps the first 16000 characters.
        retry_after_seconds (int | Unset): Replaces retryAfterMs, which ends at 24 days.
    """

    consumer_group: None | str | Unset = UNSET
    error: None | str | Unset = UNSET
    lease_id: None | str | Unset = UNSET
    partition_id: str | Unset = UNSET
    status: None | str | Unset = UNSET
    transaction_id: str | Unset = UNSET
    default_retry_after_ms: int | Unset = UNSET
    retry_after_ms: int | Unset = UNSET
    offset: int | Unset = UNSET
    unstarted: bool | Unset = UNSET
    split: bool | Unset = UNSET
    stack: str | Unset = UNSET
    retry_after_seconds: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        consumer_group: None | str | Unset
        if isinstance(self.consumer_group, Unset):
            consumer_group = UNSET
        else:
            consumer_group = self.consumer_group

        error: None | str | Unset
        if isinstance(self.error, Unset):
            error = UNSET
        else:
            error = self.error

        lease_id: None | str | Unset
        if isinstance(self.lease_id, Unset):
            lease_id = UNSET
        else:
            lease_id = self.lease_id

        partition_id = self.partition_id

        status: None | str | Unset
        if isinstance(self.status, Unset):
            status = UNSET
        else:
            status = self.status

        transaction_id = self.transaction_id

        default_retry_after_ms = self.default_retry_after_ms

        retry_after_ms = self.retry_after_ms

        offset = self.offset

        unstarted = self.unstarted

        split = self.split

        stack = self.stack

        retry_after_seconds = self.retry_after_seconds

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update({})
        if consumer_group is not UNSET:
            field_dict["consumerGroup"] = consumer_group
        if error is not UNSET:
            field_dict["error"] = error
        if lease_id is not UNSET:
            field_dict["leaseId"] = lease_id
        if partition_id is not UNSET:
            field_dict["partitionId"] = partition_id
        if status is not UNSET:
            field_dict["status"] = status
        if transaction_id is not UNSET:
            field_dict["transactionId"] = transaction_id
        if default_retry_after_ms is not UNSET:
            field_dict["defaultRetryAfterMs"] = default_retry_after_ms
        if retry_after_ms is not UNSET:
            field_dict["retryAfterMs"] = retry_after_ms
        if offset is not UNSET:
            field_dict["offset"] = offset
        if unstarted is not UNSET:
            field_dict["unstarted"] = unstarted
        if split is not UNSET:
            field_dict["split"] = split
        if stack is not UNSET:
            field_dict["stack"] = stack
        if retry_after_seconds is not UNSET:
            field_dict["retryAfterSeconds"] = retry_after_seconds

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)

        def _parse_consumer_group(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        consumer_group = _parse_consumer_group(d.pop("consumerGroup", UNSET))

        def _parse_error(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        error = _parse_error(d.pop("error", UNSET))

        def _parse_lease_id(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        lease_id = _parse_lease_id(d.pop("leaseId", UNSET))

        partition_id = d.pop("partitionId", UNSET)

        def _parse_status(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        status = _parse_status(d.pop("status", UNSET))

        transaction_id = d.pop("transactionId", UNSET)

        default_retry_after_ms = d.pop("defaultRetryAfterMs", UNSET)

        retry_after_ms = d.pop("retryAfterMs", UNSET)

        offset = d.pop("offset", UNSET)

        unstarted = d.pop("unstarted", UNSET)

        split = d.pop("split", UNSET)

        stack = d.pop("stack", UNSET)

        retry_after_seconds = d.pop("retryAfterSeconds", UNSET)

        ack_request = cls(
            consumer_group=consumer_group,
            error=error,
            lease_id=lease_id,
            partition_id=partition_id,
            status=status,
            transaction_id=transaction_id,
            default_retry_after_ms=default_retry_after_ms,
            retry_after_ms=retry_after_ms,
            offset=offset,
            unstarted=unstarted,
            split=split,
            stack=stack,
            retry_after_seconds=retry_after_seconds,
        )

        ack_request.additional_properties = d
        return ack_request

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
