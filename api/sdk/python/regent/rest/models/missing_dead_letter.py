from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.missing_dead_letter_result import MissingDeadLetterResult
from ..types import UNSET, Unset

T = TypeVar("T", bound="MissingDeadLetter")


@_attrs_define
class MissingDeadLetter:
    """
    Attributes:
        code (str): Machine-readable code: QNxxx, an SQLSTATE, or a keyword.
        dlq_id (str):
        error (str): Human-readable error message.
        message (str):
        result (MissingDeadLetterResult):
        retryable (bool): Whether the same call may succeed later.
        success (bool):
        invalid (str | Unset): The invalid option or argument, if known.
        detail (str | Unset): Key-value and timer routes: the message, because error repeats the code.
        reason (str | Unset): Key-value, timer and transaction routes: a more specific code. On other routes,
            outcome_unknown if a write may have committed despite a 503.
    """

    code: str
    dlq_id: str
    error: str
    message: str
    result: MissingDeadLetterResult
    retryable: bool
    success: bool
    invalid: str | Unset = UNSET
    detail: str | Unset = UNSET
    reason: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        code = self.code

        dlq_id = self.dlq_id

        error = self.error

        message = self.message

        result = self.result.value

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
                "dlqId": dlq_id,
                "error": error,
                "message": message,
                "result": result,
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

        dlq_id = d.pop("dlqId")

        error = d.pop("error")

        message = d.pop("message")

        result = MissingDeadLetterResult(d.pop("result"))

        retryable = d.pop("retryable")

        success = d.pop("success")

        invalid = d.pop("invalid", UNSET)

        detail = d.pop("detail", UNSET)

        reason = d.pop("reason", UNSET)

        missing_dead_letter = cls(
            code=code,
            dlq_id=dlq_id,
            error=error,
            message=message,
            result=result,
            retryable=retryable,
            success=success,
            invalid=invalid,
            detail=detail,
            reason=reason,
        )

        missing_dead_letter.additional_properties = d
        return missing_dead_letter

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
