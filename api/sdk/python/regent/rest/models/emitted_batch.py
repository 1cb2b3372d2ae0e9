from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="EmittedBatch")


@_attrs_define
class EmittedBatch:
    """
    Attributes:
        batch (int): Counts the batches of the run. Send the next one only when this one is stored.
        lease_id (str): The value from the popped message.
        offset (int): The value from the popped message.
        partition_id (str): The value from the popped message.
        values (list[Any]): JSON values of at most 1 MiB each.
        consumer_group (None | str | Unset): Group that received the message.
        run (int | Unset): Raise it when the step or job runs again under the same lease.
        step (str | Unset): The name of the running step. A job without steps has none.
    """

    batch: int
    lease_id: str
    offset: int
    partition_id: str
    values: list[Any]
    consumer_group: None | str | Unset = UNSET
    run: int | Unset = UNSET
    step: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        batch = self.batch

        lease_id = self.lease_id

        offset = self.offset

        partition_id = self.partition_id

        values = self.values

        consumer_group: None | str | Unset
        if isinstance(self.consumer_group, Unset):
            consumer_group = UNSET
        else:
            consumer_group = self.consumer_group

        run = self.run

        step = self.step

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "batch": batch,
                "leaseId": lease_id,
                "offset": offset,
                "partitionId": partition_id,
                "values": values,
            }
        )
        if consumer_group is not UNSET:
            field_dict["consumerGroup"] = consumer_group
        if run is not UNSET:
            field_dict["run"] = run
        if step is not UNSET:
            field_dict["step"] = step

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        batch = d.pop("batch")

        lease_id = d.pop("leaseId")

        offset = d.pop("offset")

        partition_id = d.pop("partitionId")

        values = cast(list[Any], d.pop("values"))

        def _parse_consumer_group(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        consumer_group = _parse_consumer_group(d.pop("consumerGroup", UNSET))

        run = d.pop("run", UNSET)

        step = d.pop("step", UNSET)

        emitted_batch = cls(
            batch=batch,
            lease_id=lease_id,
            offset=offset,
            partition_id=partition_id,
            values=values,
            consumer_group=consumer_group,
            run=run,
            step=step,
        )

        emitted_batch.additional_properties = d
        return emitted_batch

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
