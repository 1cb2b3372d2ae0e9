from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="DeadLetterCause")


@_attrs_define
class DeadLetterCause:
    """
    Attributes:
        count (int):
        first_failed_at (datetime.datetime):
        last_failed_at (datetime.datetime):
        queues (list[str]): The first five affected queues by name.
        signature (str): The error with ids, dates and numbers other than status codes replaced, or <none>.
        functions (list[str] | Unset): The first five Django tasks by name among the newest 100.
    """

    count: int
    first_failed_at: datetime.datetime
    last_failed_at: datetime.datetime
    queues: list[str]
    signature: str
    functions: list[str] | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        count = self.count

        first_failed_at = self.first_failed_at.isoformat()

        last_failed_at = self.last_failed_at.isoformat()

        queues = self.queues

        signature = self.signature

        functions: list[str] | Unset = UNSET
        if not isinstance(self.functions, Unset):
            functions = self.functions

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "count": count,
                "firstFailedAt": first_failed_at,
                "lastFailedAt": last_failed_at,
                "queues": queues,
                "signature": signature,
            }
        )
        if functions is not UNSET:
            field_dict["functions"] = functions

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        count = d.pop("count")

        first_failed_at = datetime.datetime.fromisoformat(d.pop("firstFailedAt"))

        last_failed_at = datetime.datetime.fromisoformat(d.pop("lastFailedAt"))

        queues = cast(list[str], d.pop("queues"))

        signature = d.pop("signature")

        functions = cast(list[str], d.pop("functions", UNSET))

        dead_letter_cause = cls(
            count=count,
            first_failed_at=first_failed_at,
            last_failed_at=last_failed_at,
            queues=queues,
            signature=signature,
            functions=functions,
        )

        dead_letter_cause.additional_properties = d
        return dead_letter_cause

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
