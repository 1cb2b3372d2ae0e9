from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.queue_definition import QueueDefinition


T = TypeVar("T", bound="PushItem")


@_attrs_define
class PushItem:
    """
    Attributes:
        payload (Any): Any JSON value, including null. It is delivered byte for byte.
        queue (str): Created with defaults on first use.
        key (None | str | Unset): Message key. Compacted queues keep the latest message of each key.
        partition (None | str | Unset): Defaults to Default. Order is kept inside a partition.
        transaction_id (None | str | Unset): The deduplication key. Defaults to the message id.
        headers (Any | Unset): Text that travels with the message and is never encrypted. At most 16384 bytes of names
            and values.
        definition (QueueDefinition | Unset):
        apply_definition (bool | None | Unset): By default, a message for a task gets the uniqueness, priority and
            expiry of its stored definition, and must have the keys that its code computes. A caller that has the task's
            code sends false.
        ordered (bool | None | Unset): Says that the message is a job of a task with order_by or one_run_per, and must
            not be spooled.
    """

    payload: Any
    queue: str
    key: None | str | Unset = UNSET
    partition: None | str | Unset = UNSET
    transaction_id: None | str | Unset = UNSET
    headers: Any | Unset = UNSET
    definition: QueueDefinition | Unset = UNSET
    apply_definition: bool | None | Unset = UNSET
    ordered: bool | None | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        payload = self.payload

        queue = self.queue

        key: None | str | Unset
        if isinstance(self.key, Unset):
            key = UNSET
        else:
            key = self.key

        partition: None | str | Unset
        if isinstance(self.partition, Unset):
            partition = UNSET
        else:
            partition = self.partition

        transaction_id: None | str | Unset
        if isinstance(self.transaction_id, Unset):
            transaction_id = UNSET
        else:
            transaction_id = self.transaction_id

        headers = self.headers

        definition: dict[str, Any] | Unset = UNSET
        if not isinstance(self.definition, Unset):
            definition = self.definition.to_dict()

        apply_definition: bool | None | Unset
        if isinstance(self.apply_definition, Unset):
            apply_definition = UNSET
        else:
            apply_definition = self.apply_definition

        ordered: bool | None | Unset
        if isinstance(self.ordered, Unset):
            ordered = UNSET
        else:
            ordered = self.ordered

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "payload": payload,
                "queue": queue,
            }
        )
        if key is not UNSET:
            field_dict["key"] = key
        if partition is not UNSET:
            field_dict["partition"] = partition
        if transaction_id is not UNSET:
            field_dict["transactionId"] = transaction_id
        if headers is not UNSET:
            field_dict["headers"] = headers
        if definition is not UNSET:
            field_dict["definition"] = definition
        if apply_definition is not UNSET:
            field_dict["applyDefinition"] = apply_definition
        if ordered is not UNSET:
            field_dict["ordered"] = ordered

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.queue_definition import QueueDefinition

        d = dict(src_dict)
        payload = d.pop("payload")

        queue = d.pop("queue")

        def _parse_key(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        key = _parse_key(d.pop("key", UNSET))

        def _parse_partition(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        partition = _parse_partition(d.pop("partition", UNSET))

        def _parse_transaction_id(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        transaction_id = _parse_transaction_id(d.pop("transactionId", UNSET))

        headers = d.pop("headers", UNSET)

        _definition = d.pop("definition", UNSET)
        definition: QueueDefinition | Unset
        if isinstance(_definition, Unset):
            definition = UNSET
        else:
            definition = QueueDefinition.from_dict(_definition)

        def _parse_apply_definition(data: object) -> bool | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(bool | None | Unset, data)

        apply_definition = _parse_apply_definition(d.pop("applyDefinition", UNSET))

        def _parse_ordered(data: object) -> bool | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(bool | None | Unset, data)

        ordered = _parse_ordered(d.pop("ordered", UNSET))

        push_item = cls(
            payload=payload,
            queue=queue,
            key=key,
            partition=partition,
            transaction_id=transaction_id,
            headers=headers,
            definition=definition,
            apply_definition=apply_definition,
            ordered=ordered,
        )

        push_item.additional_properties = d
        return push_item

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
