from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.rate_limit_type_0 import RateLimitType0


T = TypeVar("T", bound="GroupControlsRequest")


@_attrs_define
class GroupControlsRequest:
    """
    Attributes:
        max_concurrency (int | None | Unset): Leases that the group may hold at once.
        paused (bool | None | Unset): Pops find nothing while the group is paused. Pushes and acks continue. Resuming
            also lifts the group's holds.
        rate_limit (None | RateLimitType0 | Unset):
        partition_concurrency (int | None | Unset): Leases that one partition of an unordered queue may have at once.
        partition_rate (None | RateLimitType0 | Unset):
    """

    max_concurrency: int | None | Unset = UNSET
    paused: bool | None | Unset = UNSET
    rate_limit: None | RateLimitType0 | Unset = UNSET
    partition_concurrency: int | None | Unset = UNSET
    partition_rate: None | RateLimitType0 | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        from ..models.rate_limit_type_0 import RateLimitType0

        max_concurrency: int | None | Unset
        if isinstance(self.max_concurrency, Unset):
            max_concurrency = UNSET
        else:
            max_concurrency = self.max_concurrency

        paused: bool | None | Unset
        if isinstance(self.paused, Unset):
            paused = UNSET
        else:
            paused = self.paused

        rate_limit: dict[str, Any] | None | Unset
        if isinstance(self.rate_limit, Unset):
            rate_limit = UNSET
        elif isinstance(self.rate_limit, RateLimitType0):
            rate_limit = self.rate_limit.to_dict()
        else:
            rate_limit = self.rate_limit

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
        field_dict.update({})
        if max_concurrency is not UNSET:
            field_dict["maxConcurrency"] = max_concurrency
        if paused is not UNSET:
            field_dict["paused"] = paused
        if rate_limit is not UNSET:
            field_dict["rateLimit"] = rate_limit
        if partition_concurrency is not UNSET:
            field_dict["partitionConcurrency"] = partition_concurrency
        if partition_rate is not UNSET:
            field_dict["partitionRate"] = partition_rate

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.rate_limit_type_0 import RateLimitType0

        d = dict(src_dict)

        def _parse_max_concurrency(data: object) -> int | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(int | None | Unset, data)

        max_concurrency = _parse_max_concurrency(d.pop("maxConcurrency", UNSET))

        def _parse_paused(data: object) -> bool | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(bool | None | Unset, data)

        paused = _parse_paused(d.pop("paused", UNSET))

        def _parse_rate_limit(data: object) -> None | RateLimitType0 | Unset:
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

        rate_limit = _parse_rate_limit(d.pop("rateLimit", UNSET))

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

        group_controls_request = cls(
            max_concurrency=max_concurrency,
            paused=paused,
            rate_limit=rate_limit,
            partition_concurrency=partition_concurrency,
            partition_rate=partition_rate,
        )

        group_controls_request.additional_properties = d
        return group_controls_request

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
