from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.dead_letter_cause import DeadLetterCause


T = TypeVar("T", bound="DeadLetterSummary")


@_attrs_define
class DeadLetterSummary:
    """
    Attributes:
        at (str): Time of the count. Pass it as to, so that a redrive or purge leaves later failures alone.
        causes (list[DeadLetterCause]): The 50 most frequent, most frequent first.
        sampled (int): How many of them, newest first, were grouped into causes; at most 10000.
        total (int): All matching dead letters.
        caught (int | Unset): How many of those are child jobs that a redrive leaves out without includeCaught.
        need_rewind (int | Unset): How many of the sampled ones are jobs with steps that a redrive leaves out, because
            they would fail again.
    """

    at: str
    causes: list[DeadLetterCause]
    sampled: int
    total: int
    caught: int | Unset = UNSET
    need_rewind: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        at = self.at

        causes = []
        for causes_item_data in self.causes:
            causes_item = causes_item_data.to_dict()
            causes.append(causes_item)

        sampled = self.sampled

        total = self.total

        caught = self.caught

        need_rewind = self.need_rewind

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "at": at,
                "causes": causes,
                "sampled": sampled,
                "total": total,
            }
        )
        if caught is not UNSET:
            field_dict["caught"] = caught
        if need_rewind is not UNSET:
            field_dict["needRewind"] = need_rewind

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.dead_letter_cause import DeadLetterCause

        d = dict(src_dict)
        at = d.pop("at")

        causes = []
        _causes = d.pop("causes")
        for causes_item_data in _causes:
            causes_item = DeadLetterCause.from_dict(causes_item_data)

            causes.append(causes_item)

        sampled = d.pop("sampled")

        total = d.pop("total")

        caught = d.pop("caught", UNSET)

        need_rewind = d.pop("needRewind", UNSET)

        dead_letter_summary = cls(
            at=at,
            causes=causes,
            sampled=sampled,
            total=total,
            caught=caught,
            need_rewind=need_rewind,
        )

        dead_letter_summary.additional_properties = d
        return dead_letter_summary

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
