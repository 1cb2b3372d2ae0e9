from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="EnqueuedJob")


@_attrs_define
class EnqueuedJob:
    """
    Attributes:
        duplicate (bool): Whether its id or unique key was taken. reference and transactionId are then those of the
            first job.
        reference (str): Identifies the job in later calls.
        transaction_id (str):
        canceling (bool | Unset): It repeats the id of a job that is canceled or has expired, so its work will not be
            done.
    """

    duplicate: bool
    reference: str
    transaction_id: str
    canceling: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        duplicate = self.duplicate

        reference = self.reference

        transaction_id = self.transaction_id

        canceling = self.canceling

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "duplicate": duplicate,
                "reference": reference,
                "transactionId": transaction_id,
            }
        )
        if canceling is not UNSET:
            field_dict["canceling"] = canceling

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        duplicate = d.pop("duplicate")

        reference = d.pop("reference")

        transaction_id = d.pop("transactionId")

        canceling = d.pop("canceling", UNSET)

        enqueued_job = cls(
            duplicate=duplicate,
            reference=reference,
            transaction_id=transaction_id,
            canceling=canceling,
        )

        enqueued_job.additional_properties = d
        return enqueued_job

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
