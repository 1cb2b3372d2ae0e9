from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="MaintenanceTask")


@_attrs_define
class MaintenanceTask:
    """
    Attributes:
        enabled (bool):
        holder (None | str): The server that holds the task's lease.
        last_duration_ms (int | None):
        last_end_at (datetime.datetime | None): End of the last successful run.
        last_start_at (datetime.datetime | None):
        next_due_at (datetime.datetime | None):
        overdue_seconds (int): 0 if the task is not due, is running or is disabled.
        period_seconds (float):
        running (bool):
        runs (int): Successful runs.
        task (str):
    """

    enabled: bool
    holder: None | str
    last_duration_ms: int | None
    last_end_at: datetime.datetime | None
    last_start_at: datetime.datetime | None
    next_due_at: datetime.datetime | None
    overdue_seconds: int
    period_seconds: float
    running: bool
    runs: int
    task: str
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        enabled = self.enabled

        holder: None | str
        holder = self.holder

        last_duration_ms: int | None
        last_duration_ms = self.last_duration_ms

        last_end_at: None | str
        if isinstance(self.last_end_at, datetime.datetime):
            last_end_at = self.last_end_at.isoformat()
        else:
            last_end_at = self.last_end_at

        last_start_at: None | str
        if isinstance(self.last_start_at, datetime.datetime):
            last_start_at = self.last_start_at.isoformat()
        else:
            last_start_at = self.last_start_at

        next_due_at: None | str
        if isinstance(self.next_due_at, datetime.datetime):
            next_due_at = self.next_due_at.isoformat()
        else:
            next_due_at = self.next_due_at

        overdue_seconds = self.overdue_seconds

        period_seconds = self.period_seconds

        running = self.running

        runs = self.runs

        task = self.task

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "enabled": enabled,
                "holder": holder,
                "lastDurationMs": last_duration_ms,
                "lastEndAt": last_end_at,
                "lastStartAt": last_start_at,
                "nextDueAt": next_due_at,
                "overdueSeconds": overdue_seconds,
                "periodSeconds": period_seconds,
                "running": running,
                "runs": runs,
                "task": task,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        enabled = d.pop("enabled")

        def _parse_holder(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        holder = _parse_holder(d.pop("holder"))

        def _parse_last_duration_ms(data: object) -> int | None:
            if data is None:
                return data
            return cast(int | None, data)

        last_duration_ms = _parse_last_duration_ms(d.pop("lastDurationMs"))

        def _parse_last_end_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                last_end_at_type_0 = datetime.datetime.fromisoformat(data)

                return last_end_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        last_end_at = _parse_last_end_at(d.pop("lastEndAt"))

        def _parse_last_start_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                last_start_at_type_0 = datetime.datetime.fromisoformat(data)

                return last_start_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        last_start_at = _parse_last_start_at(d.pop("lastStartAt"))

        def _parse_next_due_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                next_due_at_type_0 = datetime.datetime.fromisoformat(data)

                return next_due_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        next_due_at = _parse_next_due_at(d.pop("nextDueAt"))

        overdue_seconds = d.pop("overdueSeconds")

        period_seconds = d.pop("periodSeconds")

        running = d.pop("running")

        runs = d.pop("runs")

        task = d.pop("task")

        maintenance_task = cls(
            enabled=enabled,
            holder=holder,
            last_duration_ms=last_duration_ms,
            last_end_at=last_end_at,
            last_start_at=last_start_at,
            next_due_at=next_due_at,
            overdue_seconds=overdue_seconds,
            period_seconds=period_seconds,
            running=running,
            runs=runs,
            task=task,
        )

        maintenance_task.additional_properties = d
        return maintenance_task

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
