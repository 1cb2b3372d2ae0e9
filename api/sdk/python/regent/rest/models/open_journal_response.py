from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.journal_entry import JournalEntry


T = TypeVar("T", bound="OpenJournalResponse")


@_attrs_define
class OpenJournalResponse:
    """
    Attributes:
        entries (list[JournalEntry]): The steps, waits, spawns and patches that have ended. It has no signals.
        journal_id (str): A UUID that is unique to the job, and changes only in a redrive with fromStep. The key of a
            step is the UUID version 5 of its name in this namespace.
        canceled (bool | Unset): Whether the job has been canceled.
        last_attempt (bool | Unset): The job has no retry left. It replaces the value from the popped message.
        postpone_ms (int | Unset): Children that a rewind has forgotten have not ended, so postpone the job before its
            first call. It is delivered earlier when they end.
        retrying (list[JournalEntry] | Unset): The calls that the job will repeat: steps that have had an error, and
            waits and spawns that have not ended.
        emitted (list[str] | Unset): The steps that have emitted values and have not ended. When one runs again, its
            first batch retracts them.
    """

    entries: list[JournalEntry]
    journal_id: str
    canceled: bool | Unset = UNSET
    last_attempt: bool | Unset = UNSET
    postpone_ms: int | Unset = UNSET
    retrying: list[JournalEntry] | Unset = UNSET
    emitted: list[str] | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        entries = []
        for entries_item_data in self.entries:
            entries_item = entries_item_data.to_dict()
            entries.append(entries_item)

        journal_id = self.journal_id

        canceled = self.canceled

        last_attempt = self.last_attempt

        postpone_ms = self.postpone_ms

        retrying: list[dict[str, Any]] | Unset = UNSET
        if not isinstance(self.retrying, Unset):
            retrying = []
            for retrying_item_data in self.retrying:
                retrying_item = retrying_item_data.to_dict()
                retrying.append(retrying_item)

        emitted: list[str] | Unset = UNSET
        if not isinstance(self.emitted, Unset):
            emitted = self.emitted

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "entries": entries,
                "journalId": journal_id,
            }
        )
        if canceled is not UNSET:
            field_dict["canceled"] = canceled
        if last_attempt is not UNSET:
            field_dict["lastAttempt"] = last_attempt
        if postpone_ms is not UNSET:
            field_dict["postponeMs"] = postpone_ms
        if retrying is not UNSET:
            field_dict["retrying"] = retrying
        if emitted is not UNSET:
            field_dict["emitted"] = emitted

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.journal_entry import JournalEntry

        d = dict(src_dict)
        entries = []
        _entries = d.pop("entries")
        for entries_item_data in _entries:
            entries_item = JournalEntry.from_dict(entries_item_data)

            entries.append(entries_item)

        journal_id = d.pop("journalId")

        canceled = d.pop("canceled", UNSET)

        last_attempt = d.pop("lastAttempt", UNSET)

        postpone_ms = d.pop("postponeMs", UNSET)

        _retrying = d.pop("retrying", UNSET)
        retrying: list[JournalEntry] | Unset = UNSET
        if _retrying is not UNSET:
            retrying = []
            for retrying_item_data in _retrying:
                retrying_item = JournalEntry.from_dict(retrying_item_data)

                retrying.append(retrying_item)

        emitted = cast(list[str], d.pop("emitted", UNSET))

        open_journal_response = cls(
            entries=entries,
            journal_id=journal_id,
            canceled=canceled,
            last_attempt=last_attempt,
            postpone_ms=postpone_ms,
            retrying=retrying,
            emitted=emitted,
        )

        open_journal_response.additional_properties = d
        return open_journal_response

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
