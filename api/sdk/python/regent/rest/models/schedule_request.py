from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.schedule_request_catch_up import ScheduleRequestCatchUp
from ..types import UNSET, Unset

T = TypeVar("T", bound="ScheduleRequest")


@_attrs_define
class ScheduleRequest:
    """
    Attributes:
        cron (str): Five fields, or six with leading seconds; @hourly, @daily, @weekly, @monthly or @yearly; or @every
            with a duration such as 90s.
        payload (Any): Any JSON value. Each message has it byte for byte.
        catch_up (ScheduleRequestCatchUp | Unset): Which missed times fire after an outage: the latest (the default),
            all of the last 1000, or none.
        headers (Any | Unset): The headers of each message, which also has regent-schedule and regent-scheduled-at.
        partition (str | Unset): Defaults to Default.
        paused (bool | Unset): If omitted, a new schedule is active and an existing one keeps its state.
        timezone (str | Unset): An IANA name. Defaults to UTC.
        message_key (str | Unset): The key of each message, as key is in a push: it selects a numbered or spread
            partition, and compaction matches it. Shown as the header regent-message-key of the schedule.
        expires_ms (int | Unset): Cancels a job unless it starts within this time after it is due. Shown as the header
            regent-expires-ms.
        unique (bool | Unset): Skips a time while a unique job with an equal payload is unfinished, such as the previous
            one. The key is shown as the header regent-unique-key.
        unique_key (str | Unset): Like unique, with this key in place of the payload.
        apply_definition (bool | Unset): By default, the task of the queue supplies the uniqueness, priority and expiry
            that are not given, and a missing key is refused. A caller that has the task's code sends false.
    """

    cron: str
    payload: Any
    catch_up: ScheduleRequestCatchUp | Unset = UNSET
    headers: Any | Unset = UNSET
    partition: str | Unset = UNSET
    paused: bool | Unset = UNSET
    timezone: str | Unset = UNSET
    message_key: str | Unset = UNSET
    expires_ms: int | Unset = UNSET
    unique: bool | Unset = UNSET
    unique_key: str | Unset = UNSET
    apply_definition: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        cron = self.cron

        payload = self.payload

        catch_up: str | Unset = UNSET
        if not isinstance(self.catch_up, Unset):
            catch_up = self.catch_up.value

        headers = self.headers

        partition = self.partition

        paused = self.paused

        timezone = self.timezone

        message_key = self.message_key

        expires_ms = self.expires_ms

        unique = self.unique

        unique_key = self.unique_key

        apply_definition = self.apply_definition

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "cron": cron,
                "payload": payload,
            }
        )
        if catch_up is not UNSET:
            field_dict["catchUp"] = catch_up
        if headers is not UNSET:
            field_dict["headers"] = headers
        if partition is not UNSET:
            field_dict["partition"] = partition
        if paused is not UNSET:
            field_dict["paused"] = paused
        if timezone is not UNSET:
            field_dict["timezone"] = timezone
        if message_key is not UNSET:
            field_dict["messageKey"] = message_key
        if expires_ms is not UNSET:
            field_dict["expiresMs"] = expires_ms
        if unique is not UNSET:
            field_dict["unique"] = unique
        if unique_key is not UNSET:
            field_dict["uniqueKey"] = unique_key
        if apply_definition is not UNSET:
            field_dict["applyDefinition"] = apply_definition

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        cron = d.pop("cron")

        payload = d.pop("payload")

        _catch_up = d.pop("catchUp", UNSET)
        catch_up: ScheduleRequestCatchUp | Unset
        if isinstance(_catch_up, Unset):
            catch_up = UNSET
        else:
            catch_up = ScheduleRequestCatchUp(_catch_up)

        headers = d.pop("headers", UNSET)

        partition = d.pop("partition", UNSET)

        paused = d.pop("paused", UNSET)

        timezone = d.pop("timezone", UNSET)

        message_key = d.pop("messageKey", UNSET)

        expires_ms = d.pop("expiresMs", UNSET)

        unique = d.pop("unique", UNSET)

        unique_key = d.pop("uniqueKey", UNSET)

        apply_definition = d.pop("applyDefinition", UNSET)

        schedule_request = cls(
            cron=cron,
            payload=payload,
            catch_up=catch_up,
            headers=headers,
            partition=partition,
            paused=paused,
            timezone=timezone,
            message_key=message_key,
            expires_ms=expires_ms,
            unique=unique,
            unique_key=unique_key,
            apply_definition=apply_definition,
        )

        schedule_request.additional_properties = d
        return schedule_request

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
