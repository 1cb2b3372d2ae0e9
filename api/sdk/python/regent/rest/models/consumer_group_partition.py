from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.delivery_error_type_0 import DeliveryErrorType0


T = TypeVar("T", bound="ConsumerGroupPartition")


@_attrs_define
class ConsumerGroupPartition:
    """
    Attributes:
        last_consumed_at (datetime.datetime | None): Always null: it is not kept.
        lease_active (bool):
        offset_lag (int): Messages not finished.
        partition (str):
        time_lag_seconds (int):
        total_consumed (int):
        worker_id (None | str): The lease on it, live or not.
        stuck_deliveries (int | None | Unset): Number of deliveries of the message at stuckOffset.
        stuck_offset (int | None | Unset): Offset of the message that is stuck, or null.
        last_error (DeliveryErrorType0 | None | Unset):
        stuck_reason (None | str | Unset): timeout, no_progress or deliveries; null if the partition is not stuck. Later
            versions may add reasons.
        worker (None | str | Unset): Name of the consumer that holds the active lease; null without one, or if it gave
            no name.
    """

    last_consumed_at: datetime.datetime | None
    lease_active: bool
    offset_lag: int
    partition: str
    time_lag_seconds: int
    total_consumed: int
    worker_id: None | str
    stuck_deliveries: int | None | Unset = UNSET
    stuck_offset: int | None | Unset = UNSET
    last_error: DeliveryErrorType0 | None | Unset = UNSET
    stuck_reason: None | str | Unset = UNSET
    worker: None | str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        from ..models.delivery_error_type_0 import DeliveryErrorType0

        last_consumed_at: None | str
        if isinstance(self.last_consumed_at, datetime.datetime):
            last_consumed_at = self.last_consumed_at.isoformat()
        else:
            last_consumed_at = self.last_consumed_at

        lease_active = self.lease_active

        offset_lag = self.offset_lag

        partition = self.partition

        time_lag_seconds = self.time_lag_seconds

        total_consumed = self.total_consumed

        worker_id: None | str
        worker_id = self.worker_id

        stuck_deliveries: int | None | Unset
        if isinstance(self.stuck_deliveries, Unset):
            stuck_deliveries = UNSET
        else:
            stuck_deliveries = self.stuck_deliveries

        stuck_offset: int | None | Unset
        if isinstance(self.stuck_offset, Unset):
            stuck_offset = UNSET
        else:
            stuck_offset = self.stuck_offset

        last_error: dict[str, Any] | None | Unset
        if isinstance(self.last_error, Unset):
            last_error = UNSET
        elif isinstance(self.last_error, DeliveryErrorType0):
            last_error = self.last_error.to_dict()
        else:
            last_error = self.last_error

        stuck_reason: None | str | Unset
        if isinstance(self.stuck_reason, Unset):
            stuck_reason = UNSET
        else:
            stuck_reason = self.stuck_reason

        worker: None | str | Unset
        if isinstance(self.worker, Unset):
            worker = UNSET
        else:
            worker = self.worker

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "lastConsumedAt": last_consumed_at,
                "leaseActive": lease_active,
                "offsetLag": offset_lag,
                "partition": partition,
                "timeLagSeconds": time_lag_seconds,
                "totalConsumed": total_consumed,
                "workerId": worker_id,
            }
        )
        if stuck_deliveries is not UNSET:
            field_dict["stuckDeliveries"] = stuck_deliveries
        if stuck_offset is not UNSET:
            field_dict["stuckOffset"] = stuck_offset
        if last_error is not UNSET:
            field_dict["lastError"] = last_error
        if stuck_reason is not UNSET:
            field_dict["stuckReason"] = stuck_reason
        if worker is not UNSET:
            field_dict["worker"] = worker

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.delivery_error_type_0 import DeliveryErrorType0

        d = dict(src_dict)

        def _parse_last_consumed_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                last_consumed_at_type_0 = datetime.datetime.fromisoformat(data)

                return last_consumed_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        last_consumed_at = _parse_last_consumed_at(d.pop("lastConsumedAt"))

        lease_active = d.pop("leaseActive")

        offset_lag = d.pop("offsetLag")

        partition = d.pop("partition")

        time_lag_seconds = d.pop("timeLagSeconds")

        total_consumed = d.pop("totalConsumed")

        def _parse_worker_id(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        worker_id = _parse_worker_id(d.pop("workerId"))

        def _parse_stuck_deliveries(data: object) -> int | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(int | None | Unset, data)

        stuck_deliveries = _parse_stuck_deliveries(d.pop("stuckDeliveries", UNSET))

        def _parse_stuck_offset(data: object) -> int | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(int | None | Unset, data)

        stuck_offset = _parse_stuck_offset(d.pop("stuckOffset", UNSET))

        def _parse_last_error(data: object) -> DeliveryErrorType0 | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            try:
                if not isinstance(data, dict):
                    raise TypeError()
                componentsschemas_delivery_error_type_0 = DeliveryErrorType0.from_dict(
                    data
                )

                return componentsschemas_delivery_error_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(DeliveryErrorType0 | None | Unset, data)

        last_error = _parse_last_error(d.pop("lastError", UNSET))

        def _parse_stuck_reason(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        stuck_reason = _parse_stuck_reason(d.pop("stuckReason", UNSET))

        def _parse_worker(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        worker = _parse_worker(d.pop("worker", UNSET))

        consumer_group_partition = cls(
            last_consumed_at=last_consumed_at,
            lease_active=lease_active,
            offset_lag=offset_lag,
            partition=partition,
            time_lag_seconds=time_lag_seconds,
            total_consumed=total_consumed,
            worker_id=worker_id,
            stuck_deliveries=stuck_deliveries,
            stuck_offset=stuck_offset,
            last_error=last_error,
            stuck_reason=stuck_reason,
            worker=worker,
        )

        consumer_group_partition.additional_properties = d
        return consumer_group_partition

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
