from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.group_controls_type_0 import GroupControlsType0


T = TypeVar("T", bound="GroupStats")


@_attrs_define
class GroupStats:
    """
    Attributes:
        consumed_per_second (float): Between the last two refreshes, over HTTP and SQL.
        consumer_group (str): __QUEUE_MODE__ for consumers without a group.
        counted_at (datetime.datetime | None): Time of the counts. If null, the group has not been counted yet and they
            are 0.
        lag (int): The same as pending.
        lagging_partitions (int):
        last_active_at (datetime.datetime | None):
        leases (int): Active leases. A partition of an unordered queue can have several.
        oldest_pending_at (datetime.datetime | None): When the oldest pending message was stored.
        partitions (int): Partitions in which the group has a cursor.
        queue (str):
        stuck_partitions (int): Partitions that have a stuckReason.
        subscription_mode (None | str): all, new or timestamp; null for a group that never popped from the whole queue.
        group_state (None | str | Unset): paused, stuck, limited, lagging, behind or up_to_date; null until the group is
            counted. Later versions may add states.
        lag_seconds (int | Unset): Age of the oldest pending message at countedAt; 0 if there is none.
        pending (int | Unset): Messages that the group has not completed.
        controls (GroupControlsType0 | None | Unset):
    """

    consumed_per_second: float
    consumer_group: str
    counted_at: datetime.datetime | None
    lag: int
    lagging_partitions: int
    last_active_at: datetime.datetime | None
    leases: int
    oldest_pending_at: datetime.datetime | None
    partitions: int
    queue: str
    stuck_partitions: int
    subscription_mode: None | str
    group_state: None | str | Unset = UNSET
    lag_seconds: int | Unset = UNSET
    pending: int | Unset = UNSET
    controls: GroupControlsType0 | None | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        from ..models.group_controls_type_0 import GroupControlsType0

        consumed_per_second = self.consumed_per_second

        consumer_group = self.consumer_group

        counted_at: None | str
        if isinstance(self.counted_at, datetime.datetime):
            counted_at = self.counted_at.isoformat()
        else:
            counted_at = self.counted_at

        lag = self.lag

        lagging_partitions = self.lagging_partitions

        last_active_at: None | str
        if isinstance(self.last_active_at, datetime.datetime):
            last_active_at = self.last_active_at.isoformat()
        else:
            last_active_at = self.last_active_at

        leases = self.leases

        oldest_pending_at: None | str
        if isinstance(self.oldest_pending_at, datetime.datetime):
            oldest_pending_at = self.oldest_pending_at.isoformat()
        else:
            oldest_pending_at = self.oldest_pending_at

        partitions = self.partitions

        queue = self.queue

        stuck_partitions = self.stuck_partitions

        subscription_mode: None | str
        subscription_mode = self.subscription_mode

        group_state: None | str | Unset
        if isinstance(self.group_state, Unset):
            group_state = UNSET
        else:
            group_state = self.group_state

        lag_seconds = self.lag_seconds

        pending = self.pending

        controls: dict[str, Any] | None | Unset
        if isinstance(self.controls, Unset):
            controls = UNSET
        elif isinstance(self.controls, GroupControlsType0):
            controls = self.controls.to_dict()
        else:
            controls = self.controls

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "consumedPerSecond": consumed_per_second,
                "consumerGroup": consumer_group,
                "countedAt": counted_at,
                "lag": lag,
                "laggingPartitions": lagging_partitions,
                "lastActiveAt": last_active_at,
                "leases": leases,
                "oldestPendingAt": oldest_pending_at,
                "partitions": partitions,
                "queue": queue,
                "stuckPartitions": stuck_partitions,
                "subscriptionMode": subscription_mode,
            }
        )
        if group_state is not UNSET:
            field_dict["groupState"] = group_state
        if lag_seconds is not UNSET:
            field_dict["lagSeconds"] = lag_seconds
        if pending is not UNSET:
            field_dict["pending"] = pending
        if controls is not UNSET:
            field_dict["controls"] = controls

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.group_controls_type_0 import GroupControlsType0

        d = dict(src_dict)
        consumed_per_second = d.pop("consumedPerSecond")

        consumer_group = d.pop("consumerGroup")

        def _parse_counted_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                counted_at_type_0 = datetime.datetime.fromisoformat(data)

                return counted_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        counted_at = _parse_counted_at(d.pop("countedAt"))

        lag = d.pop("lag")

        lagging_partitions = d.pop("laggingPartitions")

        def _parse_last_active_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                last_active_at_type_0 = datetime.datetime.fromisoformat(data)

                return last_active_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        last_active_at = _parse_last_active_at(d.pop("lastActiveAt"))

        leases = d.pop("leases")

        def _parse_oldest_pending_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                oldest_pending_at_type_0 = datetime.datetime.fromisoformat(data)

                return oldest_pending_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        oldest_pending_at = _parse_oldest_pending_at(d.pop("oldestPendingAt"))

        partitions = d.pop("partitions")

        queue = d.pop("queue")

        stuck_partitions = d.pop("stuckPartitions")

        def _parse_subscription_mode(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        subscription_mode = _parse_subscription_mode(d.pop("subscriptionMode"))

        def _parse_group_state(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        group_state = _parse_group_state(d.pop("groupState", UNSET))

        lag_seconds = d.pop("lagSeconds", UNSET)

        pending = d.pop("pending", UNSET)

        def _parse_controls(data: object) -> GroupControlsType0 | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            try:
                if not isinstance(data, dict):
                    raise TypeError()
                componentsschemas_group_controls_type_0 = GroupControlsType0.from_dict(
                    data
                )

                return componentsschemas_group_controls_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(GroupControlsType0 | None | Unset, data)

        controls = _parse_controls(d.pop("controls", UNSET))

        group_stats = cls(
            consumed_per_second=consumed_per_second,
            consumer_group=consumer_group,
            counted_at=counted_at,
            lag=lag,
            lagging_partitions=lagging_partitions,
            last_active_at=last_active_at,
            leases=leases,
            oldest_pending_at=oldest_pending_at,
            partitions=partitions,
            queue=queue,
            stuck_partitions=stuck_partitions,
            subscription_mode=subscription_mode,
            group_state=group_state,
            lag_seconds=lag_seconds,
            pending=pending,
            controls=controls,
        )

        group_stats.additional_properties = d
        return group_stats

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
