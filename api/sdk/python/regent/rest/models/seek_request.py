from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="SeekRequest")


@_attrs_define
class SeekRequest:
    """
    Attributes:
        timestamp (None | str | Unset): Before the first messages stored at or after this time; without a zone it is
            UTC. Not read with toEnd.
        to_end (bool | None | Unset): Move past the last message.
        dry_run (bool | None | Unset): Changes nothing and returns a preview.
        expected_offset (int | None | Unset): For one partition: returns 409 unless this is still the group's
            nextOffset.
        offset (int | None | Unset): For one partition, instead of toEnd or timestamp: the offset to deliver next, from
            logStart to headOffset + 1.
    """

    timestamp: None | str | Unset = UNSET
    to_end: bool | None | Unset = UNSET
    dry_run: bool | None | Unset = UNSET
    expected_offset: int | None | Unset = UNSET
    offset: int | None | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        timestamp: None | str | Unset
        if isinstance(self.timestamp, Unset):
            timestamp = UNSET
        else:
            timestamp = self.timestamp

        to_end: bool | None | Unset
        if isinstance(self.to_end, Unset):
            to_end = UNSET
        else:
            to_end = self.to_end

        dry_run: bool | None | Unset
        if isinstance(self.dry_run, Unset):
            dry_run = UNSET
        else:
            dry_run = self.dry_run

        expected_offset: int | None | Unset
        if isinstance(self.expected_offset, Unset):
            expected_offset = UNSET
        else:
            expected_offset = self.expected_offset

        offset: int | None | Unset
        if isinstance(self.offset, Unset):
            offset = UNSET
        else:
            offset = self.offset

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update({})
        if timestamp is not UNSET:
            field_dict["timestamp"] = timestamp
        if to_end is not UNSET:
            field_dict["toEnd"] = to_end
        if dry_run is not UNSET:
            field_dict["dryRun"] = dry_run
        if expected_offset is not UNSET:
            field_dict["expectedOffset"] = expected_offset
        if offset is not UNSET:
            field_dict["offset"] = offset

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)

        def _parse_timestamp(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        timestamp = _parse_timestamp(d.pop("timestamp", UNSET))

        def _parse_to_end(data: object) -> bool | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(bool | None | Unset, data)

        to_end = _parse_to_end(d.pop("toEnd", UNSET))

        def _parse_dry_run(data: object) -> bool | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(bool | None | Unset, data)

        dry_run = _parse_dry_run(d.pop("dryRun", UNSET))

        def _parse_expected_offset(data: object) -> int | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(int | None | Unset, data)

        expected_offset = _parse_expected_offset(d.pop("expectedOffset", UNSET))

        def _parse_offset(data: object) -> int | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(int | None | Unset, data)

        offset = _parse_offset(d.pop("offset", UNSET))

        seek_request = cls(
            timestamp=timestamp,
            to_end=to_end,
            dry_run=dry_run,
            expected_offset=expected_offset,
            offset=offset,
        )

        seek_request.additional_properties = d
        return seek_request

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
