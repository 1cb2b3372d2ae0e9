from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.job_awaiting import JobAwaiting


T = TypeVar("T", bound="JobDetails")


@_attrs_define
class JobDetails:
    """
    Attributes:
        task (str): The dotted path of a Django task whose payload is not encrypted, or else the name of the queue.
        created_at (datetime.datetime | Unset): When its message or timer was stored.
        failed_at (datetime.datetime | Unset): The time of the last error of an unfinished job.
        max_attempts (int | Unset): The attempts that it will have had if all remaining ones fail.
        postponed (bool | Unset): Whether it is retrying because its handler has asked for a later time, and not because
            it has failed.
        stack (str | Unset): The stack trace of the last failure of an unfinished job or a dead letter.
        awaiting (JobAwaiting | Unset):
        has_journal (bool | Unset): Whether its journal has any entry, including a signal.
        parent (str | Unset): The reference of the job that has spawned it.
        recent_emitted_after (str | Unset): The cursor after which its latest 500 emitted items begin. Absent if it has
            never emitted a value.
        accepts_values (bool | Unset): Whether it has a mailbox that is open.
    """

    task: str
    created_at: datetime.datetime | Unset = UNSET
    failed_at: datetime.datetime | Unset = UNSET
    max_attempts: int | Unset = UNSET
    postponed: bool | Unset = UNSET
    stack: str | Unset = UNSET
    awaiting: JobAwaiting | Unset = UNSET
    has_journal: bool | Unset = UNSET
    parent: str | Unset = UNSET
    recent_emitted_after: str | Unset = UNSET
    accepts_values: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        task = self.task

        created_at: str | Unset = UNSET
        if not isinstance(self.created_at, Unset):
            created_at = self.created_at.isoformat()

        failed_at: str | Unset = UNSET
        if not isinstance(self.failed_at, Unset):
            failed_at = self.failed_at.isoformat()

        max_attempts = self.max_attempts

        postponed = self.postponed

        stack = self.stack

        awaiting: dict[str, Any] | Unset = UNSET
        if not isinstance(self.awaiting, Unset):
            awaiting = self.awaiting.to_dict()

        has_journal = self.has_journal

        parent = self.parent

        recent_emitted_after = self.recent_emitted_after

        accepts_values = self.accepts_values

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "task": task,
            }
        )
        if created_at is not UNSET:
            field_dict["createdAt"] = created_at
        if failed_at is not UNSET:
            field_dict["failedAt"] = failed_at
        if max_attempts is not UNSET:
            field_dict["maxAttempts"] = max_attempts
        if postponed is not UNSET:
            field_dict["postponed"] = postponed
        if stack is not UNSET:
            field_dict["stack"] = stack
        if awaiting is not UNSET:
            field_dict["awaiting"] = awaiting
        if has_journal is not UNSET:
            field_dict["hasJournal"] = has_journal
        if parent is not UNSET:
            field_dict["parent"] = parent
        if recent_emitted_after is not UNSET:
            field_dict["recentEmittedAfter"] = recent_emitted_after
        if accepts_values is not UNSET:
            field_dict["acceptsValues"] = accepts_values

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.job_awaiting import JobAwaiting

        d = dict(src_dict)
        task = d.pop("task")

        _created_at = d.pop("createdAt", UNSET)
        created_at: datetime.datetime | Unset
        if isinstance(_created_at, Unset):
            created_at = UNSET
        else:
            created_at = datetime.datetime.fromisoformat(_created_at)

        _failed_at = d.pop("failedAt", UNSET)
        failed_at: datetime.datetime | Unset
        if isinstance(_failed_at, Unset):
            failed_at = UNSET
        else:
            failed_at = datetime.datetime.fromisoformat(_failed_at)

        max_attempts = d.pop("maxAttempts", UNSET)

        postponed = d.pop("postponed", UNSET)

        stack = d.pop("stack", UNSET)

        _awaiting = d.pop("awaiting", UNSET)
        awaiting: JobAwaiting | Unset
        if isinstance(_awaiting, Unset):
            awaiting = UNSET
        else:
            awaiting = JobAwaiting.from_dict(_awaiting)

        has_journal = d.pop("hasJournal", UNSET)

        parent = d.pop("parent", UNSET)

        recent_emitted_after = d.pop("recentEmittedAfter", UNSET)

        accepts_values = d.pop("acceptsValues", UNSET)

        job_details = cls(
            task=task,
            created_at=created_at,
            failed_at=failed_at,
            max_attempts=max_attempts,
            postponed=postponed,
            stack=stack,
            awaiting=awaiting,
            has_journal=has_journal,
            parent=parent,
            recent_emitted_after=recent_emitted_after,
            accepts_values=accepts_values,
        )

        job_details.additional_properties = d
        return job_details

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
