from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="Pin")


@_attrs_define
class Pin:
    """
    Attributes:
        consumer_group (str):
        counted_at (datetime.datetime):
        holds_back (bool): Whether it delays deletion: completedRetentionSeconds is in effect, and groupIdleSeconds does
            not exclude the group.
        last_active_at (datetime.datetime | None):
        messages (int): Messages that it has not consumed in them.
        partitions (int): Partitions in which its cursor is behind.
        pinned_since (datetime.datetime | None): When the oldest of them was stored.
    """

    consumer_group: str
    counted_at: datetime.datetime
    holds_back: bool
    last_active_at: datetime.datetime | None
    messages: int
    partitions: int
    pinned_since: datetime.datetime | None
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        consumer_group = self.consumer_group

        counted_at = self.counted_at.isoformat()

        holds_back = self.holds_back

        last_active_at: None | str
        if isinstance(self.last_active_at, datetime.datetime):
            last_active_at = self.last_active_at.isoformat()
        else:
            last_active_at = self.last_active_at

        messages = self.messages

        partitions = self.partitions

        pinned_since: None | str
        if isinstance(self.pinned_since, datetime.datetime):
            pinned_since = self.pinned_since.isoformat()
        else:
            pinned_since = self.pinned_since

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "consumerGroup": consumer_group,
                "countedAt": counted_at,
                "holdsBack": holds_back,
                "lastActiveAt": last_active_at,
                "messages": messages,
                "partitions": partitions,
                "pinnedSince": pinned_since,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        consumer_group = d.pop("consumerGroup")

        counted_at = datetime.datetime.fromisoformat(d.pop("countedAt"))

        holds_back = d.pop("holdsBack")

        def _parse_last_active_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                last_active_at_type_0 = datetime.datetime.fromisoformat(data)

                return last_active_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        last_active_at = _parse_last_active_at(d.pop("lastActiveAt"))

        messages = d.pop("messages")

        partitions = d.pop("partitions")

        def _parse_pinned_since(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                pinned_since_type_0 = datetime.datetime.fromisoformat(data)

                return pinned_since_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        pinned_since = _parse_pinned_since(d.pop("pinnedSince"))

        pin = cls(
            consumer_group=consumer_group,
            counted_at=counted_at,
            holds_back=holds_back,
            last_active_at=last_active_at,
            messages=messages,
            partitions=partitions,
            pinned_since=pinned_since,
        )

        pin.additional_properties = d
        return pin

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
