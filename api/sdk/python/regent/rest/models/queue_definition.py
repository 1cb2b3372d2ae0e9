from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.job_rules import JobRules
    from ..models.rate_limit_type_0 import RateLimitType0
    from ..models.task_schedule import TaskSchedule


T = TypeVar("T", bound="QueueDefinition")


@_attrs_define
class QueueDefinition:
    """
    Attributes:
        max_concurrency (int | None | Unset): Jobs that may run at once.
        ordered (bool | Unset): Whether the task needs the order of each partition.
        partition_concurrency (int | None | Unset): Jobs of one partition that may run at once.
        partition_rate (None | RateLimitType0 | Unset):
        rate_limit (None | RateLimitType0 | Unset):
        retry_backoff_ms (int | None | Unset): Delay before the first retry; 5000 in a new queue.
        retry_limit (int | None | Unset): Retries before a job becomes a dead letter; 12 in a new queue.
        conflation (bool | Unset): Whether the task has one run for each partition. Its workers then use the group tasks
            instead of queue mode.
        retry_backoff_max_ms (int | None | Unset): Longest delay between attempts; 3600000 in a new queue.
        schedules (list[TaskSchedule] | Unset): Up to 1000 periodic jobs. The queue has those of the definition in
            force. A producer's are ignored.
        jobs (JobRules | Unset):
    """

    max_concurrency: int | None | Unset = UNSET
    ordered: bool | Unset = UNSET
    partition_concurrency: int | None | Unset = UNSET
    partition_rate: None | RateLimitType0 | Unset = UNSET
    rate_limit: None | RateLimitType0 | Unset = UNSET
    retry_backoff_ms: int | None | Unset = UNSET
    retry_limit: int | None | Unset = UNSET
    conflation: bool | Unset = UNSET
    retry_backoff_max_ms: int | None | Unset = UNSET
    schedules: list[TaskSchedule] | Unset = UNSET
    jobs: JobRules | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        from ..models.rate_limit_type_0 import RateLimitType0

        max_concurrency: int | None | Unset
        if isinstance(self.max_concurrency, Unset):
            max_concurrency = UNSET
        else:
            max_concurrency = self.max_concurrency

        ordered = self.ordered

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

        rate_limit: dict[str, Any] | None | Unset
        if isinstance(self.rate_limit, Unset):
            rate_limit = UNSET
        elif isinstance(self.rate_limit, RateLimitType0):
            rate_limit = self.rate_limit.to_dict()
        else:
            rate_limit = self.rate_limit

        retry_backoff_ms: int | None | Unset
        if isinstance(self.retry_backoff_ms, Unset):
            retry_backoff_ms = UNSET
        else:
            retry_backoff_ms = self.retry_backoff_ms

        retry_limit: int | None | Unset
        if isinstance(self.retry_limit, Unset):
            retry_limit = UNSET
        else:
            retry_limit = self.retry_limit

        conflation = self.conflation

        retry_backoff_max_ms: int | None | Unset
        if isinstance(self.retry_backoff_max_ms, Unset):
            retry_backoff_max_ms = UNSET
        else:
            retry_backoff_max_ms = self.retry_backoff_max_ms

        schedules: list[dict[str, Any]] | Unset = UNSET
        if not isinstance(self.schedules, Unset):
            schedules = []
            for schedules_item_data in self.schedules:
                schedules_item = schedules_item_data.to_dict()
                schedules.append(schedules_item)

        jobs: dict[str, Any] | Unset = UNSET
        if not isinstance(self.jobs, Unset):
            jobs = self.jobs.to_dict()

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update({})
        if max_concurrency is not UNSET:
            field_dict["maxConcurrency"] = max_concurrency
        if ordered is not UNSET:
            field_dict["ordered"] = ordered
        if partition_concurrency is not UNSET:
            field_dict["partitionConcurrency"] = partition_concurrency
        if partition_rate is not UNSET:
            field_dict["partitionRate"] = partition_rate
        if rate_limit is not UNSET:
            field_dict["rateLimit"] = rate_limit
        if retry_backoff_ms is not UNSET:
            field_dict["retryBackoffMs"] = retry_backoff_ms
        if retry_limit is not UNSET:
            field_dict["retryLimit"] = retry_limit
        if conflation is not UNSET:
            field_dict["conflation"] = conflation
        if retry_backoff_max_ms is not UNSET:
            field_dict["retryBackoffMaxMs"] = retry_backoff_max_ms
        if schedules is not UNSET:
            field_dict["schedules"] = schedules
        if jobs is not UNSET:
            field_dict["jobs"] = jobs

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.job_rules import JobRules
        from ..models.rate_limit_type_0 import RateLimitType0
        from ..models.task_schedule import TaskSchedule

        d = dict(src_dict)

        def _parse_max_concurrency(data: object) -> int | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(int | None | Unset, data)

        max_concurrency = _parse_max_concurrency(d.pop("maxConcurrency", UNSET))

        ordered = d.pop("ordered", UNSET)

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

        def _parse_retry_backoff_ms(data: object) -> int | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(int | None | Unset, data)

        retry_backoff_ms = _parse_retry_backoff_ms(d.pop("retryBackoffMs", UNSET))

        def _parse_retry_limit(data: object) -> int | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(int | None | Unset, data)

        retry_limit = _parse_retry_limit(d.pop("retryLimit", UNSET))

        conflation = d.pop("conflation", UNSET)

        def _parse_retry_backoff_max_ms(data: object) -> int | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(int | None | Unset, data)

        retry_backoff_max_ms = _parse_retry_backoff_max_ms(
            d.pop("retryBackoffMaxMs", UNSET)
        )

        _schedules = d.pop("schedules", UNSET)
        schedules: list[TaskSchedule] | Unset = UNSET
        if _schedules is not UNSET:
            schedules = []
            for schedules_item_data in _schedules:
                schedules_item = TaskSchedule.from_dict(schedules_item_data)

                schedules.append(schedules_item)

        _jobs = d.pop("jobs", UNSET)
        jobs: JobRules | Unset
        if isinstance(_jobs, Unset):
            jobs = UNSET
        else:
            jobs = JobRules.from_dict(_jobs)

        queue_definition = cls(
            max_concurrency=max_concurrency,
            ordered=ordered,
            partition_concurrency=partition_concurrency,
            partition_rate=partition_rate,
            rate_limit=rate_limit,
            retry_backoff_ms=retry_backoff_ms,
            retry_limit=retry_limit,
            conflation=conflation,
            retry_backoff_max_ms=retry_backoff_max_ms,
            schedules=schedules,
            jobs=jobs,
        )

        queue_definition.additional_properties = d
        return queue_definition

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
