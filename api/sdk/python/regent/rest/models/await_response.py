from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.journal_entry import JournalEntry


T = TypeVar("T", bound="AwaitResponse")


@_attrs_define
class AwaitResponse:
    """
    Attributes:
        entry (JournalEntry):
        canceled (bool | Unset): Whether the job has been canceled.
        postpone_ms (int | Unset): Only while the state is waiting; at most 365 days. The job is delivered earlier if
            its signal arrives or its children end.
        last_attempt (bool | Unset): The job has no retry left. It replaces the value from the popped message.
    """

    entry: JournalEntry
    canceled: bool | Unset = UNSET
    postpone_ms: int | Unset = UNSET
    last_attempt: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        entry = self.entry.to_dict()

        canceled = self.canceled

        postpone_ms = self.postpone_ms

        last_attempt = self.last_attempt

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "entry": entry,
            }
        )
        if canceled is not UNSET:
            field_dict["canceled"] = canceled
        if postpone_ms is not UNSET:
            field_dict["postponeMs"] = postpone_ms
        if last_attempt is not UNSET:
            field_dict["lastAttempt"] = last_attempt

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.journal_entry import JournalEntry

        d = dict(src_dict)
        entry = JournalEntry.from_dict(d.pop("entry"))

        canceled = d.pop("canceled", UNSET)

        postpone_ms = d.pop("postponeMs", UNSET)

        last_attempt = d.pop("lastAttempt", UNSET)

        await_response = cls(
            entry=entry,
            canceled=canceled,
            postpone_ms=postpone_ms,
            last_attempt=last_attempt,
        )

        await_response.additional_properties = d
        return await_response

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
