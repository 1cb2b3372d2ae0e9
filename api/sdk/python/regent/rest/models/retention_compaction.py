from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="RetentionCompaction")


@_attrs_define
class RetentionCompaction:
    """
    Attributes:
        bytes_ (int): As sent.
        complete (bool): False if the preview stopped after 100000 messages, 64 MiB or 10000 partitions.
        later (int): Further replaced messages and tombstones. They stay while they are in the newest segment, too young
            or held for a sink.
        messages (int): Messages that a newer one with their key has replaced, and expired tombstones. A leased one goes
            after its lease.
        partitions (int):
        tombstones (int): The expired tombstones among them.
        unread (int): Those among them that some group has not consumed; all of them when there is no group.
    """

    bytes_: int
    complete: bool
    later: int
    messages: int
    partitions: int
    tombstones: int
    unread: int
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        bytes_ = self.bytes_

        complete = self.complete

        later = self.later

        messages = self.messages

        partitions = self.partitions

        tombstones = self.tombstones

        unread = self.unread

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "bytes": bytes_,
                "complete": complete,
                "later": later,
                "messages": messages,
                "partitions": partitions,
                "tombstones": tombstones,
                "unread": unread,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        bytes_ = d.pop("bytes")

        complete = d.pop("complete")

        later = d.pop("later")

        messages = d.pop("messages")

        partitions = d.pop("partitions")

        tombstones = d.pop("tombstones")

        unread = d.pop("unread")

        retention_compaction = cls(
            bytes_=bytes_,
            complete=complete,
            later=later,
            messages=messages,
            partitions=partitions,
            tombstones=tombstones,
            unread=unread,
        )

        retention_compaction.additional_properties = d
        return retention_compaction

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
