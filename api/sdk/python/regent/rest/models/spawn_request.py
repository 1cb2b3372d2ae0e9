from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.new_job import NewJob


T = TypeVar("T", bound="SpawnRequest")


@_attrs_define
class SpawnRequest:
    """
    Attributes:
        jobs (list[NewJob]): An id identifies a job only within the spawn, unless the job has an element in items. The
            request is safe to repeat without ids.
        lease_id (str): The value from the popped message.
        name (str):
        offset (int): The value from the popped message.
        partition_id (str): The value from the popped message.
        position (int): The number of items that this lease has sent in its earlier chunks.
        queue (str): The queue of the children's task, which the caller has already defined.
        consumer_group (None | str | Unset): Group that received the message.
        items (list[Any] | Unset): For jobs whose id or payload has a generated part: one value for each job, by which a
            later run recognizes it. null means its id, or else its payload.
        last (bool | Unset): Whether this chunk ends the spawn. It may be empty.
        call (int | Unset): One more than the highest call among the entries that this run has reached. By default, the
            entry follows all others.
    """

    jobs: list[NewJob]
    lease_id: str
    name: str
    offset: int
    partition_id: str
    position: int
    queue: str
    consumer_group: None | str | Unset = UNSET
    items: list[Any] | Unset = UNSET
    last: bool | Unset = UNSET
    call: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        jobs = []
        for jobs_item_data in self.jobs:
            jobs_item = jobs_item_data.to_dict()
            jobs.append(jobs_item)

        lease_id = self.lease_id

        name = self.name

        offset = self.offset

        partition_id = self.partition_id

        position = self.position

        queue = self.queue

        consumer_group: None | str | Unset
        if isinstance(self.consumer_group, Unset):
            consumer_group = UNSET
        else:
            consumer_group = self.consumer_group

        items: list[Any] | Unset = UNSET
        if not isinstance(self.items, Unset):
            items = self.items

        last = self.last

        call = self.call

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "jobs": jobs,
                "leaseId": lease_id,
                "name": name,
                "offset": offset,
                "partitionId": partition_id,
                "position": position,
                "queue": queue,
            }
        )
        if consumer_group is not UNSET:
            field_dict["consumerGroup"] = consumer_group
        if items is not UNSET:
            field_dict["items"] = items
        if last is not UNSET:
            field_dict["last"] = last
        if call is not UNSET:
            field_dict["call"] = call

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

        lease_id = d.pop("leaseId")

        name = d.pop("name")

        offset = d.pop("offset")

        partition_id = d.pop("partitionId")

        position = d.pop("position")

        queue = d.pop("queue")

        def _parse_consumer_group(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        consumer_group = _parse_consumer_group(d.pop("consumerGroup", UNSET))

        items = cast(list[Any], d.pop("items", UNSET))

        last = d.pop("last", UNSET)

        call = d.pop("call", UNSET)

        spawn_request = cls(
            jobs=jobs,
            lease_id=lease_id,
            name=name,
            offset=offset,
            partition_id=partition_id,
            position=position,
            queue=queue,
            consumer_group=consumer_group,
            items=items,
            last=last,
            call=call,
        )

        spawn_request.additional_properties = d
        return spawn_request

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
