from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="TaskSchedule")


@_attrs_define
class TaskSchedule:
    """
    Attributes:
        cron (str): As in a schedule.
        name (str): Name of the schedule within its queue.
        expires_ms (int | None | Unset): Cancels a job unless it starts within this time after it is due.
        headers (Any | Unset):
        partition (None | str | Unset): Defaults to Default.
        payload (Any | Unset): Any JSON value; by default null.
        priority (None | str | Unset): high, normal or low.
        timezone (None | str | Unset): An IANA name. Defaults to UTC.
        unique (bool | Unset): Skips a time while a unique job with an equal payload is unfinished.
        unique_key (None | str | Unset): Like unique, with this key in place of the payload.
    """

    cron: str
    name: str
    expires_ms: int | None | Unset = UNSET
    headers: Any | Unset = UNSET
    partition: None | str | Unset = UNSET
    payload: Any | Unset = UNSET
    priority: None | str | Unset = UNSET
    timezone: None | str | Unset = UNSET
    unique: bool | Unset = UNSET
    unique_key: None | str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        cron = self.cron

        name = self.name

        expires_ms: int | None | Unset
        if isinstance(self.expires_ms, Unset):
            expires_ms = UNSET
        else:
            expires_ms = self.expires_ms

        headers = self.headers

        partition: None | str | Unset
        if isinstance(self.partition, Unset):
            partition = UNSET
        else:
            partition = self.partition

        payload = self.payload

        priority: None | str | Unset
        if isinstance(self.priority, Unset):
            priority = UNSET
        else:
            priority = self.priority

        timezone: None | str | Unset
        if isinstance(self.timezone, Unset):
            timezone = UNSET
        else:
            timezone = self.timezone

        unique = self.unique

        unique_key: None | str | Unset
        if isinstance(self.unique_key, Unset):
            unique_key = UNSET
        else:
            unique_key = self.unique_key

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "cron": cron,
                "name": name,
            }
        )
        if expires_ms is not UNSET:
            field_dict["expiresMs"] = expires_ms
        if headers is not UNSET:
            field_dict["headers"] = headers
        if partition is not UNSET:
            field_dict["partition"] = partition
        if payload is not UNSET:
            field_dict["payload"] = payload
        if priority is not UNSET:
            field_dict["priority"] = priority
        if timezone is not UNSET:
            field_dict["timezone"] = timezone
        if unique is not UNSET:
            field_dict["unique"] = unique
        if unique_key is not UNSET:
            field_dict["uniqueKey"] = unique_key

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        cron = d.pop("cron")

        name = d.pop("name")

        def _parse_expires_ms(data: object) -> int | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(int | None | Unset, data)

        expires_ms = _parse_expires_ms(d.pop("expiresMs", UNSET))

        headers = d.pop("headers", UNSET)

        def _parse_partition(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        partition = _parse_partition(d.pop("partition", UNSET))

        payload = d.pop("payload", UNSET)

        def _parse_priority(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        priority = _parse_priority(d.pop("priority", UNSET))

        def _parse_timezone(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        timezone = _parse_timezone(d.pop("timezone", UNSET))

        unique = d.pop("unique", UNSET)

        def _parse_unique_key(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        unique_key = _parse_unique_key(d.pop("uniqueKey", UNSET))

        task_schedule = cls(
            cron=cron,
            name=name,
            expires_ms=expires_ms,
            headers=headers,
            partition=partition,
            payload=payload,
            priority=priority,
            timezone=timezone,
            unique=unique,
            unique_key=unique_key,
        )

        task_schedule.additional_properties = d
        return task_schedule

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
