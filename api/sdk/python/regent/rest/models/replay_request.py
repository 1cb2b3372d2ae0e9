from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="ReplayRequest")


@_attrs_define
class ReplayRequest:
    """
    Attributes:
        partition (None | str | Unset): Another partition, created when it is missing. Trimmed; blank is rejected.
        queue (None | str | Unset): Another queue, created when it is missing. Trimmed; blank is rejected.
        only_group (bool | Unset): Deliver a redriven message only to the group that failed. That is the default, except
            in another queue.
        all_groups (bool | Unset): Deliver a redriven message to every group, including those that have already handled
            it.
    """

    partition: None | str | Unset = UNSET
    queue: None | str | Unset = UNSET
    only_group: bool | Unset = UNSET
    all_groups: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        partition: None | str | Unset
        if isinstance(self.partition, Unset):
            partition = UNSET
        else:
            partition = self.partition

        queue: None | str | Unset
        if isinstance(self.queue, Unset):
            queue = UNSET
        else:
            queue = self.queue

        only_group = self.only_group

        all_groups = self.all_groups

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update({})
        if partition is not UNSET:
            field_dict["partition"] = partition
        if queue is not UNSET:
            field_dict["queue"] = queue
        if only_group is not UNSET:
            field_dict["onlyGroup"] = only_group
        if all_groups is not UNSET:
            field_dict["allGroups"] = all_groups

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)

        def _parse_partition(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        partition = _parse_partition(d.pop("partition", UNSET))

        def _parse_queue(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        queue = _parse_queue(d.pop("queue", UNSET))

        only_group = d.pop("onlyGroup", UNSET)

        all_groups = d.pop("allGroups", UNSET)

        replay_request = cls(
            partition=partition,
            queue=queue,
            only_group=only_group,
            all_groups=all_groups,
        )

        replay_request.additional_properties = d
        return replay_request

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
