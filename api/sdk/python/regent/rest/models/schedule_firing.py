from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar
from uuid import UUID

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="ScheduleFiring")


@_attrs_define
class ScheduleFiring:
    """
    Attributes:
        message_id (UUID):
        scheduled_at (datetime.datetime): The time in its header regent-scheduled-at.
        transaction_id (str):
    """

    message_id: UUID
    scheduled_at: datetime.datetime
    transaction_id: str
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        message_id = str(self.message_id)

        scheduled_at = self.scheduled_at.isoformat()

        transaction_id = self.transaction_id

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "messageId": message_id,
                "scheduledAt": scheduled_at,
                "transactionId": transaction_id,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        message_id = UUID(d.pop("messageId"))

        scheduled_at = datetime.datetime.fromisoformat(d.pop("scheduledAt"))

        transaction_id = d.pop("transactionId")

        schedule_firing = cls(
            message_id=message_id,
            scheduled_at=scheduled_at,
            transaction_id=transaction_id,
        )

        schedule_firing.additional_properties = d
        return schedule_firing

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
