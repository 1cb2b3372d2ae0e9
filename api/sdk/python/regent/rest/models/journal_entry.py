from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.child_counts import ChildCounts
    from ..models.mailbox_value import MailboxValue


T = TypeVar("T", bound="JournalEntry")


@_attrs_define
class JournalEntry:
    """
    Attributes:
        created_at (datetime.datetime): When a step or signal was recorded, or when a wait or spawn began.
        kind (str): One of step, sleep, signal, signal_wait, spawn, child_wait, patch, mailbox_value, mailbox_wait and
            mailbox_close. Later releases may add others.
        name (str):
        number (int): Counts from 0 the waits for the same signal or children, or for a value under the same name. It is
            0 for the other kinds.
        state (str): One of completed, retrying and failed (a step), waiting, timed_out (a wait) and started (a spawn
            that has not read all of its items). A mailbox_value is unread, received, or returned by mailbox_close.
        children (ChildCounts | Unset):
        encrypted (bool | Unset): The value is still encrypted, because this server lacks its key. The routes for
            workers return 503 instead.
        ended_at (datetime.datetime | Unset): When the end of a wait or spawn was recorded.
        error (str | Unset): The latest error of a step, or for a child_wait that of the first child that has failed.
        until (datetime.datetime | Unset): When a sleep ends, or a wait times out.
        value (Any | Unset): The result of a step, the value of a signal or the answer of a patch. A mailbox_value,
            whose name is its id, and the wait that has received it have that value; a mailbox_close has the number of
            values that it has returned. A completed child_wait has an object with the numbers completed and failed, and the
            task of the children.
        error_type (str | Unset): The name of the type of a step's error.
        errors (int | Unset): How often a step that is retrying or has failed has had an error.
        call (int | Unset): Orders the steps, waits and spawns as the job's function has called them. A signal has none,
            and a patch has that of the call before it, if any.
        outputs (list[Any] | Unset): Only for a worker, and only if a child_wait has few and small outputs: those of all
            its children, in order.
        returned (list[MailboxValue] | Unset): Only for a worker: the values that a mailbox_close returns, in order.
    """

    created_at: datetime.datetime
    kind: str
    name: str
    number: int
    state: str
    children: ChildCounts | Unset = UNSET
    encrypted: bool | Unset = UNSET
    ended_at: datetime.datetime | Unset = UNSET
    error: str | Unset = UNSET
    until: datetime.datetime | Unset = UNSET
    value: Any | Unset = UNSET
    error_type: str | Unset = UNSET
    errors: int | Unset = UNSET
    call: int | Unset = UNSET
    outputs: list[Any] | Unset = UNSET
    returned: list[MailboxValue] | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        created_at = self.created_at.isoformat()

        kind = self.kind

        name = self.name

        number = self.number

        state = self.state

        children: dict[str, Any] | Unset = UNSET
        if not isinstance(self.children, Unset):
            children = self.children.to_dict()

        encrypted = self.encrypted

        ended_at: str | Unset = UNSET
        if not isinstance(self.ended_at, Unset):
            ended_at = self.ended_at.isoformat()

        error = self.error

        until: str | Unset = UNSET
        if not isinstance(self.until, Unset):
            until = self.until.isoformat()

        value = self.value

        error_type = self.error_type

        errors = self.errors

        call = self.call

        outputs: list[Any] | Unset = UNSET
        if not isinstance(self.outputs, Unset):
            outputs = self.outputs

        returned: list[dict[str, Any]] | Unset = UNSET
        if not isinstance(self.returned, Unset):
            returned = []
            for returned_item_data in self.returned:
                returned_item = returned_item_data.to_dict()
                returned.append(returned_item)

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "createdAt": created_at,
                "kind": kind,
                "name": name,
                "number": number,
                "state": state,
            }
        )
        if children is not UNSET:
            field_dict["children"] = children
        if encrypted is not UNSET:
            field_dict["encrypted"] = encrypted
        if ended_at is not UNSET:
            field_dict["endedAt"] = ended_at
        if error is not UNSET:
            field_dict["error"] = error
        if until is not UNSET:
            field_dict["until"] = until
        if value is not UNSET:
            field_dict["value"] = value
        if error_type is not UNSET:
            field_dict["errorType"] = error_type
        if errors is not UNSET:
            field_dict["errors"] = errors
        if call is not UNSET:
            field_dict["call"] = call
        if outputs is not UNSET:
            field_dict["outputs"] = outputs
        if returned is not UNSET:
            field_dict["returned"] = returned

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.child_counts import ChildCounts
        from ..models.mailbox_value import MailboxValue

        d = dict(src_dict)
        created_at = datetime.datetime.fromisoformat(d.pop("createdAt"))

        kind = d.pop("kind")

        name = d.pop("name")

        number = d.pop("number")

        state = d.pop("state")

        _children = d.pop("children", UNSET)
        children: ChildCounts | Unset
        if isinstance(_children, Unset):
            children = UNSET
        else:
            children = ChildCounts.from_dict(_children)

        encrypted = d.pop("encrypted", UNSET)

        _ended_at = d.pop("endedAt", UNSET)
        ended_at: datetime.datetime | Unset
        if isinstance(_ended_at, Unset):
            ended_at = UNSET
        else:
            ended_at = datetime.datetime.fromisoformat(_ended_at)

        error = d.pop("error", UNSET)

        _until = d.pop("until", UNSET)
        until: datetime.datetime | Unset
        if isinstance(_until, Unset):
            until = UNSET
        else:
            until = datetime.datetime.fromisoformat(_until)

        value = d.pop("value", UNSET)

        error_type = d.pop("errorType", UNSET)

        errors = d.pop("errors", UNSET)

        call = d.pop("call", UNSET)

        outputs = cast(list[Any], d.pop("outputs", UNSET))

        _returned = d.pop("returned", UNSET)
        returned: list[MailboxValue] | Unset = UNSET
        if _returned is not UNSET:
            returned = []
            for returned_item_data in _returned:
                returned_item = MailboxValue.from_dict(returned_item_data)

                returned.append(returned_item)

        journal_entry = cls(
            created_at=created_at,
            kind=kind,
            name=name,
            number=number,
            state=state,
            children=children,
            encrypted=encrypted,
            ended_at=ended_at,
            error=error,
            until=until,
            value=value,
            error_type=error_type,
            errors=errors,
            call=call,
            outputs=outputs,
            returned=returned,
        )

        journal_entry.additional_properties = d
        return journal_entry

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
