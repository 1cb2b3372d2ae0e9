from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.task_definition_state import TaskDefinitionState

if TYPE_CHECKING:
    from ..models.queue_definition import QueueDefinition


T = TypeVar("T", bound="TaskDefinition")


@_attrs_define
class TaskDefinition:
    """
    Attributes:
        definition (QueueDefinition):
        first_seen_at (datetime.datetime):
        last_seen_at (datetime.datetime):
        number (int): Counts the definitions in the order in which they were first seen.
        state (TaskDefinitionState): The newest active definition is in force. lapsed: it has ended, because it had no
            worker for five minutes while another had one.
    """

    definition: QueueDefinition
    first_seen_at: datetime.datetime
    last_seen_at: datetime.datetime
    number: int
    state: TaskDefinitionState
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        definition = self.definition.to_dict()

        first_seen_at = self.first_seen_at.isoformat()

        last_seen_at = self.last_seen_at.isoformat()

        number = self.number

        state = self.state.value

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "definition": definition,
                "firstSeenAt": first_seen_at,
                "lastSeenAt": last_seen_at,
                "number": number,
                "state": state,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.queue_definition import QueueDefinition

        d = dict(src_dict)
        definition = QueueDefinition.from_dict(d.pop("definition"))

        first_seen_at = datetime.datetime.fromisoformat(d.pop("firstSeenAt"))

        last_seen_at = datetime.datetime.fromisoformat(d.pop("lastSeenAt"))

        number = d.pop("number")

        state = TaskDefinitionState(d.pop("state"))

        task_definition = cls(
            definition=definition,
            first_seen_at=first_seen_at,
            last_seen_at=last_seen_at,
            number=number,
            state=state,
        )

        task_definition.additional_properties = d
        return task_definition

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
