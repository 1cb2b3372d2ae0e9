from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.journal_entry import JournalEntry


T = TypeVar("T", bound="RedriveJobResponse")


@_attrs_define
class RedriveJobResponse:
    """
    Attributes:
        forgotten (list[JournalEntry]): The entries that are deleted, so that the job repeats their calls.
        kept (list[JournalEntry]): The entries that the job replays, in the order in which they were created.
        canceled_children (int | Unset): The unfinished children of the forgotten spawns and their descendants, which
            are canceled.
        redriven_children (int | Unset): The failed and expired children of the forgotten waits whose spawns are kept.
            They run again.
    """

    forgotten: list[JournalEntry]
    kept: list[JournalEntry]
    canceled_children: int | Unset = UNSET
    redriven_children: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        forgotten = []
        for forgotten_item_data in self.forgotten:
            forgotten_item = forgotten_item_data.to_dict()
            forgotten.append(forgotten_item)

        kept = []
        for kept_item_data in self.kept:
            kept_item = kept_item_data.to_dict()
            kept.append(kept_item)

        canceled_children = self.canceled_children

        redriven_children = self.redriven_children

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "forgotten": forgotten,
                "kept": kept,
            }
        )
        if canceled_children is not UNSET:
            field_dict["canceledChildren"] = canceled_children
        if redriven_children is not UNSET:
            field_dict["redrivenChildren"] = redriven_children

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.journal_entry import JournalEntry

        d = dict(src_dict)
        forgotten = []
        _forgotten = d.pop("forgotten")
        for forgotten_item_data in _forgotten:
            forgotten_item = JournalEntry.from_dict(forgotten_item_data)

            forgotten.append(forgotten_item)

        kept = []
        _kept = d.pop("kept")
        for kept_item_data in _kept:
            kept_item = JournalEntry.from_dict(kept_item_data)

            kept.append(kept_item)

        canceled_children = d.pop("canceledChildren", UNSET)

        redriven_children = d.pop("redrivenChildren", UNSET)

        redrive_job_response = cls(
            forgotten=forgotten,
            kept=kept,
            canceled_children=canceled_children,
            redriven_children=redriven_children,
        )

        redrive_job_response.additional_properties = d
        return redrive_job_response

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
