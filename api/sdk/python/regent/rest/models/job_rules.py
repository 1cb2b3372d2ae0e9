from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="JobRules")


@_attrs_define
class JobRules:
    """
    Attributes:
        expires_ms (int | None | Unset): Cancels a job unless it starts within this time after it is due.
        needs_partition (bool | Unset): The code computes a partition, so other callers must give it.
        needs_unique_key (bool | Unset): The code computes a uniqueKey, so other callers must give it.
        priority (None | str | Unset): high, normal or low. A job with a partition does not get it.
        unique (bool | Unset): A job is a duplicate while one with an equal payload is unfinished.
        on_cancel (bool | Unset): The task has the hook on_cancel, so a job that has been delivered stays canceling
            until that has run.
        parameters (Any | Unset): Describes the function of a Python task, so that each call has one stored form.
        mailbox (bool | Unset): Each job has a mailbox, which its worker closes before it completes the job.
    """

    expires_ms: int | None | Unset = UNSET
    needs_partition: bool | Unset = UNSET
    needs_unique_key: bool | Unset = UNSET
    priority: None | str | Unset = UNSET
    unique: bool | Unset = UNSET
    on_cancel: bool | Unset = UNSET
    parameters: Any | Unset = UNSET
    mailbox: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        expires_ms: int | None | Unset
        if isinstance(self.expires_ms, Unset):
            expires_ms = UNSET
        else:
            expires_ms = self.expires_ms

        needs_partition = self.needs_partition

        needs_unique_key = self.needs_unique_key

        priority: None | str | Unset
        if isinstance(self.priority, Unset):
            priority = UNSET
        else:
            priority = self.priority

        unique = self.unique

        on_cancel = self.on_cancel

        parameters = self.parameters

        mailbox = self.mailbox

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update({})
        if expires_ms is not UNSET:
            field_dict["expiresMs"] = expires_ms
        if needs_partition is not UNSET:
            field_dict["needsPartition"] = needs_partition
        if needs_unique_key is not UNSET:
            field_dict["needsUniqueKey"] = needs_unique_key
        if priority is not UNSET:
            field_dict["priority"] = priority
        if unique is not UNSET:
            field_dict["unique"] = unique
        if on_cancel is not UNSET:
            field_dict["onCancel"] = on_cancel
        if parameters is not UNSET:
            field_dict["parameters"] = parameters
        if mailbox is not UNSET:
            field_dict["mailbox"] = mailbox

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)

        def _parse_expires_ms(data: object) -> int | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(int | None | Unset, data)

        expires_ms = _parse_expires_ms(d.pop("expiresMs", UNSET))

        needs_partition = d.pop("needsPartition", UNSET)

        needs_unique_key = d.pop("needsUniqueKey", UNSET)

        def _parse_priority(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        priority = _parse_priority(d.pop("priority", UNSET))

        unique = d.pop("unique", UNSET)

        on_cancel = d.pop("onCancel", UNSET)

        parameters = d.pop("parameters", UNSET)

        mailbox = d.pop("mailbox", UNSET)

        job_rules = cls(
            expires_ms=expires_ms,
            needs_partition=needs_partition,
            needs_unique_key=needs_unique_key,
            priority=priority,
            unique=unique,
            on_cancel=on_cancel,
            parameters=parameters,
            mailbox=mailbox,
        )

        job_rules.additional_properties = d
        return job_rules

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
