from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="KVSwitches")


@_attrs_define
class KVSwitches:
    """
    Attributes:
        kv_enabled (bool):
        quota_age_ms (int): Time since this server read them.
        quota_hot (bool): Whether any tenant is close to a limit.
        quota_tenants (int): Tenants that have a quota or measured usage.
        timers_fire_enabled (bool):
        timers_schedule_enabled (bool):
    """

    kv_enabled: bool
    quota_age_ms: int
    quota_hot: bool
    quota_tenants: int
    timers_fire_enabled: bool
    timers_schedule_enabled: bool
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        kv_enabled = self.kv_enabled

        quota_age_ms = self.quota_age_ms

        quota_hot = self.quota_hot

        quota_tenants = self.quota_tenants

        timers_fire_enabled = self.timers_fire_enabled

        timers_schedule_enabled = self.timers_schedule_enabled

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "kvEnabled": kv_enabled,
                "quotaAgeMs": quota_age_ms,
                "quotaHot": quota_hot,
                "quotaTenants": quota_tenants,
                "timersFireEnabled": timers_fire_enabled,
                "timersScheduleEnabled": timers_schedule_enabled,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        kv_enabled = d.pop("kvEnabled")

        quota_age_ms = d.pop("quotaAgeMs")

        quota_hot = d.pop("quotaHot")

        quota_tenants = d.pop("quotaTenants")

        timers_fire_enabled = d.pop("timersFireEnabled")

        timers_schedule_enabled = d.pop("timersScheduleEnabled")

        kv_switches = cls(
            kv_enabled=kv_enabled,
            quota_age_ms=quota_age_ms,
            quota_hot=quota_hot,
            quota_tenants=quota_tenants,
            timers_fire_enabled=timers_fire_enabled,
            timers_schedule_enabled=timers_schedule_enabled,
        )

        kv_switches.additional_properties = d
        return kv_switches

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
