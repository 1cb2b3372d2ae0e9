from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="CronTimes")


@_attrs_define
class CronTimes:
    """
    Attributes:
        next_ (list[datetime.datetime]): The next five times in UTC.
    """

    next_: list[datetime.datetime]
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        next_ = []
        for next_item_data in self.next_:
            next_item = next_item_data.isoformat()
            next_.append(next_item)

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "next": next_,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        next_ = []
        _next_ = d.pop("next")
        for next_item_data in _next_:
            next_item = datetime.datetime.fromisoformat(next_item_data)

            next_.append(next_item)

        cron_times = cls(
            next_=next_,
        )

        cron_times.additional_properties = d
        return cron_times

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
