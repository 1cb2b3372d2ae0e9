from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="TaskJobCounts")


@_attrs_define
class TaskJobCounts:
    """
    Attributes:
        canceled (int):
        completed (int):
        counted_at (datetime.datetime | None): The time of the oldest stored count that is included. Null if all are
            current.
        dead_letters (int):
        pending (int):
        postponed (int):
        retrying (int): Excludes those that are postponed.
        running (int):
        scheduled (int): At most 10000.
        approximate (bool | Unset): Whether there were too many to examine all. The counts of a Django task are then
            lower bounds.
        more_scheduled (bool | Unset): Whether scheduled has reached its limit.
        canceled_last_day (int | Unset): The jobs that were canceled or expired in the last day, as of the last
            statistics refresh. Unlike canceled, it includes delayed jobs, which are no longer stored. Can be absent if 0.
    """

    canceled: int
    completed: int
    counted_at: datetime.datetime | None
    dead_letters: int
    pending: int
    postponed: int
    retrying: int
    running: int
    scheduled: int
    approximate: bool | Unset = UNSET
    more_scheduled: bool | Unset = UNSET
    canceled_last_day: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        canceled = self.canceled

        completed = self.completed

        counted_at: None | str
        if isinstance(self.counted_at, datetime.datetime):
            counted_at = self.counted_at.isoformat()
        else:
            counted_at = self.counted_at

        dead_letters = self.dead_letters

        pending = self.pending

        postponed = self.postponed

        retrying = self.retrying

        running = self.running

        scheduled = self.scheduled

        approximate = self.approximate

        more_scheduled = self.more_scheduled

        canceled_last_day = self.canceled_last_day

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "canceled": canceled,
                "completed": completed,
                "countedAt": counted_at,
                "deadLetters": dead_letters,
                "pending": pending,
                "postponed": postponed,
                "retrying": retrying,
                "running": running,
                "scheduled": scheduled,
            }
        )
        if approximate is not UNSET:
            field_dict["approximate"] = approximate
        if more_scheduled is not UNSET:
            field_dict["moreScheduled"] = more_scheduled
        if canceled_last_day is not UNSET:
            field_dict["canceledLastDay"] = canceled_last_day

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        canceled = d.pop("canceled")

        completed = d.pop("completed")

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

        dead_letters = d.pop("deadLetters")

        pending = d.pop("pending")

        postponed = d.pop("postponed")

        retrying = d.pop("retrying")

        running = d.pop("running")

        scheduled = d.pop("scheduled")

        approximate = d.pop("approximate", UNSET)

        more_scheduled = d.pop("moreScheduled", UNSET)

        canceled_last_day = d.pop("canceledLastDay", UNSET)

        task_job_counts = cls(
            canceled=canceled,
            completed=completed,
            counted_at=counted_at,
            dead_letters=dead_letters,
            pending=pending,
            postponed=postponed,
            retrying=retrying,
            running=running,
            scheduled=scheduled,
            approximate=approximate,
            more_scheduled=more_scheduled,
            canceled_last_day=canceled_last_day,
        )

        task_job_counts.additional_properties = d
        return task_job_counts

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
