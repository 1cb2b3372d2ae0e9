from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="KVSwitchRequest")


@_attrs_define
class KVSwitchRequest:
    """
    Attributes:
        kv (bool | Unset): Allow key-value reads and writes.
        timers_fire (bool | Unset): Fire timers that are due.
        timers_schedule (bool | Unset): Allow scheduling timers.
    """

    kv: bool | Unset = UNSET
    timers_fire: bool | Unset = UNSET
    timers_schedule: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        kv = self.kv

        timers_fire = self.timers_fire

        timers_schedule = self.timers_schedule

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update({})
        if kv is not UNSET:
            field_dict["kv"] = kv
        if timers_fire is not UNSET:
            field_dict["timersFire"] = timers_fire
        if timers_schedule is not UNSET:
            field_dict["timersSchedule"] = timers_schedule

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        kv = d.pop("kv", UNSET)

        timers_fire = d.pop("timersFire", UNSET)

        timers_schedule = d.pop("timersSchedule", UNSET)

        kv_switch_request = cls(
            kv=kv,
            timers_fire=timers_fire,
            timers_schedule=timers_schedule,
        )

        kv_switch_request.additional_properties = d
        return kv_switch_request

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
