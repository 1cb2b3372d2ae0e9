from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast
from uuid import UUID

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.redrive_result_result import RedriveResultResult
from ..types import UNSET, Unset

T = TypeVar("T", bound="RedriveResult")


@_attrs_define
class RedriveResult:
    """
    Attributes:
        consumer_group (str):
        dlq_id (UUID):
        failed_at (datetime.datetime):
        offset (int | None): That of the new message.
        partition (str):
        queue (str):
        result (RedriveResultResult):
        transaction_id (str):
        error (str | Unset):
    """

    consumer_group: str
    dlq_id: UUID
    failed_at: datetime.datetime
    offset: int | None
    partition: str
    queue: str
    result: RedriveResultResult
    transaction_id: str
    error: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        consumer_group = self.consumer_group

        dlq_id = str(self.dlq_id)

        failed_at = self.failed_at.isoformat()

        offset: int | None
        offset = self.offset

        partition = self.partition

        queue = self.queue

        result = self.result.value

        transaction_id = self.transaction_id

        error = self.error

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "consumerGroup": consumer_group,
                "dlqId": dlq_id,
                "failedAt": failed_at,
                "offset": offset,
                "partition": partition,
                "queue": queue,
                "result": result,
                "transactionId": transaction_id,
            }
        )
        if error is not UNSET:
            field_dict["error"] = error

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        consumer_group = d.pop("consumerGroup")

        dlq_id = UUID(d.pop("dlqId"))

        failed_at = datetime.datetime.fromisoformat(d.pop("failedAt"))

        def _parse_offset(data: object) -> int | None:
            if data is None:
                return data
            return cast(int | None, data)

        offset = _parse_offset(d.pop("offset"))

        partition = d.pop("partition")

        queue = d.pop("queue")

        result = RedriveResultResult(d.pop("result"))

        transaction_id = d.pop("transactionId")

        error = d.pop("error", UNSET)

        redrive_result = cls(
            consumer_group=consumer_group,
            dlq_id=dlq_id,
            failed_at=failed_at,
            offset=offset,
            partition=partition,
            queue=queue,
            result=result,
            transaction_id=transaction_id,
            error=error,
        )

        redrive_result.additional_properties = d
        return redrive_result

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
