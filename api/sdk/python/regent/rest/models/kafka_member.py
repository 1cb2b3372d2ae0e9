from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="KafkaMember")


@_attrs_define
class KafkaMember:
    """
    Attributes:
        client_id (str):
        host (str): The address from which it joined, as Kafka writes it.
        instance_id (None | str): The group.instance.id of a static member.
        last_seen_at (datetime.datetime):
        member_id (str):
        partitions (list[str] | Unset): The partitions of this queue that are assigned to it.
    """

    client_id: str
    host: str
    instance_id: None | str
    last_seen_at: datetime.datetime
    member_id: str
    partitions: list[str] | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        client_id = self.client_id

        host = self.host

        instance_id: None | str
        instance_id = self.instance_id

        last_seen_at = self.last_seen_at.isoformat()

        member_id = self.member_id

        partitions: list[str] | Unset = UNSET
        if not isinstance(self.partitions, Unset):
            partitions = self.partitions

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "clientId": client_id,
                "host": host,
                "instanceId": instance_id,
                "lastSeenAt": last_seen_at,
                "memberId": member_id,
            }
        )
        if partitions is not UNSET:
            field_dict["partitions"] = partitions

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        client_id = d.pop("clientId")

        host = d.pop("host")

        def _parse_instance_id(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        instance_id = _parse_instance_id(d.pop("instanceId"))

        last_seen_at = datetime.datetime.fromisoformat(d.pop("lastSeenAt"))

        member_id = d.pop("memberId")

        partitions = cast(list[str], d.pop("partitions", UNSET))

        kafka_member = cls(
            client_id=client_id,
            host=host,
            instance_id=instance_id,
            last_seen_at=last_seen_at,
            member_id=member_id,
            partitions=partitions,
        )

        kafka_member.additional_properties = d
        return kafka_member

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
