from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast
from uuid import UUID

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.queue_detail_kind import QueueDetailKind
from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.queue_counts import QueueCounts
    from ..models.queue_options import QueueOptions
    from ..models.queue_partition import QueuePartition
    from ..models.queue_segments import QueueSegments
    from ..models.queue_task import QueueTask


T = TypeVar("T", bound="QueueDetail")


@_attrs_define
class QueueDetail:
    """
    Attributes:
        created_at (datetime.datetime):
        id (UUID):
        name (str):
        namespace (str):
        options (QueueOptions):
        partitions (list[QueuePartition]): By name.
        retained_bytes (int): Stored size: the space that the payloads take in PostgreSQL, after compression and with a
            header per segment.
        segments (QueueSegments):
        task (str):
        totals (QueueCounts):
        held_by (None | str | Unset): The group whose oldest pending message keeps completedRetentionSeconds from
            deleting; null if there is none. It can be __QUEUE_MODE__, which pending leaves out beside named groups.
        held_messages (int | Unset): Messages pending for that group.
        lag_seconds (int | Unset): Age of the oldest pending message; 0 if there is none.
        size_bytes (int | Unset): Size of the retained messages as pushed: payloads, headers, transaction ids and keys.
        paused_at (datetime.datetime | None | Unset): When the queue was paused for all groups; null if it is not
            paused.
        partition_count (int | Unset): The number of partitions, also if maxPartitions leaves them out.
        approximate (bool | Unset): Whether the queue has too many partitions to list. The totals are then from the last
            statistics refresh.
        as_task (QueueTask | Unset):
        kind (QueueDetailKind | Unset): A definition or an enqueue makes a queue a task, and a push, numbering or
            compaction a log.
    """

    created_at: datetime.datetime
    id: UUID
    name: str
    namespace: str
    options: QueueOptions
    partitions: list[QueuePartition]
    retained_bytes: int
    segments: QueueSegments
    task: str
    totals: QueueCounts
    held_by: None | str | Unset = UNSET
    held_messages: int | Unset = UNSET
    lag_seconds: int | Unset = UNSET
    size_bytes: int | Unset = UNSET
    paused_at: datetime.datetime | None | Unset = UNSET
    partition_count: int | Unset = UNSET
    approximate: bool | Unset = UNSET
    as_task: QueueTask | Unset = UNSET
    kind: QueueDetailKind | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        created_at = self.created_at.isoformat()

        id = str(self.id)

        name = self.name

        namespace = self.namespace

        options = self.options.to_dict()

        partitions = []
        for partitions_item_data in self.partitions:
            partitions_item = partitions_item_data.to_dict()
            partitions.append(partitions_item)

        retained_bytes = self.retained_bytes

        segments = self.segments.to_dict()

        task = self.task

        totals = self.totals.to_dict()

        held_by: None | str | Unset
        if isinstance(self.held_by, Unset):
            held_by = UNSET
        else:
            held_by = self.held_by

        held_messages = self.held_messages

        lag_seconds = self.lag_seconds

        size_bytes = self.size_bytes

        paused_at: None | str | Unset
        if isinstance(self.paused_at, Unset):
            paused_at = UNSET
        elif isinstance(self.paused_at, datetime.datetime):
            paused_at = self.paused_at.isoformat()
        else:
            paused_at = self.paused_at

        partition_count = self.partition_count

        approximate = self.approximate

        as_task: dict[str, Any] | Unset = UNSET
        if not isinstance(self.as_task, Unset):
            as_task = self.as_task.to_dict()

        kind: str | Unset = UNSET
        if not isinstance(self.kind, Unset):
            kind = self.kind.value

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "createdAt": created_at,
                "id": id,
                "name": name,
                "namespace": namespace,
                "options": options,
                "partitions": partitions,
                "retainedBytes": retained_bytes,
                "segments": segments,
                "task": task,
                "totals": totals,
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
        if partition_count is not UNSET:
            field_dict["partitionCount"] = partition_count
        if approximate is not UNSET:
            field_dict["approximate"] = approximate
        if as_task is not UNSET:
            field_dict["asTask"] = as_task
        if kind is not UNSET:
            field_dict["kind"] = kind

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.queue_counts import QueueCounts
        from ..models.queue_options import QueueOptions
        from ..models.queue_partition import QueuePartition
        from ..models.queue_segments import QueueSegments
        from ..models.queue_task import QueueTask

        d = dict(src_dict)
        created_at = datetime.datetime.fromisoformat(d.pop("createdAt"))

        id = UUID(d.pop("id"))

        name = d.pop("name")

        namespace = d.pop("namespace")

        options = QueueOptions.from_dict(d.pop("options"))

        partitions = []
        _partitions = d.pop("partitions")
        for partitions_item_data in _partitions:
            partitions_item = QueuePartition.from_dict(partitions_item_data)

            partitions.append(partitions_item)

        retained_bytes = d.pop("retainedBytes")

        segments = QueueSegments.from_dict(d.pop("segments"))

        task = d.pop("task")

        totals = QueueCounts.from_dict(d.pop("totals"))

        def _parse_held_by(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        held_by = _parse_held_by(d.pop("heldBy", UNSET))

        held_messages = d.pop("heldMessages", UNSET)

        lag_seconds = d.pop("lagSeconds", UNSET)

        size_bytes = d.pop("sizeBytes", UNSET)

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

        partition_count = d.pop("partitionCount", UNSET)

        approximate = d.pop("approximate", UNSET)

        _as_task = d.pop("asTask", UNSET)
        as_task: QueueTask | Unset
        if isinstance(_as_task, Unset):
            as_task = UNSET
        else:
            as_task = QueueTask.from_dict(_as_task)

        _kind = d.pop("kind", UNSET)
        kind: QueueDetailKind | Unset
        if isinstance(_kind, Unset):
            kind = UNSET
        else:
            kind = QueueDetailKind(_kind)

        queue_detail = cls(
            created_at=created_at,
            id=id,
            name=name,
            namespace=namespace,
            options=options,
            partitions=partitions,
            retained_bytes=retained_bytes,
            segments=segments,
            task=task,
            totals=totals,
            held_by=held_by,
            held_messages=held_messages,
            lag_seconds=lag_seconds,
            size_bytes=size_bytes,
            paused_at=paused_at,
            partition_count=partition_count,
            approximate=approximate,
            as_task=as_task,
            kind=kind,
        )

        queue_detail.additional_properties = d
        return queue_detail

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
