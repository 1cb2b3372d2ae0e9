from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="RecordResultRequest")


@_attrs_define
class RecordResultRequest:
    """
    Attributes:
        lease_id (str): The value from the popped message.
        name (str):
        offset (int): The value from the popped message.
        partition_id (str): The value from the popped message.
        consumer_group (None | str | Unset): Group that received the message.
        error (None | str | Unset): The error of the step, in place of a value. It is counted once for each lease.
        value (Any | Unset): Any JSON value of at most 1 MiB; by default null.
        error_type (None | str | Unset): The name of the error's type.
        may_retry (bool | Unset): The error is final only if the step has no retry left. Without this, it is final.
        retry_limit (int | None | Unset): Replaces the limit of the job's task for this step.
        call (int | Unset): One more than the highest call among the entries that this run has reached. By default, the
            entry follows all others.
    """

    lease_id: str
    name: str
    offset: int
    partition_id: str
    consumer_group: None | str | Unset = UNSET
    error: None | str | Unset = UNSET
    value: Any | Unset = UNSET
    error_type: None | str | Unset = UNSET
    may_retry: bool | Unset = UNSET
    retry_limit: int | None | Unset = UNSET
    call: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        lease_id = self.lease_id

        name = self.name

        offset = self.offset

        partition_id = self.partition_id

        consumer_group: None | str | Unset
        if isinstance(self.consumer_group, Unset):
            consumer_group = UNSET
        else:
            consumer_group = self.consumer_group

        error: None | str | Unset
        if isinstance(self.error, Unset):
            error = UNSET
        else:
            error = self.error

        value = self.value

        error_type: None | str | Unset
        if isinstance(self.error_type, Unset):
            error_type = UNSET
        else:
            error_type = self.error_type

        may_retry = self.may_retry

        retry_limit: int | None | Unset
        if isinstance(self.retry_limit, Unset):
            retry_limit = UNSET
        else:
            retry_limit = self.retry_limit

        call = self.call

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "leaseId": lease_id,
                "name": name,
                "offset": offset,
                "partitionId": partition_id,
            }
        )
        if consumer_group is not UNSET:
            field_dict["consumerGroup"] = consumer_group
        if error is not UNSET:
            field_dict["error"] = error
        if value is not UNSET:
            field_dict["value"] = value
        if error_type is not UNSET:
            field_dict["errorType"] = error_type
        if may_retry is not UNSET:
            field_dict["mayRetry"] = may_retry
        if retry_limit is not UNSET:
            field_dict["retryLimit"] = retry_limit
        if call is not UNSET:
            field_dict["call"] = call

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        lease_id = d.pop("leaseId")

        name = d.pop("name")

        offset = d.pop("offset")

        partition_id = d.pop("partitionId")

        def _parse_consumer_group(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        consumer_group = _parse_consumer_group(d.pop("consumerGroup", UNSET))

        def _parse_error(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        error = _parse_error(d.pop("error", UNSET))

        value = d.pop("value", UNSET)

        def _parse_error_type(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        error_type = _parse_error_type(d.pop("errorType", UNSET))

        may_retry = d.pop("mayRetry", UNSET)

        def _parse_retry_limit(data: object) -> int | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(int | None | Unset, data)

        retry_limit = _parse_retry_limit(d.pop("retryLimit", UNSET))

        call = d.pop("call", UNSET)

        record_result_request = cls(
            lease_id=lease_id,
            name=name,
            offset=offset,
            partition_id=partition_id,
            consumer_group=consumer_group,
            error=error,
            value=value,
            error_type=error_type,
            may_retry=may_retry,
            retry_limit=retry_limit,
            call=call,
        )

        record_result_request.additional_properties = d
        return record_result_request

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
