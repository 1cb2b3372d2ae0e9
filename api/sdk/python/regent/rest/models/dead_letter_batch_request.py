from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="DeadLetterBatchRequest")


@_attrs_define
class DeadLetterBatchRequest:
    """
    Attributes:
        after (str | Unset): The value of next from the previous step.
        all_ (bool | Unset): Must be true if no queue is given.
        consumer_group (str | Unset): Only this group.
        error (str | Unset): Only errors that contain this text, case-sensitively.
        from_ (str | Unset): Only failures at or after this time.
        limit (int | Unset): Dead letters in this step. The default is 100.
        partition (str | Unset): Only this partition.
        queue (str | Unset): Only this queue.
        signature (str | Unset): Only errors with this signature, as returned by the summary.
        to (str | Unset): Only failures before this time.
        transaction_id (str | Unset): Only this message.
        only_group (bool | Unset): Deliver a redriven message only to the group that failed. That is the default, except
            in another queue.
        details (bool | Unset): Redrive only: list the result for each dead letter.
        all_groups (bool | Unset): Deliver a redriven message to every group, including those that have already handled
            it.
        include_caught (bool | Unset): Redrive only: also redrive the child jobs whose parents have continued without
            them.
    """

    after: str | Unset = UNSET
    all_: bool | Unset = UNSET
    consumer_group: str | Unset = UNSET
    error: str | Unset = UNSET
    from_: str | Unset = UNSET
    limit: int | Unset = UNSET
    partition: str | Unset = UNSET
    queue: str | Unset = UNSET
    signature: str | Unset = UNSET
    to: str | Unset = UNSET
    transaction_id: str | Unset = UNSET
    only_group: bool | Unset = UNSET
    details: bool | Unset = UNSET
    all_groups: bool | Unset = UNSET
    include_caught: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        after = self.after

        all_ = self.all_

        consumer_group = self.consumer_group

        error = self.error

        from_ = self.from_

        limit = self.limit

        partition = self.partition

        queue = self.queue

        signature = self.signature

        to = self.to

        transaction_id = self.transaction_id

        only_group = self.only_group

        details = self.details

        all_groups = self.all_groups

        include_caught = self.include_caught

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update({})
        if after is not UNSET:
            field_dict["after"] = after
        if all_ is not UNSET:
            field_dict["all"] = all_
        if consumer_group is not UNSET:
            field_dict["consumerGroup"] = consumer_group
        if error is not UNSET:
            field_dict["error"] = error
        if from_ is not UNSET:
            field_dict["from"] = from_
        if limit is not UNSET:
            field_dict["limit"] = limit
        if partition is not UNSET:
            field_dict["partition"] = partition
        if queue is not UNSET:
            field_dict["queue"] = queue
        if signature is not UNSET:
            field_dict["signature"] = signature
        if to is not UNSET:
            field_dict["to"] = to
        if transaction_id is not UNSET:
            field_dict["transactionId"] = transaction_id
        if only_group is not UNSET:
            field_dict["onlyGroup"] = only_group
        if details is not UNSET:
            field_dict["details"] = details
        if all_groups is not UNSET:
            field_dict["allGroups"] = all_groups
        if include_caught is not UNSET:
            field_dict["includeCaught"] = include_caught

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        after = d.pop("after", UNSET)

        all_ = d.pop("all", UNSET)

        consumer_group = d.pop("consumerGroup", UNSET)

        error = d.pop("error", UNSET)

        from_ = d.pop("from", UNSET)

        limit = d.pop("limit", UNSET)

        partition = d.pop("partition", UNSET)

        queue = d.pop("queue", UNSET)

        signature = d.pop("signature", UNSET)

        to = d.pop("to", UNSET)

        transaction_id = d.pop("transactionId", UNSET)

        only_group = d.pop("onlyGroup", UNSET)

        details = d.pop("details", UNSET)

        all_groups = d.pop("allGroups", UNSET)

        include_caught = d.pop("includeCaught", UNSET)

        dead_letter_batch_request = cls(
            after=after,
            all_=all_,
            consumer_group=consumer_group,
            error=error,
            from_=from_,
            limit=limit,
            partition=partition,
            queue=queue,
            signature=signature,
            to=to,
            transaction_id=transaction_id,
            only_group=only_group,
            details=details,
            all_groups=all_groups,
            include_caught=include_caught,
        )

        dead_letter_batch_request.additional_properties = d
        return dead_letter_batch_request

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
