from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="JobWait")


@_attrs_define
class JobWait:
    """
    Attributes:
        cause (str): One of scheduled, paused, no_worker, no_key, backoff, behind, hold, limit, delay, sleep, signal,
            mailbox, children and ready, or for a canceling job running, children and hook. Later releases may add others.
        text (str): The reason in one sentence.
        blocked_by (str | Unset): The reference of the job that must finish first.
        until (datetime.datetime | Unset): When this cause ends, if that is known.
    """

    cause: str
    text: str
    blocked_by: str | Unset = UNSET
    until: datetime.datetime | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        cause = self.cause

        text = self.text

        blocked_by = self.blocked_by

        until: str | Unset = UNSET
        if not isinstance(self.until, Unset):
            until = self.until.isoformat()

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "cause": cause,
                "text": text,
            }
        )
        if blocked_by is not UNSET:
            field_dict["blockedBy"] = blocked_by
        if until is not UNSET:
            field_dict["until"] = until

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        cause = d.pop("cause")

        text = d.pop("text")

        blocked_by = d.pop("blockedBy", UNSET)

        _until = d.pop("until", UNSET)
        until: datetime.datetime | Unset
        if isinstance(_until, Unset):
            until = UNSET
        else:
            until = datetime.datetime.fromisoformat(_until)

        job_wait = cls(
            cause=cause,
            text=text,
            blocked_by=blocked_by,
            until=until,
        )

        job_wait.additional_properties = d
        return job_wait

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
