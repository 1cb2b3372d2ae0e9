from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="StreamQuery")


@_attrs_define
class StreamQuery:
    """
    Attributes:
        config_hash (str):
        name (str):
        query_id (str):
        sink_queue (None | str):
        source_queue (str):
        state_bytes (int): Stored size of the keys and values.
        state_idle_seconds (int): 0 if state does not expire.
        state_keys (int):
    """

    config_hash: str
    name: str
    query_id: str
    sink_queue: None | str
    source_queue: str
    state_bytes: int
    state_idle_seconds: int
    state_keys: int
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        config_hash = self.config_hash

        name = self.name

        query_id = self.query_id

        sink_queue: None | str
        sink_queue = self.sink_queue

        source_queue = self.source_queue

        state_bytes = self.state_bytes

        state_idle_seconds = self.state_idle_seconds

        state_keys = self.state_keys

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "config_hash": config_hash,
                "name": name,
                "query_id": query_id,
                "sink_queue": sink_queue,
                "source_queue": source_queue,
                "state_bytes": state_bytes,
                "state_idle_seconds": state_idle_seconds,
                "state_keys": state_keys,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        config_hash = d.pop("config_hash")

        name = d.pop("name")

        query_id = d.pop("query_id")

        def _parse_sink_queue(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        sink_queue = _parse_sink_queue(d.pop("sink_queue"))

        source_queue = d.pop("source_queue")

        state_bytes = d.pop("state_bytes")

        state_idle_seconds = d.pop("state_idle_seconds")

        state_keys = d.pop("state_keys")

        stream_query = cls(
            config_hash=config_hash,
            name=name,
            query_id=query_id,
            sink_queue=sink_queue,
            source_queue=source_queue,
            state_bytes=state_bytes,
            state_idle_seconds=state_idle_seconds,
            state_keys=state_keys,
        )

        stream_query.additional_properties = d
        return stream_query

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
