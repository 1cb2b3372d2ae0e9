from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.periodic_schedule_catch_up import PeriodicScheduleCatchUp
from ..models.periodic_schedule_status import PeriodicScheduleStatus
from ..types import UNSET, Unset

T = TypeVar("T", bound="PeriodicSchedule")


@_attrs_define
class PeriodicSchedule:
    """
    Attributes:
        catch_up (PeriodicScheduleCatchUp):
        created_at (datetime.datetime):
        cron (str):
        encrypted (bool): The payload is stored encrypted.
        last_error (None | str): Why its times cannot be computed.
        last_fired_at (datetime.datetime | None): The latest of its times that has fired.
        last_missed_at (datetime.datetime | None): When it last skipped times, because it had missed them or its unique
            key was held.
        name (str):
        next_ (list[datetime.datetime]): The next five times in UTC; none while the schedule is paused or has an error.
        partition (str):
        paused (bool):
        producer_sub (None | str): The authenticated subject that last changed the definition.
        queue (str):
        timezone (str):
        updated_at (datetime.datetime):
        headers (Any | Unset):
        payload (Any | Unset): The payload, byte for byte as it was set. Lists omit it.
        status (PeriodicScheduleStatus | Unset): Only in the response to a change.
        warnings (list[str] | Unset): The parts of the expression that another scheduler reads differently, and after a
            change the rules of a task that the schedule skips.
    """

    catch_up: PeriodicScheduleCatchUp
    created_at: datetime.datetime
    cron: str
    encrypted: bool
    last_error: None | str
    last_fired_at: datetime.datetime | None
    last_missed_at: datetime.datetime | None
    name: str
    next_: list[datetime.datetime]
    partition: str
    paused: bool
    producer_sub: None | str
    queue: str
    timezone: str
    updated_at: datetime.datetime
    headers: Any | Unset = UNSET
    payload: Any | Unset = UNSET
    status: PeriodicScheduleStatus | Unset = UNSET
    warnings: list[str] | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        catch_up = self.catch_up.value

        created_at = self.created_at.isoformat()

        cron = self.cron

        encrypted = self.encrypted

        last_error: None | str
        last_error = self.last_error

        last_fired_at: None | str
        if isinstance(self.last_fired_at, datetime.datetime):
            last_fired_at = self.last_fired_at.isoformat()
        else:
            last_fired_at = self.last_fired_at

        last_missed_at: None | str
        if isinstance(self.last_missed_at, datetime.datetime):
            last_missed_at = self.last_missed_at.isoformat()
        else:
            last_missed_at = self.last_missed_at

        name = self.name

        next_ = []
        for next_item_data in self.next_:
            next_item = next_item_data.isoformat()
            next_.append(next_item)

        partition = self.partition

        paused = self.paused

        producer_sub: None | str
        producer_sub = self.producer_sub

        queue = self.queue

        timezone = self.timezone

        updated_at = self.updated_at.isoformat()

        headers = self.headers

        payload = self.payload

        status: str | Unset = UNSET
        if not isinstance(self.status, Unset):
            status = self.status.value

        warnings: list[str] | Unset = UNSET
        if not isinstance(self.warnings, Unset):
            warnings = self.warnings

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "catchUp": catch_up,
                "createdAt": created_at,
                "cron": cron,
                "encrypted": encrypted,
                "lastError": last_error,
                "lastFiredAt": last_fired_at,
                "lastMissedAt": last_missed_at,
                "name": name,
                "next": next_,
                "partition": partition,
                "paused": paused,
                "producerSub": producer_sub,
                "queue": queue,
                "timezone": timezone,
                "updatedAt": updated_at,
            }
        )
        if headers is not UNSET:
            field_dict["headers"] = headers
        if payload is not UNSET:
            field_dict["payload"] = payload
        if status is not UNSET:
            field_dict["status"] = status
        if warnings is not UNSET:
            field_dict["warnings"] = warnings

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        catch_up = PeriodicScheduleCatchUp(d.pop("catchUp"))

        created_at = datetime.datetime.fromisoformat(d.pop("createdAt"))

        cron = d.pop("cron")

        encrypted = d.pop("encrypted")

        def _parse_last_error(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        last_error = _parse_last_error(d.pop("lastError"))

        def _parse_last_fired_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                last_fired_at_type_0 = datetime.datetime.fromisoformat(data)

                return last_fired_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        last_fired_at = _parse_last_fired_at(d.pop("lastFiredAt"))

        def _parse_last_missed_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                last_missed_at_type_0 = datetime.datetime.fromisoformat(data)

                return last_missed_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        last_missed_at = _parse_last_missed_at(d.pop("lastMissedAt"))

        name = d.pop("name")

        next_ = []
        _next_ = d.pop("next")
        for next_item_data in _next_:
            next_item = datetime.datetime.fromisoformat(next_item_data)

            next_.append(next_item)

        partition = d.pop("partition")

        paused = d.pop("paused")

        def _parse_producer_sub(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        producer_sub = _parse_producer_sub(d.pop("producerSub"))

        queue = d.pop("queue")

        timezone = d.pop("timezone")

        updated_at = datetime.datetime.fromisoformat(d.pop("updatedAt"))

        headers = d.pop("headers", UNSET)

        payload = d.pop("payload", UNSET)

        _status = d.pop("status", UNSET)
        status: PeriodicScheduleStatus | Unset
        if isinstance(_status, Unset):
            status = UNSET
        else:
            status = PeriodicScheduleStatus(_status)

        warnings = cast(list[str], d.pop("warnings", UNSET))

        periodic_schedule = cls(
            catch_up=catch_up,
            created_at=created_at,
            cron=cron,
            encrypted=encrypted,
            last_error=last_error,
            last_fired_at=last_fired_at,
            last_missed_at=last_missed_at,
            name=name,
            next_=next_,
            partition=partition,
            paused=paused,
            producer_sub=producer_sub,
            queue=queue,
            timezone=timezone,
            updated_at=updated_at,
            headers=headers,
            payload=payload,
            status=status,
            warnings=warnings,
        )

        periodic_schedule.additional_properties = d
        return periodic_schedule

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
