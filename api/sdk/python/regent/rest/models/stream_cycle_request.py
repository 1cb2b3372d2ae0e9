from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.stream_ack import StreamAck
    from ..models.stream_push_item import StreamPushItem
    from ..models.stream_state_op import StreamStateOp


T = TypeVar("T", bound="StreamCycleRequest")


@_attrs_define
class StreamCycleRequest:
    """
    Attributes:
        partition_id (str):
        query_id (str):
        ack (StreamAck | Unset):
        consumer_group (str | Unset): The group that holds the lease.
        push_items (list[StreamPushItem] | Unset):
        release_lease (bool | Unset): False completes only part of the batch and keeps the lease for the rest. Default
            true.
        state_ops (list[StreamStateOp] | Unset): Applied in order.
    """

    partition_id: str
    query_id: str
    ack: StreamAck | Unset = UNSET
    consumer_group: str | Unset = UNSET
    push_items: list[StreamPushItem] | Unset = UNSET
    release_lease: bool | Unset = UNSET
    state_ops: list[StreamStateOp] | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        partition_id = self.partition_id

        query_id = self.query_id

        ack: dict[str, Any] | Unset = UNSET
        if not isinstance(self.ack, Unset):
            ack = self.ack.to_dict()

        consumer_group = self.consumer_group

        push_items: list[dict[str, Any]] | Unset = UNSET
        if not isinstance(self.push_items, Unset):
            push_items = []
            for push_items_item_data in self.push_items:
                push_items_item = push_items_item_data.to_dict()
                push_items.append(push_items_item)

        release_lease = self.release_lease

        state_ops: list[dict[str, Any]] | Unset = UNSET
        if not isinstance(self.state_ops, Unset):
            state_ops = []
            for state_ops_item_data in self.state_ops:
                state_ops_item = state_ops_item_data.to_dict()
                state_ops.append(state_ops_item)

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "partition_id": partition_id,
                "query_id": query_id,
            }
        )
        if ack is not UNSET:
            field_dict["ack"] = ack
        if consumer_group is not UNSET:
            field_dict["consumer_group"] = consumer_group
        if push_items is not UNSET:
            field_dict["push_items"] = push_items
        if release_lease is not UNSET:
            field_dict["release_lease"] = release_lease
        if state_ops is not UNSET:
            field_dict["state_ops"] = state_ops

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.stream_ack import StreamAck
        from ..models.stream_push_item import StreamPushItem
        from ..models.stream_state_op import StreamStateOp

        d = dict(src_dict)
        partition_id = d.pop("partition_id")

        query_id = d.pop("query_id")

        _ack = d.pop("ack", UNSET)
        ack: StreamAck | Unset
        if isinstance(_ack, Unset):
            ack = UNSET
        else:
            ack = StreamAck.from_dict(_ack)

        consumer_group = d.pop("consumer_group", UNSET)

        _push_items = d.pop("push_items", UNSET)
        push_items: list[StreamPushItem] | Unset = UNSET
        if _push_items is not UNSET:
            push_items = []
            for push_items_item_data in _push_items:
                push_items_item = StreamPushItem.from_dict(push_items_item_data)

                push_items.append(push_items_item)

        release_lease = d.pop("release_lease", UNSET)

        _state_ops = d.pop("state_ops", UNSET)
        state_ops: list[StreamStateOp] | Unset = UNSET
        if _state_ops is not UNSET:
            state_ops = []
            for state_ops_item_data in _state_ops:
                state_ops_item = StreamStateOp.from_dict(state_ops_item_data)

                state_ops.append(state_ops_item)

        stream_cycle_request = cls(
            partition_id=partition_id,
            query_id=query_id,
            ack=ack,
            consumer_group=consumer_group,
            push_items=push_items,
            release_lease=release_lease,
            state_ops=state_ops,
        )

        stream_cycle_request.additional_properties = d
        return stream_cycle_request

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
