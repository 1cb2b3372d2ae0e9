from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.stream_ack_result_type_0 import StreamAckResultType0
    from ..models.stream_push_result import StreamPushResult


T = TypeVar("T", bound="StreamCycleResult")


@_attrs_define
class StreamCycleResult:
    """
    Attributes:
        ack_result (None | StreamAckResultType0):
        partition_id (str):
        push_results (list[StreamPushResult]): One per queue and partition.
        query_id (str):
        queue_name (str): The source queue.
        state_ops_applied (int):
        success (bool):
        code (str | Unset): With error: QN404 for an unknown query, QN409 for a conflict.
        error (str | Unset):
        state_changed (bool | Unset): With error: a condition of state_ops failed. A lease is still held.
        state_updated_at (datetime.datetime | Unset): The updated_at of the keys that the cycle stored.
    """

    ack_result: None | StreamAckResultType0
    partition_id: str
    push_results: list[StreamPushResult]
    query_id: str
    queue_name: str
    state_ops_applied: int
    success: bool
    code: str | Unset = UNSET
    error: str | Unset = UNSET
    state_changed: bool | Unset = UNSET
    state_updated_at: datetime.datetime | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        from ..models.stream_ack_result_type_0 import StreamAckResultType0

        ack_result: dict[str, Any] | None
        if isinstance(self.ack_result, StreamAckResultType0):
            ack_result = self.ack_result.to_dict()
        else:
            ack_result = self.ack_result

        partition_id = self.partition_id

        push_results = []
        for push_results_item_data in self.push_results:
            push_results_item = push_results_item_data.to_dict()
            push_results.append(push_results_item)

        query_id = self.query_id

        queue_name = self.queue_name

        state_ops_applied = self.state_ops_applied

        success = self.success

        code = self.code

        error = self.error

        state_changed = self.state_changed

        state_updated_at: str | Unset = UNSET
        if not isinstance(self.state_updated_at, Unset):
            state_updated_at = self.state_updated_at.isoformat()

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "ack_result": ack_result,
                "partition_id": partition_id,
                "push_results": push_results,
                "query_id": query_id,
                "queueName": queue_name,
                "state_ops_applied": state_ops_applied,
                "success": success,
            }
        )
        if code is not UNSET:
            field_dict["code"] = code
        if error is not UNSET:
            field_dict["error"] = error
        if state_changed is not UNSET:
            field_dict["state_changed"] = state_changed
        if state_updated_at is not UNSET:
            field_dict["state_updated_at"] = state_updated_at

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.stream_ack_result_type_0 import StreamAckResultType0
        from ..models.stream_push_result import StreamPushResult

        d = dict(src_dict)

        def _parse_ack_result(data: object) -> None | StreamAckResultType0:
            if data is None:
                return data
            try:
                if not isinstance(data, dict):
                    raise TypeError()
                componentsschemas_stream_ack_result_type_0 = (
                    StreamAckResultType0.from_dict(data)
                )

                return componentsschemas_stream_ack_result_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(None | StreamAckResultType0, data)

        ack_result = _parse_ack_result(d.pop("ack_result"))

        partition_id = d.pop("partition_id")

        push_results = []
        _push_results = d.pop("push_results")
        for push_results_item_data in _push_results:
            push_results_item = StreamPushResult.from_dict(push_results_item_data)

            push_results.append(push_results_item)

        query_id = d.pop("query_id")

        queue_name = d.pop("queueName")

        state_ops_applied = d.pop("state_ops_applied")

        success = d.pop("success")

        code = d.pop("code", UNSET)

        error = d.pop("error", UNSET)

        state_changed = d.pop("state_changed", UNSET)

        _state_updated_at = d.pop("state_updated_at", UNSET)
        state_updated_at: datetime.datetime | Unset
        if isinstance(_state_updated_at, Unset):
            state_updated_at = UNSET
        else:
            state_updated_at = datetime.datetime.fromisoformat(_state_updated_at)

        stream_cycle_result = cls(
            ack_result=ack_result,
            partition_id=partition_id,
            push_results=push_results,
            query_id=query_id,
            queue_name=queue_name,
            state_ops_applied=state_ops_applied,
            success=success,
            code=code,
            error=error,
            state_changed=state_changed,
            state_updated_at=state_updated_at,
        )

        stream_cycle_result.additional_properties = d
        return stream_cycle_result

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
