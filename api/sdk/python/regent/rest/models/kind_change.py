from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.kind_change_previous_kind import KindChangePreviousKind

T = TypeVar("T", bound="KindChange")


@_attrs_define
class KindChange:
    """
    Attributes:
        approximate (bool): The queue has so many partitions that jobs covers only a sample.
        changed (bool): False if there is nothing to change.
        consumer_group (str): The group of the task.
        dry_run (bool):
        jobs (int): The stored messages that this group has not finished.
        other_groups (list[str]): Up to 100 other groups that read the queue.
        previous_kind (KindChangePreviousKind):
        queue (str):
        schedules (int):
        timers (int):
    """

    approximate: bool
    changed: bool
    consumer_group: str
    dry_run: bool
    jobs: int
    other_groups: list[str]
    previous_kind: KindChangePreviousKind
    queue: str
    schedules: int
    timers: int
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        approximate = self.approximate

        changed = self.changed

        consumer_group = self.consumer_group

        dry_run = self.dry_run

        jobs = self.jobs

        other_groups = self.other_groups

        previous_kind = self.previous_kind.value

        queue = self.queue

        schedules = self.schedules

        timers = self.timers

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "approximate": approximate,
                "changed": changed,
                "consumerGroup": consumer_group,
                "dryRun": dry_run,
                "jobs": jobs,
                "otherGroups": other_groups,
                "previousKind": previous_kind,
                "queue": queue,
                "schedules": schedules,
                "timers": timers,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        approximate = d.pop("approximate")

        changed = d.pop("changed")

        consumer_group = d.pop("consumerGroup")

        dry_run = d.pop("dryRun")

        jobs = d.pop("jobs")

        other_groups = cast(list[str], d.pop("otherGroups"))

        previous_kind = KindChangePreviousKind(d.pop("previousKind"))

        queue = d.pop("queue")

        schedules = d.pop("schedules")

        timers = d.pop("timers")

        kind_change = cls(
            approximate=approximate,
            changed=changed,
            consumer_group=consumer_group,
            dry_run=dry_run,
            jobs=jobs,
            other_groups=other_groups,
            previous_kind=previous_kind,
            queue=queue,
            schedules=schedules,
            timers=timers,
        )

        kind_change.additional_properties = d
        return kind_change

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
