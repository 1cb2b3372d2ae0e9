from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.job_count_step_counts import JobCountStepCounts


T = TypeVar("T", bound="JobCountStep")


@_attrs_define
class JobCountStep:
    """
    Attributes:
        counts (JobCountStepCounts): The jobs in each state of StoredJob. A state without jobs can be absent.
        next_ (str | Unset): Pass it as after, and add up the counts, until it is absent.
    """

    counts: JobCountStepCounts
    next_: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        counts = self.counts.to_dict()

        next_ = self.next_

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "counts": counts,
            }
        )
        if next_ is not UNSET:
            field_dict["next"] = next_

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.job_count_step_counts import JobCountStepCounts

        d = dict(src_dict)
        counts = JobCountStepCounts.from_dict(d.pop("counts"))

        next_ = d.pop("next", UNSET)

        job_count_step = cls(
            counts=counts,
            next_=next_,
        )

        job_count_step.additional_properties = d
        return job_count_step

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
