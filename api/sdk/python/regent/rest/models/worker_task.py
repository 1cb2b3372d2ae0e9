from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="WorkerTask")


@_attrs_define
class WorkerTask:
    """
    Attributes:
        queue (str):
        running (int): Jobs whose handlers were running at the last report.
        waits_for (str | Unset): Why the worker could not start a job of this task: concurrency, maxRunning, abandoned,
            suspect or stop. Later releases may add others.
    """

    queue: str
    running: int
    waits_for: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        queue = self.queue

        running = self.running

        waits_for = self.waits_for

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "queue": queue,
                "running": running,
            }
        )
        if waits_for is not UNSET:
            field_dict["waitsFor"] = waits_for

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        queue = d.pop("queue")

        running = d.pop("running")

        waits_for = d.pop("waitsFor", UNSET)

        worker_task = cls(
            queue=queue,
            running=running,
            waits_for=waits_for,
        )

        worker_task.additional_properties = d
        return worker_task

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
