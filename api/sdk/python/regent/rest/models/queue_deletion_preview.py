from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="QueueDeletionPreview")


@_attrs_define
class QueueDeletionPreview:
    """
    Attributes:
        approximate (bool): Whether the queue is too large to count. Its messages are then those of the last statistics
            refresh, and unfinishedJobs and unarchived are lower bounds.
        dead_letters (int):
        groups (int):
        is_task (bool): Whether the queue is a task, whose timers and schedules are deleted with it. Those of a log
            stay, and create the queue again.
        messages (int): Retained messages, consumed or not.
        partitions (int):
        pending (int): Messages that at least one group has not completed.
        queue (str):
        schedules (int):
        size_bytes (int): Size of the messages as pushed.
        stream_state_keys (int): The keys of state of the stream queries that read the queue.
        timers (int): Its timers, or the delayed jobs of a task.
        unarchived (int): Messages that the archive or the sink in retentionSinkHold has not copied; 0 without a sink.
        unfinished_jobs (int): The jobs of a task that are pending, running, retrying or postponed.
    """

    approximate: bool
    dead_letters: int
    groups: int
    is_task: bool
    messages: int
    partitions: int
    pending: int
    queue: str
    schedules: int
    size_bytes: int
    stream_state_keys: int
    timers: int
    unarchived: int
    unfinished_jobs: int
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        approximate = self.approximate

        dead_letters = self.dead_letters

        groups = self.groups

        is_task = self.is_task

        messages = self.messages

        partitions = self.partitions

        pending = self.pending

        queue = self.queue

        schedules = self.schedules

        size_bytes = self.size_bytes

        stream_state_keys = self.stream_state_keys

        timers = self.timers

        unarchived = self.unarchived

        unfinished_jobs = self.unfinished_jobs

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "approximate": approximate,
                "deadLetters": dead_letters,
                "groups": groups,
                "isTask": is_task,
                "messages": messages,
                "partitions": partitions,
                "pending": pending,
                "queue": queue,
                "schedules": schedules,
                "sizeBytes": size_bytes,
                "streamStateKeys": stream_state_keys,
                "timers": timers,
                "unarchived": unarchived,
                "unfinishedJobs": unfinished_jobs,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        approximate = d.pop("approximate")

        dead_letters = d.pop("deadLetters")

        groups = d.pop("groups")

        is_task = d.pop("isTask")

        messages = d.pop("messages")

        partitions = d.pop("partitions")

        pending = d.pop("pending")

        queue = d.pop("queue")

        schedules = d.pop("schedules")

        size_bytes = d.pop("sizeBytes")

        stream_state_keys = d.pop("streamStateKeys")

        timers = d.pop("timers")

        unarchived = d.pop("unarchived")

        unfinished_jobs = d.pop("unfinishedJobs")

        queue_deletion_preview = cls(
            approximate=approximate,
            dead_letters=dead_letters,
            groups=groups,
            is_task=is_task,
            messages=messages,
            partitions=partitions,
            pending=pending,
            queue=queue,
            schedules=schedules,
            size_bytes=size_bytes,
            stream_state_keys=stream_state_keys,
            timers=timers,
            unarchived=unarchived,
            unfinished_jobs=unfinished_jobs,
        )

        queue_deletion_preview.additional_properties = d
        return queue_deletion_preview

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
