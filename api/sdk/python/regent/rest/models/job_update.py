from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.emitted_page import EmittedPage
    from ..models.job import Job


T = TypeVar("T", bound="JobUpdate")


@_attrs_define
class JobUpdate:
    """
    Attributes:
        version (str): Changes with the state, attempts and progress of the job. Pass it in the next request.
        emitted (EmittedPage | Unset):
        job (Job | Unset):
    """

    version: str
    emitted: EmittedPage | Unset = UNSET
    job: Job | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        version = self.version

        emitted: dict[str, Any] | Unset = UNSET
        if not isinstance(self.emitted, Unset):
            emitted = self.emitted.to_dict()

        job: dict[str, Any] | Unset = UNSET
        if not isinstance(self.job, Unset):
            job = self.job.to_dict()

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "version": version,
            }
        )
        if emitted is not UNSET:
            field_dict["emitted"] = emitted
        if job is not UNSET:
            field_dict["job"] = job

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.emitted_page import EmittedPage
        from ..models.job import Job

        d = dict(src_dict)
        version = d.pop("version")

        _emitted = d.pop("emitted", UNSET)
        emitted: EmittedPage | Unset
        if isinstance(_emitted, Unset):
            emitted = UNSET
        else:
            emitted = EmittedPage.from_dict(_emitted)

        _job = d.pop("job", UNSET)
        job: Job | Unset
        if isinstance(_job, Unset):
            job = UNSET
        else:
            job = Job.from_dict(_job)

        job_update = cls(
            version=version,
            emitted=emitted,
            job=job,
        )

        job_update.additional_properties = d
        return job_update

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
