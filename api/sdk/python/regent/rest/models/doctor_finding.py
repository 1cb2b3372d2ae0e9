from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.doctor_finding_severity import DoctorFindingSeverity

T = TypeVar("T", bound="DoctorFinding")


@_attrs_define
class DoctorFinding:
    """
    Attributes:
        check (str):
        finding (str):
        object_ (str): What is affected.
        severity (DoctorFindingSeverity):
        statement (None | str): SQL that fixes it, one statement per line.
    """

    check: str
    finding: str
    object_: str
    severity: DoctorFindingSeverity
    statement: None | str
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        check = self.check

        finding = self.finding

        object_ = self.object_

        severity = self.severity.value

        statement: None | str
        statement = self.statement

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "check": check,
                "finding": finding,
                "object": object_,
                "severity": severity,
                "statement": statement,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        check = d.pop("check")

        finding = d.pop("finding")

        object_ = d.pop("object")

        severity = DoctorFindingSeverity(d.pop("severity"))

        def _parse_statement(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        statement = _parse_statement(d.pop("statement"))

        doctor_finding = cls(
            check=check,
            finding=finding,
            object_=object_,
            severity=severity,
            statement=statement,
        )

        doctor_finding.additional_properties = d
        return doctor_finding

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
