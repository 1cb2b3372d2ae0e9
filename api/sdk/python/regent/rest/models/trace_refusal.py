from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="TraceRefusal")


@_attrs_define
class TraceRefusal:
    """
    Attributes:
        code (str): Machine-readable code: QNxxx, an SQLSTATE, or a keyword.
        error (str): Human-readable error message.
        retryable (bool): Whether the same call may succeed later.
        success (bool):
        invalid (str | Unset): The invalid option or argument, if known.
        detail (str | Unset): Key-value and timer routes: the message, because error repeats the code.
        reason (str | Unset): Key-value, timer and transaction routes: a more specific code. On other routes,
            outcome_unknown if a write may have committed despite a 503.
    """

    code: str
    error: str
    retryable: bool
    success: bool
    invalid: str | Unset = UNSET
    detail: str | Unset = UNSET
    reason: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        code = self.code

        error = self.error

        retryable = self.retryable

        success = self.success

        invalid = self.invalid

        detail = self.detail

        reason = self.reason

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "code": code,
                "error": error,
                "retryable": retryable,
                "success": success,
            }
        )
        if invalid is not UNSET:
            field_dict["invalid"] = invalid
        if detail is not UNSET:
            field_dict["detail"] = detail
        if reason is not UNSET:
            field_dict["reason"] = reason

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        code = d.pop("code")

        error = d.pop("error")

        retryable = d.pop("retryable")

        success = d.pop("success")

        invalid = d.pop("invalid", UNSET)

        detail = d.pop("detail", UNSET)

        reason = d.pop("reason", UNSET)

        trace_refusal = cls(
            code=code,
            error=error,
            retryable=retryable,
            success=success,
            invalid=invalid,
            detail=detail,
            reason=reason,
        )

        trace_refusal.additional_properties = d
        return trace_refusal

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
