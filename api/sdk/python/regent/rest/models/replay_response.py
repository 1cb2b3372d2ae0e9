from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar
from uuid import UUID

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.replay_response_result import ReplayResponseResult
from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.replayed_as import ReplayedAs


T = TypeVar("T", bound="ReplayResponse")


@_attrs_define
class ReplayResponse:
    """
    Attributes:
        consumer_group (str): Group that the dead letter belonged to.
        dlq_id (UUID):
        dlq_row_removed (bool):
        original_transaction_id (str):
        partition (str): Destination partition.
        queue (str): Destination queue.
        replayed_as (ReplayedAs):
        result (ReplayResponseResult): moved: the message was appended and the dead letter deleted. duplicate: nothing
            was stored and the dead letter is kept.
        success (bool):
        reason (str | Unset): Why it is a duplicate: the partition has its transactionId, or an unfinished job has its
            unique key.
    """

    consumer_group: str
    dlq_id: UUID
    dlq_row_removed: bool
    original_transaction_id: str
    partition: str
    queue: str
    replayed_as: ReplayedAs
    result: ReplayResponseResult
    success: bool
    reason: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        consumer_group = self.consumer_group

        dlq_id = str(self.dlq_id)

        dlq_row_removed = self.dlq_row_removed

        original_transaction_id = self.original_transaction_id

        partition = self.partition

        queue = self.queue

        replayed_as = self.replayed_as.to_dict()

        result = self.result.value

        success = self.success

        reason = self.reason

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "consumerGroup": consumer_group,
                "dlqId": dlq_id,
                "dlqRowRemoved": dlq_row_removed,
                "originalTransactionId": original_transaction_id,
                "partition": partition,
                "queue": queue,
                "replayedAs": replayed_as,
                "result": result,
                "success": success,
            }
        )
        if reason is not UNSET:
            field_dict["reason"] = reason

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.replayed_as import ReplayedAs

        d = dict(src_dict)
        consumer_group = d.pop("consumerGroup")

        dlq_id = UUID(d.pop("dlqId"))

        dlq_row_removed = d.pop("dlqRowRemoved")

        original_transaction_id = d.pop("originalTransactionId")

        partition = d.pop("partition")

        queue = d.pop("queue")

        replayed_as = ReplayedAs.from_dict(d.pop("replayedAs"))

        result = ReplayResponseResult(d.pop("result"))

        success = d.pop("success")

        reason = d.pop("reason", UNSET)

        replay_response = cls(
            consumer_group=consumer_group,
            dlq_id=dlq_id,
            dlq_row_removed=dlq_row_removed,
            original_transaction_id=original_transaction_id,
            partition=partition,
            queue=queue,
            replayed_as=replayed_as,
            result=result,
            success=success,
            reason=reason,
        )

        replay_response.additional_properties = d
        return replay_response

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
