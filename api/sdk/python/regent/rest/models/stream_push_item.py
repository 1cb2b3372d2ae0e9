from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="StreamPushItem")


@_attrs_define
class StreamPushItem:
    """
    Attributes:
        queue (str): An item with an empty name is skipped.
        data (Any | Unset): Used if payload is absent.
        key (str | Unset): Compaction key.
        message_id (str | Unset): Used as transactionId if that is absent. The server assigns message ids.
        partition (str | Unset): Default if absent.
        payload (Any | Unset): Any JSON. Default {}.
        transaction_id (str | Unset): A duplicate is skipped; the cycle still commits.
        headers (Any | Unset): Text that travels with the message and is never encrypted. At most 16384 bytes of names
            and values.
    """

    queue: str
    data: Any | Unset = UNSET
    key: str | Unset = UNSET
    message_id: str | Unset = UNSET
    partition: str | Unset = UNSET
    payload: Any | Unset = UNSET
    transaction_id: str | Unset = UNSET
    headers: Any | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        queue = self.queue

        data = self.data

        key = self.key

        message_id = self.message_id

        partition = self.partition

        payload = self.payload

        transaction_id = self.transaction_id

        headers = self.headers

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "queue": queue,
            }
        )
        if data is not UNSET:
            field_dict["data"] = data
        if key is not UNSET:
            field_dict["key"] = key
        if message_id is not UNSET:
            field_dict["messageId"] = message_id
        if partition is not UNSET:
            field_dict["partition"] = partition
        if payload is not UNSET:
            field_dict["payload"] = payload
        if transaction_id is not UNSET:
            field_dict["transactionId"] = transaction_id
        if headers is not UNSET:
            field_dict["headers"] = headers

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        queue = d.pop("queue")

        data = d.pop("data", UNSET)

        key = d.pop("key", UNSET)

        message_id = d.pop("messageId", UNSET)

        partition = d.pop("partition", UNSET)

        payload = d.pop("payload", UNSET)

        transaction_id = d.pop("transactionId", UNSET)

        headers = d.pop("headers", UNSET)

        stream_push_item = cls(
            queue=queue,
            data=data,
            key=key,
            message_id=message_id,
            partition=partition,
            payload=payload,
            transaction_id=transaction_id,
            headers=headers,
        )

        stream_push_item.additional_properties = d
        return stream_push_item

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
