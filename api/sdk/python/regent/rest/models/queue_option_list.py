from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.queue_option_list_kind import QueueOptionListKind
from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.queue_option import QueueOption
    from ..models.queue_task import QueueTask


T = TypeVar("T", bound="QueueOptionList")


@_attrs_define
class QueueOptionList:
    """
    Attributes:
        options (list[QueueOption]):
        queue (str):
        as_task (QueueTask | Unset):
        kind (QueueOptionListKind | Unset): A definition or an enqueue makes a queue a task, and a push, numbering or
            compaction a log.
    """

    options: list[QueueOption]
    queue: str
    as_task: QueueTask | Unset = UNSET
    kind: QueueOptionListKind | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        options = []
        for options_item_data in self.options:
            options_item = options_item_data.to_dict()
            options.append(options_item)

        queue = self.queue

        as_task: dict[str, Any] | Unset = UNSET
        if not isinstance(self.as_task, Unset):
            as_task = self.as_task.to_dict()

        kind: str | Unset = UNSET
        if not isinstance(self.kind, Unset):
            kind = self.kind.value

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "options": options,
                "queue": queue,
            }
        )
        if as_task is not UNSET:
            field_dict["asTask"] = as_task
        if kind is not UNSET:
            field_dict["kind"] = kind

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.queue_option import QueueOption
        from ..models.queue_task import QueueTask

        d = dict(src_dict)
        options = []
        _options = d.pop("options")
        for options_item_data in _options:
            options_item = QueueOption.from_dict(options_item_data)

            options.append(options_item)

        queue = d.pop("queue")

        _as_task = d.pop("asTask", UNSET)
        as_task: QueueTask | Unset
        if isinstance(_as_task, Unset):
            as_task = UNSET
        else:
            as_task = QueueTask.from_dict(_as_task)

        _kind = d.pop("kind", UNSET)
        kind: QueueOptionListKind | Unset
        if isinstance(_kind, Unset):
            kind = UNSET
        else:
            kind = QueueOptionListKind(_kind)

        queue_option_list = cls(
            options=options,
            queue=queue,
            as_task=as_task,
            kind=kind,
        )

        queue_option_list.additional_properties = d
        return queue_option_list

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
