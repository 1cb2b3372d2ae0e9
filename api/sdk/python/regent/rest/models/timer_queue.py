from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="TimerQueue")


@_attrs_define
class TimerQueue:
    """
    Attributes:
        capped (bool): Whether the queue has more timers than were counted.
        failing (int | None): Timers that have failed to fire. Null if capped.
        next_deliver_at (datetime.datetime | None): When the earliest timer is due. Null if capped.
        queue (str):
        timers (int): Pending timers, up to 10000.
    """

    capped: bool
    failing: int | None
    next_deliver_at: datetime.datetime | None
    queue: str
    timers: int
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        capped = self.capped

        failing: int | None
        failing = self.failing

        next_deliver_at: None | str
        if isinstance(self.next_deliver_at, datetime.datetime):
            next_deliver_at = self.next_deliver_at.isoformat()
        else:
            next_deliver_at = self.next_deliver_at

        queue = self.queue

        timers = self.timers

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "capped": capped,
                "failing": failing,
                "nextDeliverAt": next_deliver_at,
                "queue": queue,
                "timers": timers,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        capped = d.pop("capped")

        def _parse_failing(data: object) -> int | None:
            if data is None:
                return data
            return cast(int | None, data)

        failing = _parse_failing(d.pop("failing"))

        def _parse_next_deliver_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                next_deliver_at_type_0 = datetime.datetime.fromisoformat(data)

                return next_deliver_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        next_deliver_at = _parse_next_deliver_at(d.pop("nextDeliverAt"))

        queue = d.pop("queue")

        timers = d.pop("timers")

        timer_queue = cls(
            capped=capped,
            failing=failing,
            next_deliver_at=next_deliver_at,
            queue=queue,
            timers=timers,
        )

        timer_queue.additional_properties = d
        return timer_queue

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
