from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="ExtendLeasesRequest")


@_attrs_define
class ExtendLeasesRequest:
    """
    Attributes:
        lease_ids (list[str]): The values from the popped messages.
        seconds (int): New duration from now. A lease is never shortened.
        alone (bool | Unset): For a lease taken with isolateCrashes: nothing else runs in the process, so an expiry may
            dead-letter its message.
        timed_out (bool | Unset): Whether the handlers are still running after their timeout, which makes their
            partitions stuck. Omit it if they have no timeout.
        unstarted (list[int] | Unset): For each lease, the number of messages at its end that wait behind a slow handler
            and will not be started under a rate limit. They return their tokens now, and the lease returns no more later.
        consumer_group (str | Unset): Group of the leases; queue mode is __QUEUE_MODE__. Without it, all groups are
            searched.
        alive (bool | Unset): For a message that is to run alone: the consumer sends this once more if it loses the
            lease, to show that it has not crashed. After an expiry, the server waits for that before it dead-letters the
            message.
        stopping (bool | Unset): The consumer is stopping. If it is killed before its handlers end, the expiry of these
            leases does not count toward maxDeliveries.
        shared (bool | Unset): Takes back alone, before other handlers start in the process.
    """

    lease_ids: list[str]
    seconds: int
    alone: bool | Unset = UNSET
    timed_out: bool | Unset = UNSET
    unstarted: list[int] | Unset = UNSET
    consumer_group: str | Unset = UNSET
    alive: bool | Unset = UNSET
    stopping: bool | Unset = UNSET
    shared: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        lease_ids = self.lease_ids

        seconds = self.seconds

        alone = self.alone

        timed_out = self.timed_out

        unstarted: list[int] | Unset = UNSET
        if not isinstance(self.unstarted, Unset):
            unstarted = self.unstarted

        consumer_group = self.consumer_group

        alive = self.alive

        stopping = self.stopping

        shared = self.shared

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "leaseIds": lease_ids,
                "seconds": seconds,
            }
        )
        if alone is not UNSET:
            field_dict["alone"] = alone
        if timed_out is not UNSET:
            field_dict["timedOut"] = timed_out
        if unstarted is not UNSET:
            field_dict["unstarted"] = unstarted
        if consumer_group is not UNSET:
            field_dict["consumerGroup"] = consumer_group
        if alive is not UNSET:
            field_dict["alive"] = alive
        if stopping is not UNSET:
            field_dict["stopping"] = stopping
        if shared is not UNSET:
            field_dict["shared"] = shared

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        lease_ids = cast(list[str], d.pop("leaseIds"))

        seconds = d.pop("seconds")

        alone = d.pop("alone", UNSET)

        timed_out = d.pop("timedOut", UNSET)

        unstarted = cast(list[int], d.pop("unstarted", UNSET))

        consumer_group = d.pop("consumerGroup", UNSET)

        alive = d.pop("alive", UNSET)

        stopping = d.pop("stopping", UNSET)

        shared = d.pop("shared", UNSET)

        extend_leases_request = cls(
            lease_ids=lease_ids,
            seconds=seconds,
            alone=alone,
            timed_out=timed_out,
            unstarted=unstarted,
            consumer_group=consumer_group,
            alive=alive,
            stopping=stopping,
            shared=shared,
        )

        extend_leases_request.additional_properties = d
        return extend_leases_request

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
