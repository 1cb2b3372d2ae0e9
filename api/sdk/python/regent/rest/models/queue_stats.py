from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="QueueStats")


@_attrs_define
class QueueStats:
    """
    Attributes:
        cleanup_policy (str):
        consumed_per_second (float): Summed over all groups.
        counted_at (datetime.datetime | None): Time of the counts. If null, the queue has not been counted yet and they
            are 0.
        created_at (datetime.datetime):
        dead_letters (int):
        groups (int):
        messages (int): Retained messages, consumed or not.
        name (str):
        namespace (str):
        oldest_pending_at (datetime.datetime | None): When the oldest pending message was stored.
        partitions (int):
        pending (int): Messages pending for the slowest group, including those being processed.
        processing (int): Messages under an active lease.
        pushed_per_second (float): Between the last two refreshes, over HTTP and SQL.
        retained_bytes (int | None): Compressed size of the payloads; null until it is measured.
        slowest_group (None | str): The group with the largest lag; null if none lags.
        task (str):
    """

    cleanup_policy: str
    consumed_per_second: float
    counted_at: datetime.datetime | None
    created_at: datetime.datetime
    dead_letters: int
    groups: int
    messages: int
    name: str
    namespace: str
    oldest_pending_at: datetime.datetime | None
    partitions: int
    pending: int
    processing: int
    pushed_per_second: float
    retained_bytes: int | None
    slowest_group: None | str
    task: str
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        cleanup_policy = self.cleanup_policy

        consumed_per_second = self.consumed_per_second

        counted_at: None | str
        if isinstance(self.counted_at, datetime.datetime):
            counted_at = self.counted_at.isoformat()
        else:
            counted_at = self.counted_at

        created_at = self.created_at.isoformat()

        dead_letters = self.dead_letters

        groups = self.groups

        messages = self.messages

        name = self.name

        namespace = self.namespace

        oldest_pending_at: None | str
        if isinstance(self.oldest_pending_at, datetime.datetime):
            oldest_pending_at = self.oldest_pending_at.isoformat()
        else:
            oldest_pending_at = self.oldest_pending_at

        partitions = self.partitions

        pending = self.pending

        processing = self.processing

        pushed_per_second = self.pushed_per_second

        retained_bytes: int | None
        retained_bytes = self.retained_bytes

        slowest_group: None | str
        slowest_group = self.slowest_group

        task = self.task

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "cleanupPolicy": cleanup_policy,
                "consumedPerSecond": consumed_per_second,
                "countedAt": counted_at,
                "createdAt": created_at,
                "deadLetters": dead_letters,
                "groups": groups,
                "messages": messages,
                "name": name,
                "namespace": namespace,
                "oldestPendingAt": oldest_pending_at,
                "partitions": partitions,
                "pending": pending,
                "processing": processing,
                "pushedPerSecond": pushed_per_second,
                "retainedBytes": retained_bytes,
                "slowestGroup": slowest_group,
                "task": task,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls: type[T], src_dict: Mapping[str, Any]) -> T:
        d = dict(src_dict)
        cleanup_policy = d.pop("cleanupPolicy")

        consumed_per_second = d.pop("consumedPerSecond")

        def _parse_counted_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                counted_at_type_0 = datetime.datetime.fromisoformat(data)

                return counted_at_type_0
            except (TypeError, ValueError, AttributeError, KeyError):
                pass
            return cast(datetime.datetime | None, data)

        counted_at = _parse_counted_at(d.pop("countedAt"))

        created_at = datetime.datetime.fromisoformat(d.pop("createdAt"))

        dead_letters = d.pop("deadLetters")

        groups = d.pop("groups")

        messages = d.pop("messages")

        name = d.pop("name")

        namespace = d.pop("namespace")

        def _parse_oldest_pending_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                oldest_pending_at_type_0 = datetime.datetime.fromisoformat(data)

                return oldest_pending_at_type_0
            except (TypeError, ValueError, AttributeError, KeyError):
                pass
            return cast(datetime.datetime | None, data)

        oldest_pending_at = _parse_oldest_pending_at(d.pop("oldestPendingAt"))

        partitions = d.pop("partitions")

        pending = d.pop("pending")

        processing = d.pop("processing")

        pushed_per_second = d.pop("pushedPerSecond")

        def _parse_retained_bytes(data: object) -> int | None:
            if data is None:
                return data
            return cast(int | None, data)

        retained_bytes = _parse_retained_bytes(d.pop("retainedBytes"))

        def _parse_slowest_group(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        slowest_group = _parse_slowest_group(d.pop("slowestGroup"))

        task = d.pop("task")

        queue_stats = cls(
            cleanup_policy=cleanup_policy,
            consumed_per_second=consumed_per_second,
            counted_at=counted_at,
            created_at=created_at,
            dead_letters=dead_letters,
            groups=groups,
            messages=messages,
            name=name,
            namespace=namespace,
            oldest_pending_at=oldest_pending_at,
            partitions=partitions,
            pending=pending,
            processing=processing,
            pushed_per_second=pushed_per_second,
            retained_bytes=retained_bytes,
            slowest_group=slowest_group,
            task=task,
        )

        queue_stats.additional_properties = d
        return queue_stats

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
