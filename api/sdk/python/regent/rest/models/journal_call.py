from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.open_journal_request import OpenJournalRequest
    from ..models.record_result_request import RecordResultRequest


T = TypeVar("T", bound="JournalCall")


@_attrs_define
class JournalCall:
    """
    Attributes:
        open_ (OpenJournalRequest | Unset):
        record (RecordResultRequest | Unset):
    """

    open_: OpenJournalRequest | Unset = UNSET
    record: RecordResultRequest | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        open_: dict[str, Any] | Unset = UNSET
        if not isinstance(self.open_, Unset):
            open_ = self.open_.to_dict()

        record: dict[str, Any] | Unset = UNSET
        if not isinstance(self.record, Unset):
            record = self.record.to_dict()

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update({})
        if open_ is not UNSET:
            field_dict["open"] = open_
        if record is not UNSET:
            field_dict["record"] = record

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.open_journal_request import OpenJournalRequest
        from ..models.record_result_request import RecordResultRequest

        d = dict(src_dict)
        _open_ = d.pop("open", UNSET)
        open_: OpenJournalRequest | Unset
        if isinstance(_open_, Unset):
            open_ = UNSET
        else:
            open_ = OpenJournalRequest.from_dict(_open_)

        _record = d.pop("record", UNSET)
        record: RecordResultRequest | Unset
        if isinstance(_record, Unset):
            record = UNSET
        else:
            record = RecordResultRequest.from_dict(_record)

        journal_call = cls(
            open_=open_,
            record=record,
        )

        journal_call.additional_properties = d
        return journal_call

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
