from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, TypeVar

from attrs import define as _attrs_define

if TYPE_CHECKING:
    from ..models.new_job import NewJob


T = TypeVar("T", bound="EnqueueRequest")


@_attrs_define
class EnqueueRequest:
    """
    Attributes:
        jobs (list[NewJob]): At most 10000. Those of one partition keep their order.
        queue (str):
    """

    jobs: list[NewJob]
    queue: str

    def to_dict(self) -> dict[str, Any]:
        jobs = []
        for jobs_item_data in self.jobs:
            jobs_item = jobs_item_data.to_dict()
            jobs.append(jobs_item)

        queue = self.queue

        field_dict: dict[str, Any] = {}

        field_dict.update(
            {
                "jobs": jobs,
                "queue": queue,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls: type[T], src_dict: Mapping[str, Any]) -> T:
        from ..models.new_job import NewJob  # noqa: PLC0415

        d = dict(src_dict)
        jobs = []
        _jobs = d.pop("jobs")
        for jobs_item_data in _jobs:
            jobs_item = NewJob.from_dict(jobs_item_data)

            jobs.append(jobs_item)

        queue = d.pop("queue")

        enqueue_request = cls(
            jobs=jobs,
            queue=queue,
        )

        return enqueue_request
