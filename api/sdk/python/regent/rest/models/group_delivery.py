from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast
from uuid import UUID

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.group_delivery_status import GroupDeliveryStatus
from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.delivery_error_type_0 import DeliveryErrorType0


T = TypeVar("T", bound="GroupDelivery")


@_attrs_define
class GroupDelivery:
    """
    Attributes:
        consumer_group (str):
        dead_letter_id (None | UUID):
        deliveries (int): How often the message has been delivered, if it is the group's next message or, on an
            unordered queue, is not finished; otherwise 0.
        error_message (None | str): The dead letter's error.
        lease_expires_at (datetime.datetime | None): Set while the status is processing.
        next_offset (int): Offset of the group's next message in the partition.
        status (GroupDeliveryStatus): completed means that the group is past the message, by an ack, a seek, a
            cancellation or its subscription.
        for_other_group (bool | Unset): The message was redriven to another group alone, so this group never receives
            it.
        last_error (DeliveryErrorType0 | None | Unset):
        skipped (bool | Unset): The status is completed because of a seek or a cancellation.
        retry_at (datetime.datetime | None | Unset): End of the message's retry back-off; null without one.
        unordered (bool | Unset): Whether the message is delivered without waiting for earlier ones to finish.
        state (str | Unset): The same as status, or canceled.
    """

    consumer_group: str
    dead_letter_id: None | UUID
    deliveries: int
    error_message: None | str
    lease_expires_at: datetime.datetime | None
    next_offset: int
    status: GroupDeliveryStatus
    for_other_group: bool | Unset = UNSET
    last_error: DeliveryErrorType0 | None | Unset = UNSET
    skipped: bool | Unset = UNSET
    retry_at: datetime.datetime | None | Unset = UNSET
    unordered: bool | Unset = UNSET
    state: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        from ..models.delivery_error_type_0 import DeliveryErrorType0

        consumer_group = self.consumer_group

        dead_letter_id: None | str
        if isinstance(self.dead_letter_id, UUID):
            dead_letter_id = str(self.dead_letter_id)
        else:
            dead_letter_id = self.dead_letter_id

        deliveries = self.deliveries

        error_message: None | str
        error_message = self.error_message

        lease_expires_at: None | str
        if isinstance(self.lease_expires_at, datetime.datetime):
            lease_expires_at = self.lease_expires_at.isoformat()
        else:
            lease_expires_at = self.lease_expires_at

        next_offset = self.next_offset

        status = self.status.value

        for_other_group = self.for_other_group

        last_error: dict[str, Any] | None | Unset
        if isinstance(self.last_error, Unset):
            last_error = UNSET
        elif isinstance(self.last_error, DeliveryErrorType0):
            last_error = self.last_error.to_dict()
        else:
            last_error = self.last_error

        skipped = self.skipped

        retry_at: None | str | Unset
        if isinstance(self.retry_at, Unset):
            retry_at = UNSET
        elif isinstance(self.retry_at, datetime.datetime):
            retry_at = self.retry_at.isoformat()
        else:
            retry_at = self.retry_at

        unordered = self.unordered

        state = self.state

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "consumerGroup": consumer_group,
                "deadLetterId": dead_letter_id,
                "deliveries": deliveries,
                "errorMessage": error_message,
                "leaseExpiresAt": lease_expires_at,
                "nextOffset": next_offset,
                "status": status,
            }
        )
        if for_other_group is not UNSET:
            field_dict["forOtherGroup"] = for_other_group
        if last_error is not UNSET:
            field_dict["lastError"] = last_error
        if skipped is not UNSET:
            field_dict["skipped"] = skipped
        if retry_at is not UNSET:
            field_dict["retryAt"] = retry_at
        if unordered is not UNSET:
            field_dict["unordered"] = unordered
        if state is not UNSET:
            field_dict["state"] = state

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.delivery_error_type_0 import DeliveryErrorType0

        d = dict(src_dict)
        consumer_group = d.pop("consumerGroup")

        def _parse_dead_letter_id(data: object) -> None | UUID:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                dead_letter_id_type_0 = UUID(data)

                return dead_letter_id_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(None | UUID, data)

        dead_letter_id = _parse_dead_letter_id(d.pop("deadLetterId"))

        deliveries = d.pop("deliveries")

        def _parse_error_message(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        error_message = _parse_error_message(d.pop("errorMessage"))

        def _parse_lease_expires_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                lease_expires_at_type_0 = datetime.datetime.fromisoformat(data)

                return lease_expires_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        lease_expires_at = _parse_lease_expires_at(d.pop("leaseExpiresAt"))

        next_offset = d.pop("nextOffset")

        status = GroupDeliveryStatus(d.pop("status"))

        for_other_group = d.pop("forOtherGroup", UNSET)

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

        skipped = d.pop("skipped", UNSET)

        def _parse_retry_at(data: object) -> datetime.datetime | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                retry_at_type_0 = datetime.datetime.fromisoformat(data)

                return retry_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None | Unset, data)

        retry_at = _parse_retry_at(d.pop("retryAt", UNSET))

        unordered = d.pop("unordered", UNSET)

        state = d.pop("state", UNSET)

        group_delivery = cls(
            consumer_group=consumer_group,
            dead_letter_id=dead_letter_id,
            deliveries=deliveries,
            error_message=error_message,
            lease_expires_at=lease_expires_at,
            next_offset=next_offset,
            status=status,
            for_other_group=for_other_group,
            last_error=last_error,
            skipped=skipped,
            retry_at=retry_at,
            unordered=unordered,
            state=state,
        )

        group_delivery.additional_properties = d
        return group_delivery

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
