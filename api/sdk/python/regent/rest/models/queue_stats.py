from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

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
        pending (int): Messages that at least one group has not completed, including those being processed.
        processing (int): Messages under an active lease, counted once for each group; at most pending.
        pushed_per_second (float): Between the last two refreshes, over HTTP and SQL.
        retained_bytes (int | None): Stored size: the space that the payloads take in PostgreSQL, after compression and
            with a header per segment. Null until it is measured.
        slowest_group (None | str): Of the groups that count toward pending, the one with the most pending messages;
            null if there is none.
        task (str):
        held_by (None | str | Unset): The group whose oldest pending message keeps completedRetentionSeconds from
            deleting; null if there is none. It can be __QUEUE_MODE__, which pending leaves out beside named groups.
        held_messages (int | Unset): Messages pending for that group.
        lag_seconds (int | Unset): Age of the oldest pending message at countedAt; 0 if there is none.
        size_bytes (int | None | Unset): Size of the retained messages as pushed: payloads, headers, transaction ids and
            keys. Null until it is counted.
        paused_at (datetime.datetime | None | Unset): When the queue was paused for all groups; null if it is not
            paused.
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
    held_by: None | str | Unset = UNSET
    held_messages: int | Unset = UNSET
    lag_seconds: int | Unset = UNSET
    size_bytes: int | None | Unset = UNSET
    paused_at: datetime.datetime | None | Unset = UNSET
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

        held_by: None | str | Unset
        if isinstance(self.held_by, Unset):
            held_by = UNSET
        else:
            held_by = self.held_by

        held_messages = self.held_messages

        lag_seconds = self.lag_seconds

        size_bytes: int | None | Unset
        if isinstance(self.size_bytes, Unset):
            size_bytes = UNSET
        else:
            size_bytes = self.size_bytes

        paused_at: None | str | Unset
        if isinstance(self.paused_at, Unset):
            paused_at = UNSET
        elif isinstance(self.paused_at, datetime.datetime):
            paused_at = self.paused_at.isoformat()
        else:
            paused_at = self.paused_at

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
        if held_by is not UNSET:
            field_dict["heldBy"] = held_by
        if held_messages is not UNSET:
            field_dict["heldMessages"] = held_messages
        if lag_seconds is not UNSET:
            field_dict["lagSeconds"] = lag_seconds
        if size_bytes is not UNSET:
            field_dict["sizeBytes"] = size_bytes
        if paused_at is not UNSET:
            field_dict["pausedAt"] = paused_at

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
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
            except TypeError, ValueError, AttributeError, KeyError:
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
            except TypeError, ValueError, AttributeError, KeyError:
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

        def _parse_held_by(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        held_by = _parse_held_by(d.pop("heldBy", UNSET))

        held_messages = d.pop("heldMessages", UNSET)

        lag_seconds = d.pop("lagSeconds", UNSET)

        def _parse_size_bytes(data: object) -> int | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(int | None | Unset, data)

        size_bytes = _parse_size_bytes(d.pop("sizeBytes", UNSET))

        def _parse_paused_at(data: object) -> datetime.datetime | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                paused_at_type_0 = datetime.datetime.fromisoformat(data)

                return paused_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None | Unset, data)

        paused_at = _parse_paused_at(d.pop("pausedAt", UNSET))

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
            held_by=held_by,
            held_messages=held_messages,
            lag_seconds=lag_seconds,
            size_bytes=size_bytes,
            paused_at=paused_at,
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
