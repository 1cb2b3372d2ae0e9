from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="RetentionStatus")


@_attrs_define
class RetentionStatus:
    """
    Attributes:
        active (bool): Whether any rule deletes messages.
        deleted_bytes_last_day (int):
        deleted_last_day (int): Messages deleted in the last 24 hours.
        inactive_because (None | str): Why no rule is active.
        last_deleted_at (datetime.datetime | None):
        messages (int):
        oldest_message_at (datetime.datetime | None):
        overdue_seconds (int): By how much the oldest message exceeds retentionSeconds.
        queue (str):
        size_bytes (int): Size of the retained messages as pushed: payloads, headers, transaction ids and keys.
        approximate (bool | Unset): Whether the queue is too large to scan, so that messages and sizeBytes are from the
            last statistics refresh.
    """

    active: bool
    deleted_bytes_last_day: int
    deleted_last_day: int
    inactive_because: None | str
    last_deleted_at: datetime.datetime | None
    messages: int
    oldest_message_at: datetime.datetime | None
    overdue_seconds: int
    queue: str
    size_bytes: int
    approximate: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        active = self.active

        deleted_bytes_last_day = self.deleted_bytes_last_day

        deleted_last_day = self.deleted_last_day

        inactive_because: None | str
        inactive_because = self.inactive_because

        last_deleted_at: None | str
        if isinstance(self.last_deleted_at, datetime.datetime):
            last_deleted_at = self.last_deleted_at.isoformat()
        else:
            last_deleted_at = self.last_deleted_at

        messages = self.messages

        oldest_message_at: None | str
        if isinstance(self.oldest_message_at, datetime.datetime):
            oldest_message_at = self.oldest_message_at.isoformat()
        else:
            oldest_message_at = self.oldest_message_at

        overdue_seconds = self.overdue_seconds

        queue = self.queue

        size_bytes = self.size_bytes

        approximate = self.approximate

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "active": active,
                "deletedBytesLastDay": deleted_bytes_last_day,
                "deletedLastDay": deleted_last_day,
                "inactiveBecause": inactive_because,
                "lastDeletedAt": last_deleted_at,
                "messages": messages,
                "oldestMessageAt": oldest_message_at,
                "overdueSeconds": overdue_seconds,
                "queue": queue,
                "sizeBytes": size_bytes,
            }
        )
        if approximate is not UNSET:
            field_dict["approximate"] = approximate

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        active = d.pop("active")

        deleted_bytes_last_day = d.pop("deletedBytesLastDay")

        deleted_last_day = d.pop("deletedLastDay")

        def _parse_inactive_because(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        inactive_because = _parse_inactive_because(d.pop("inactiveBecause"))

        def _parse_last_deleted_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                last_deleted_at_type_0 = datetime.datetime.fromisoformat(data)

                return last_deleted_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        last_deleted_at = _parse_last_deleted_at(d.pop("lastDeletedAt"))

        messages = d.pop("messages")

        def _parse_oldest_message_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                oldest_message_at_type_0 = datetime.datetime.fromisoformat(data)

                return oldest_message_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        oldest_message_at = _parse_oldest_message_at(d.pop("oldestMessageAt"))

        overdue_seconds = d.pop("overdueSeconds")

        queue = d.pop("queue")

        size_bytes = d.pop("sizeBytes")

        approximate = d.pop("approximate", UNSET)

        retention_status = cls(
            active=active,
            deleted_bytes_last_day=deleted_bytes_last_day,
            deleted_last_day=deleted_last_day,
            inactive_because=inactive_because,
            last_deleted_at=last_deleted_at,
            messages=messages,
            oldest_message_at=oldest_message_at,
            overdue_seconds=overdue_seconds,
            queue=queue,
            size_bytes=size_bytes,
            approximate=approximate,
        )

        retention_status.additional_properties = d
        return retention_status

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
