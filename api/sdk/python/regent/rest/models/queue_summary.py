from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast
from uuid import UUID

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.queue_segments import QueueSegments
    from ..models.queue_totals_list import QueueTotalsList


T = TypeVar("T", bound="QueueSummary")


@_attrs_define
class QueueSummary:
    """
    Attributes:
        created_at (datetime.datetime):
        id (UUID):
        messages (QueueTotalsList):
        name (str):
        namespace (str):
        partitions (int):
        retained_bytes (int): Stored size: the space that the payloads take in PostgreSQL, after compression and with a
            header per segment. As last measured; 0 before that.
        segments (QueueSegments):
        task (str):
        stats_age (int | Unset): Seconds since pending, processing, sizeBytes and heldMessages were counted; -1 if they
            have not been.
        held_by (None | str | Unset): The group whose oldest pending message keeps completedRetentionSeconds from
            deleting; null if there is none. It can be __QUEUE_MODE__, which pending leaves out beside named groups.
        held_messages (int | Unset): Messages pending for that group.
        size_bytes (int | None | Unset): Size of the retained messages as pushed: payloads, headers, transaction ids and
            keys. Null until it is counted.
        paused_at (datetime.datetime | None | Unset): When the queue was paused for all groups; null if it is not
            paused.
        approximate (bool | Unset): Whether partitions and messages.total are also statsAge seconds old, as in a queue
            that is too large to count.
    """

    created_at: datetime.datetime
    id: UUID
    messages: QueueTotalsList
    name: str
    namespace: str
    partitions: int
    retained_bytes: int
    segments: QueueSegments
    task: str
    stats_age: int | Unset = UNSET
    held_by: None | str | Unset = UNSET
    held_messages: int | Unset = UNSET
    size_bytes: int | None | Unset = UNSET
    paused_at: datetime.datetime | None | Unset = UNSET
    approximate: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        created_at = self.created_at.isoformat()

        id = str(self.id)

        messages = self.messages.to_dict()

        name = self.name

        namespace = self.namespace

        partitions = self.partitions

        retained_bytes = self.retained_bytes

        segments = self.segments.to_dict()

        task = self.task

        stats_age = self.stats_age

        held_by: None | str | Unset
        if isinstance(self.held_by, Unset):
            held_by = UNSET
        else:
            held_by = self.held_by

        held_messages = self.held_messages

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

        approximate = self.approximate

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "createdAt": created_at,
                "id": id,
                "messages": messages,
                "name": name,
                "namespace": namespace,
                "partitions": partitions,
                "retainedBytes": retained_bytes,
                "segments": segments,
                "task": task,
            }
        )
        if stats_age is not UNSET:
            field_dict["statsAge"] = stats_age
        if held_by is not UNSET:
            field_dict["heldBy"] = held_by
        if held_messages is not UNSET:
            field_dict["heldMessages"] = held_messages
        if size_bytes is not UNSET:
            field_dict["sizeBytes"] = size_bytes
        if paused_at is not UNSET:
            field_dict["pausedAt"] = paused_at
        if approximate is not UNSET:
            field_dict["approximate"] = approximate

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.queue_segments import QueueSegments
        from ..models.queue_totals_list import QueueTotalsList

        d = dict(src_dict)
        created_at = datetime.datetime.fromisoformat(d.pop("createdAt"))

        id = UUID(d.pop("id"))

        messages = QueueTotalsList.from_dict(d.pop("messages"))

        name = d.pop("name")

        namespace = d.pop("namespace")

        partitions = d.pop("partitions")

        retained_bytes = d.pop("retainedBytes")

        segments = QueueSegments.from_dict(d.pop("segments"))

        task = d.pop("task")

        stats_age = d.pop("statsAge", UNSET)

        def _parse_held_by(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        held_by = _parse_held_by(d.pop("heldBy", UNSET))

        held_messages = d.pop("heldMessages", UNSET)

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

        approximate = d.pop("approximate", UNSET)

        queue_summary = cls(
            created_at=created_at,
            id=id,
            messages=messages,
            name=name,
            namespace=namespace,
            partitions=partitions,
            retained_bytes=retained_bytes,
            segments=segments,
            task=task,
            stats_age=stats_age,
            held_by=held_by,
            held_messages=held_messages,
            size_bytes=size_bytes,
            paused_at=paused_at,
            approximate=approximate,
        )

        queue_summary.additional_properties = d
        return queue_summary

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
