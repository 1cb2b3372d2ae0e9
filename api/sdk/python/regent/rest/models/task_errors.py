from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

if TYPE_CHECKING:
    from ..models.task_error_cause import TaskErrorCause


T = TypeVar("T", bound="TaskErrors")


@_attrs_define
class TaskErrors:
    """
    Attributes:
        causes (list[TaskErrorCause]): The 50 most frequent.
        sampled (int): The jobs that were examined, at most 1000.
    """

    causes: list[TaskErrorCause]
    sampled: int
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        causes = []
        for causes_item_data in self.causes:
            causes_item = causes_item_data.to_dict()
            causes.append(causes_item)

        sampled = self.sampled

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "causes": causes,
                "sampled": sampled,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.task_error_cause import TaskErrorCause

        d = dict(src_dict)
        causes = []
        _causes = d.pop("causes")
        for causes_item_data in _causes:
            causes_item = TaskErrorCause.from_dict(causes_item_data)

            causes.append(causes_item)

        sampled = d.pop("sampled")

        task_errors = cls(
            causes=causes,
            sampled=sampled,
        )

        task_errors.additional_properties = d
        return task_errors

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
