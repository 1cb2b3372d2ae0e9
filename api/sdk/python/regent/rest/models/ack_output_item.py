from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="AckOutputItem")


@_attrs_define
class AckOutputItem:
    """
    Attributes:
        default_retry_after_ms (int | Unset): The delay to use if neither retryAfterMs nor the queue's retryBackoffMs
            gives one.
        error (None | str | Unset): Reason, kept with a dead letter.
        lease_id (None | str | Unset): As delivered. Without it the lease is not checked. An unordered queue requires
            it.
        offset (int | Unset): The value from the popped message. Together with leaseId, it identifies the message in
            place of its id. If all acknowledgments of a lease are completed and have an offset, the lease is completed up
            to the highest, so it is enough to send that one.
        output (Any | Unset): Any JSON value of at most 64 KiB. Every acknowledgment of its lease needs leaseId, offset
            and the status completed.
        output_error (str | Unset): Why the handler's result cannot be stored. It has the same requirements.
        partition_id (str | Unset): The value from the popped message.
        retry_after_ms (int | Unset): With status failed or retry: milliseconds before the partition, or in an unordered
            queue the message, is delivered to the group again. Overrides the queue's retryBackoffMs.
        retry_after_seconds (int | Unset): Replaces retryAfterMs, which ends at 24 days.
        split (bool | Unset): With status retry: the batch has failed as a whole. The delivery does not count toward
            deliveryAttempt, and the messages are delivered again with the handling singly.
        stack (str | Unset): Stack trace of the failure. A dead letter keeps the first 16000 characters.
        status (None | str | Unset): completed (also success, acked, ok, or none), retry, unstarted, dlq; anything else
            is failed.
        transaction_id (str | Unset): The value from the popped message.
        unstarted (bool | Unset): With status retry: the consumer has not started this message, so the delivery does not
            count toward deliveryAttempt. Without retryAfterMs, it and the rest of its batch also return their tokens to a
            rate limit. The status unstarted means the same.
    """

    default_retry_after_ms: int | Unset = UNSET
    error: None | str | Unset = UNSET
    lease_id: None | str | Unset = UNSET
    offset: int | Unset = UNSET
    output: Any | Unset = UNSET
    output_error: str | Unset = UNSET
    partition_id: str | Unset = UNSET
    retry_after_ms: int | Unset = UNSET
    retry_after_seconds: int | Unset = UNSET
    split: bool | Unset = UNSET
    stack: str | Unset = UNSET
    status: None | str | Unset = UNSET
    transaction_id: str | Unset = UNSET
    unstarted: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        default_retry_after_ms = self.default_retry_after_ms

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

        offset = self.offset

        output = self.output

        output_error = self.output_error

        partition_id = self.partition_id

        retry_after_ms = self.retry_after_ms

        retry_after_seconds = self.retry_after_seconds

        split = self.split

        stack = self.stack

        status: None | str | Unset
        if isinstance(self.status, Unset):
            status = UNSET
        else:
            status = self.status

        transaction_id = self.transaction_id

        unstarted = self.unstarted

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update({})
        if default_retry_after_ms is not UNSET:
            field_dict["defaultRetryAfterMs"] = default_retry_after_ms
        if error is not UNSET:
            field_dict["error"] = error
        if lease_id is not UNSET:
            field_dict["leaseId"] = lease_id
        if offset is not UNSET:
            field_dict["offset"] = offset
        if output is not UNSET:
            field_dict["output"] = output
        if output_error is not UNSET:
            field_dict["outputError"] = output_error
        if partition_id is not UNSET:
            field_dict["partitionId"] = partition_id
        if retry_after_ms is not UNSET:
            field_dict["retryAfterMs"] = retry_after_ms
        if retry_after_seconds is not UNSET:
            field_dict["retryAfterSeconds"] = retry_after_seconds
        if split is not UNSET:
            field_dict["split"] = split
        if stack is not UNSET:
            field_dict["stack"] = stack
        if status is not UNSET:
            field_dict["status"] = status
        if transaction_id is not UNSET:
            field_dict["transactionId"] = transaction_id
        if unstarted is not UNSET:
            field_dict["unstarted"] = unstarted

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        default_retry_after_ms = d.pop("defaultRetryAfterMs", UNSET)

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

        offset = d.pop("offset", UNSET)

        output = d.pop("output", UNSET)

        output_error = d.pop("outputError", UNSET)

        partition_id = d.pop("partitionId", UNSET)

        retry_after_ms = d.pop("retryAfterMs", UNSET)

        retry_after_seconds = d.pop("retryAfterSeconds", UNSET)

        split = d.pop("split", UNSET)

        stack = d.pop("stack", UNSET)

        def _parse_status(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        status = _parse_status(d.pop("status", UNSET))

        transaction_id = d.pop("transactionId", UNSET)

        unstarted = d.pop("unstarted", UNSET)

        ack_output_item = cls(
            default_retry_after_ms=default_retry_after_ms,
            error=error,
            lease_id=lease_id,
            offset=offset,
            output=output,
            output_error=output_error,
            partition_id=partition_id,
            retry_after_ms=retry_after_ms,
            retry_after_seconds=retry_after_seconds,
            split=split,
            stack=stack,
            status=status,
            transaction_id=transaction_id,
            unstarted=unstarted,
        )

        ack_output_item.additional_properties = d
        return ack_output_item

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
