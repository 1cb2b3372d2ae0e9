from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.journal_entry import JournalEntry


T = TypeVar("T", bound="RecordResultResponse")


@_attrs_define
class RecordResultResponse:
    """
    Attributes:
        canceled (bool | Unset): Whether the job has been canceled.
        earlier (JournalEntry | Unset):
        failure (JournalEntry | Unset):
        last_attempt (bool | Unset): The job has no retry left. It replaces the value from the popped message.
        retry (bool | Unset): The error is not final. End the attempt with it, and acknowledge the job as failed.
        retry_after_ms (int | Unset): The step has its own limit, so acknowledge the job with the status retry and this
            delay instead.
    """

    canceled: bool | Unset = UNSET
    earlier: JournalEntry | Unset = UNSET
    failure: JournalEntry | Unset = UNSET
    last_attempt: bool | Unset = UNSET
    retry: bool | Unset = UNSET
    retry_after_ms: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        canceled = self.canceled

        earlier: dict[str, Any] | Unset = UNSET
        if not isinstance(self.earlier, Unset):
            earlier = self.earlier.to_dict()

        failure: dict[str, Any] | Unset = UNSET
        if not isinstance(self.failure, Unset):
            failure = self.failure.to_dict()

        last_attempt = self.last_attempt

        retry = self.retry

        retry_after_ms = self.retry_after_ms

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update({})
        if canceled is not UNSET:
            field_dict["canceled"] = canceled
        if earlier is not UNSET:
            field_dict["earlier"] = earlier
        if failure is not UNSET:
            field_dict["failure"] = failure
        if last_attempt is not UNSET:
            field_dict["lastAttempt"] = last_attempt
        if retry is not UNSET:
            field_dict["retry"] = retry
        if retry_after_ms is not UNSET:
            field_dict["retryAfterMs"] = retry_after_ms

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.journal_entry import JournalEntry

        d = dict(src_dict)
        canceled = d.pop("canceled", UNSET)

        _earlier = d.pop("earlier", UNSET)
        earlier: JournalEntry | Unset
        if isinstance(_earlier, Unset):
            earlier = UNSET
        else:
            earlier = JournalEntry.from_dict(_earlier)

        _failure = d.pop("failure", UNSET)
        failure: JournalEntry | Unset
        if isinstance(_failure, Unset):
            failure = UNSET
        else:
            failure = JournalEntry.from_dict(_failure)

        last_attempt = d.pop("lastAttempt", UNSET)

        retry = d.pop("retry", UNSET)

        retry_after_ms = d.pop("retryAfterMs", UNSET)

        record_result_response = cls(
            canceled=canceled,
            earlier=earlier,
            failure=failure,
            last_attempt=last_attempt,
            retry=retry,
            retry_after_ms=retry_after_ms,
        )

        record_result_response.additional_properties = d
        return record_result_response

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
