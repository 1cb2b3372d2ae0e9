from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="StreamQueryRequest")


@_attrs_define
class StreamQueryRequest:
    """
    Attributes:
        config_hash (str): Any text that changes when the format of the state does.
        name (str): Unique within the tenant.
        source_queue (str): Informational.
        reset (bool | Unset): If the name has another config_hash, delete its state instead of failing.
        sink_queue (str | Unset): Informational.
        state_idle_seconds (int | Unset): Delete keys that are not written for this long. 0 keeps them. If absent, the
            setting is unchanged.
    """

    config_hash: str
    name: str
    source_queue: str
    reset: bool | Unset = UNSET
    sink_queue: str | Unset = UNSET
    state_idle_seconds: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        config_hash = self.config_hash

        name = self.name

        source_queue = self.source_queue

        reset = self.reset

        sink_queue = self.sink_queue

        state_idle_seconds = self.state_idle_seconds

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "config_hash": config_hash,
                "name": name,
                "source_queue": source_queue,
            }
        )
        if reset is not UNSET:
            field_dict["reset"] = reset
        if sink_queue is not UNSET:
            field_dict["sink_queue"] = sink_queue
        if state_idle_seconds is not UNSET:
            field_dict["state_idle_seconds"] = state_idle_seconds

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        config_hash = d.pop("config_hash")

        name = d.pop("name")

        source_queue = d.pop("source_queue")

        reset = d.pop("reset", UNSET)

        sink_queue = d.pop("sink_queue", UNSET)

        state_idle_seconds = d.pop("state_idle_seconds", UNSET)

        stream_query_request = cls(
            config_hash=config_hash,
            name=name,
            source_queue=source_queue,
            reset=reset,
            sink_queue=sink_queue,
            state_idle_seconds=state_idle_seconds,
        )

        stream_query_request.additional_properties = d
        return stream_query_request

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
