from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.new_job import NewJob


T = TypeVar("T", bound="EnqueueRequest")


@_attrs_define
class EnqueueRequest:
    """
    Attributes:
        jobs (list[NewJob]): At most 10000. Those of one partition keep their order.
        queue (str):
        apply_definition (bool | None | Unset): A caller that has the task's code sends false, and then only the given
            options apply.
    """

    jobs: list[NewJob]
    queue: str
    apply_definition: bool | None | Unset = UNSET

    def to_dict(self) -> dict[str, Any]:
        jobs = []
        for jobs_item_data in self.jobs:
            jobs_item = jobs_item_data.to_dict()
            jobs.append(jobs_item)

        queue = self.queue

        apply_definition: bool | None | Unset
        if isinstance(self.apply_definition, Unset):
            apply_definition = UNSET
        else:
            apply_definition = self.apply_definition

        field_dict: dict[str, Any] = {}

        field_dict.update(
            {
                "jobs": jobs,
                "queue": queue,
            }
        )
        if apply_definition is not UNSET:
            field_dict["applyDefinition"] = apply_definition

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.new_job import NewJob

        d = dict(src_dict)
        jobs = []
        _jobs = d.pop("jobs")
        for jobs_item_data in _jobs:
            jobs_item = NewJob.from_dict(jobs_item_data)

            jobs.append(jobs_item)

        queue = d.pop("queue")

        def _parse_apply_definition(data: object) -> bool | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(bool | None | Unset, data)

        apply_definition = _parse_apply_definition(d.pop("applyDefinition", UNSET))

        enqueue_request = cls(
            jobs=jobs,
            queue=queue,
            apply_definition=apply_definition,
        )

        return enqueue_request
