from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar
from uuid import UUID

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.kept_dead_letter_result import KeptDeadLetterResult

T = TypeVar("T", bound="KeptDeadLetter")


@_attrs_define
class KeptDeadLetter:
    """
    Attributes:
        error (str):
        id (UUID):
        result (KeptDeadLetterResult):
    """

    error: str
    id: UUID
    result: KeptDeadLetterResult
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        error = self.error

        id = str(self.id)

        result = self.result.value

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "error": error,
                "id": id,
                "result": result,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        error = d.pop("error")

        id = UUID(d.pop("id"))

        result = KeptDeadLetterResult(d.pop("result"))

        kept_dead_letter = cls(
            error=error,
            id=id,
            result=result,
        )

        kept_dead_letter.additional_properties = d
        return kept_dead_letter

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
