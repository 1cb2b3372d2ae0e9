from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.open_journal_response import OpenJournalResponse
    from ..models.record_result_response import RecordResultResponse


T = TypeVar("T", bound="JournalAnswer")


@_attrs_define
class JournalAnswer:
    """
    Attributes:
        alone (bool | Unset): The call would fail, or would delay the others. Repeat it as the only call of a request.
        open_ (OpenJournalResponse | Unset):
        record (RecordResultResponse | Unset):
    """

    alone: bool | Unset = UNSET
    open_: OpenJournalResponse | Unset = UNSET
    record: RecordResultResponse | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        alone = self.alone

        open_: dict[str, Any] | Unset = UNSET
        if not isinstance(self.open_, Unset):
            open_ = self.open_.to_dict()

        record: dict[str, Any] | Unset = UNSET
        if not isinstance(self.record, Unset):
            record = self.record.to_dict()

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update({})
        if alone is not UNSET:
            field_dict["alone"] = alone
        if open_ is not UNSET:
            field_dict["open"] = open_
        if record is not UNSET:
            field_dict["record"] = record

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.open_journal_response import OpenJournalResponse
        from ..models.record_result_response import RecordResultResponse

        d = dict(src_dict)
        alone = d.pop("alone", UNSET)

        _open_ = d.pop("open", UNSET)
        open_: OpenJournalResponse | Unset
        if isinstance(_open_, Unset):
            open_ = UNSET
        else:
            open_ = OpenJournalResponse.from_dict(_open_)

        _record = d.pop("record", UNSET)
        record: RecordResultResponse | Unset
        if isinstance(_record, Unset):
            record = UNSET
        else:
            record = RecordResultResponse.from_dict(_record)

        journal_answer = cls(
            alone=alone,
            open_=open_,
            record=record,
        )

        journal_answer.additional_properties = d
        return journal_answer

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
