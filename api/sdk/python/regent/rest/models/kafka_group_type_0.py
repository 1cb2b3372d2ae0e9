from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.kafka_member import KafkaMember


T = TypeVar("T", bound="KafkaGroupType0")


@_attrs_define
class KafkaGroupType0:
    """
    Attributes:
        generation (int): Rises with each rebalance.
        members (list[KafkaMember]):
        protocol (None | str): The assignment strategy; null before the first generation.
        state (str): Stable; during a rebalance, PreparingRebalance or CompletingRebalance in the classic protocol, and
            Assigning or Reconciling in the other.
        group_protocol (str | Unset): The group.protocol of the members: classic or consumer.
    """

    generation: int
    members: list[KafkaMember]
    protocol: None | str
    state: str
    group_protocol: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        generation = self.generation

        members = []
        for members_item_data in self.members:
            members_item = members_item_data.to_dict()
            members.append(members_item)

        protocol: None | str
        protocol = self.protocol

        state = self.state

        group_protocol = self.group_protocol

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "generation": generation,
                "members": members,
                "protocol": protocol,
                "state": state,
            }
        )
        if group_protocol is not UNSET:
            field_dict["groupProtocol"] = group_protocol

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.kafka_member import KafkaMember

        d = dict(src_dict)
        generation = d.pop("generation")

        members = []
        _members = d.pop("members")
        for members_item_data in _members:
            members_item = KafkaMember.from_dict(members_item_data)

            members.append(members_item)

        def _parse_protocol(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        protocol = _parse_protocol(d.pop("protocol"))

        state = d.pop("state")

        group_protocol = d.pop("groupProtocol", UNSET)

        kafka_group_type_0 = cls(
            generation=generation,
            members=members,
            protocol=protocol,
            state=state,
            group_protocol=group_protocol,
        )

        kafka_group_type_0.additional_properties = d
        return kafka_group_type_0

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
