from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.holds_type_0 import HoldsType0
    from ..models.rate_limit_type_0 import RateLimitType0


T = TypeVar("T", bound="GroupControlsType0")


@_attrs_define
class GroupControlsType0:
    """
    Attributes:
        consumer_group (str):
        max_concurrency (int | None): Leases that the group may hold at once; null for no limit.
        paused (bool): Whether the group itself is paused.
        paused_at (datetime.datetime | None): When the earlier of the two pauses began.
        queue (str):
        queue_paused (bool): Whether the whole queue is paused.
        rate_limit (None | RateLimitType0):
        subscribed (bool): Whether the group has popped from the queue. Controls can be set before that.
        holds (HoldsType0 | None | Unset):
        partition_concurrency (int | None | Unset): Leases that one partition of an unordered queue may have at once;
            null for no limit.
        partition_rate (None | RateLimitType0 | Unset):
    """

    consumer_group: str
    max_concurrency: int | None
    paused: bool
    paused_at: datetime.datetime | None
    queue: str
    queue_paused: bool
    rate_limit: None | RateLimitType0
    subscribed: bool
    holds: HoldsType0 | None | Unset = UNSET
    partition_concurrency: int | None | Unset = UNSET
    partition_rate: None | RateLimitType0 | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        from ..models.holds_type_0 import HoldsType0
        from ..models.rate_limit_type_0 import RateLimitType0

        consumer_group = self.consumer_group

        max_concurrency: int | None
        max_concurrency = self.max_concurrency

        paused = self.paused

        paused_at: None | str
        if isinstance(self.paused_at, datetime.datetime):
            paused_at = self.paused_at.isoformat()
        else:
            paused_at = self.paused_at

        queue = self.queue

        queue_paused = self.queue_paused

        rate_limit: dict[str, Any] | None
        if isinstance(self.rate_limit, RateLimitType0):
            rate_limit = self.rate_limit.to_dict()
        else:
            rate_limit = self.rate_limit

        subscribed = self.subscribed

        holds: dict[str, Any] | None | Unset
        if isinstance(self.holds, Unset):
            holds = UNSET
        elif isinstance(self.holds, HoldsType0):
            holds = self.holds.to_dict()
        else:
            holds = self.holds

        partition_concurrency: int | None | Unset
        if isinstance(self.partition_concurrency, Unset):
            partition_concurrency = UNSET
        else:
            partition_concurrency = self.partition_concurrency

        partition_rate: dict[str, Any] | None | Unset
        if isinstance(self.partition_rate, Unset):
            partition_rate = UNSET
        elif isinstance(self.partition_rate, RateLimitType0):
            partition_rate = self.partition_rate.to_dict()
        else:
            partition_rate = self.partition_rate

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "consumerGroup": consumer_group,
                "maxConcurrency": max_concurrency,
                "paused": paused,
                "pausedAt": paused_at,
                "queue": queue,
                "queuePaused": queue_paused,
                "rateLimit": rate_limit,
                "subscribed": subscribed,
            }
        )
        if holds is not UNSET:
            field_dict["holds"] = holds
        if partition_concurrency is not UNSET:
            field_dict["partitionConcurrency"] = partition_concurrency
        if partition_rate is not UNSET:
            field_dict["partitionRate"] = partition_rate

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.holds_type_0 import HoldsType0
        from ..models.rate_limit_type_0 import RateLimitType0

        d = dict(src_dict)
        consumer_group = d.pop("consumerGroup")

        def _parse_max_concurrency(data: object) -> int | None:
            if data is None:
                return data
            return cast(int | None, data)

        max_concurrency = _parse_max_concurrency(d.pop("maxConcurrency"))

        paused = d.pop("paused")

        def _parse_paused_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                paused_at_type_0 = datetime.datetime.fromisoformat(data)

                return paused_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        paused_at = _parse_paused_at(d.pop("pausedAt"))

        queue = d.pop("queue")

        queue_paused = d.pop("queuePaused")

        def _parse_rate_limit(data: object) -> None | RateLimitType0:
            if data is None:
                return data
            try:
                if not isinstance(data, dict):
                    raise TypeError()
                componentsschemas_rate_limit_type_0 = RateLimitType0.from_dict(data)

                return componentsschemas_rate_limit_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(None | RateLimitType0, data)

        rate_limit = _parse_rate_limit(d.pop("rateLimit"))

        subscribed = d.pop("subscribed")

        def _parse_holds(data: object) -> HoldsType0 | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            try:
                if not isinstance(data, dict):
                    raise TypeError()
                componentsschemas_holds_type_0 = HoldsType0.from_dict(data)

                return componentsschemas_holds_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(HoldsType0 | None | Unset, data)

        holds = _parse_holds(d.pop("holds", UNSET))

        def _parse_partition_concurrency(data: object) -> int | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(int | None | Unset, data)

        partition_concurrency = _parse_partition_concurrency(
            d.pop("partitionConcurrency", UNSET)
        )

        def _parse_partition_rate(data: object) -> None | RateLimitType0 | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            try:
                if not isinstance(data, dict):
                    raise TypeError()
                componentsschemas_rate_limit_type_0 = RateLimitType0.from_dict(data)

                return componentsschemas_rate_limit_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(None | RateLimitType0 | Unset, data)

        partition_rate = _parse_partition_rate(d.pop("partitionRate", UNSET))

        group_controls_type_0 = cls(
            consumer_group=consumer_group,
            max_concurrency=max_concurrency,
            paused=paused,
            paused_at=paused_at,
            queue=queue,
            queue_paused=queue_paused,
            rate_limit=rate_limit,
            subscribed=subscribed,
            holds=holds,
            partition_concurrency=partition_concurrency,
            partition_rate=partition_rate,
        )

        group_controls_type_0.additional_properties = d
        return group_controls_type_0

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
