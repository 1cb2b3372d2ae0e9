from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast
from uuid import UUID

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.timer_result_status import TimerResultStatus
from ..types import UNSET, Unset

T = TypeVar("T", bound="TimerResult")


@_attrs_define
class TimerResult:
    """
    Attributes:
        ok (bool): False if the status is absent.
        queue (str):
        status (TimerResultStatus): A timer that has already fired is absent. One for a task is a duplicate if it
            repeats the id or unique key of another job, whose ids the result then has.
        timer_key (str):
        txn (None | str): The timer's transaction id; for an absent timer, the one in the request.
        deliver_at (datetime.datetime | Unset): The message is not pushed before this time.
        message_id (UUID | Unset): The id that the message will have.
        reference (str | Unset): Identifies the scheduled job for status, cancel and retry, also after the timer has
            fired.
    """

    ok: bool
    queue: str
    status: TimerResultStatus
    timer_key: str
    txn: None | str
    deliver_at: datetime.datetime | Unset = UNSET
    message_id: UUID | Unset = UNSET
    reference: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        ok = self.ok

        queue = self.queue

        status = self.status.value

        timer_key = self.timer_key

        txn: None | str
        txn = self.txn

        deliver_at: str | Unset = UNSET
        if not isinstance(self.deliver_at, Unset):
            deliver_at = self.deliver_at.isoformat()

        message_id: str | Unset = UNSET
        if not isinstance(self.message_id, Unset):
            message_id = str(self.message_id)

        reference = self.reference

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "ok": ok,
                "queue": queue,
                "status": status,
                "timerKey": timer_key,
                "txn": txn,
            }
        )
        if deliver_at is not UNSET:
            field_dict["deliverAt"] = deliver_at
        if message_id is not UNSET:
            field_dict["messageId"] = message_id
        if reference is not UNSET:
            field_dict["reference"] = reference

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        ok = d.pop("ok")

        queue = d.pop("queue")

        status = TimerResultStatus(d.pop("status"))

        timer_key = d.pop("timerKey")

        def _parse_txn(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        txn = _parse_txn(d.pop("txn"))

        _deliver_at = d.pop("deliverAt", UNSET)
        deliver_at: datetime.datetime | Unset
        if isinstance(_deliver_at, Unset):
            deliver_at = UNSET
        else:
            deliver_at = datetime.datetime.fromisoformat(_deliver_at)

        _message_id = d.pop("messageId", UNSET)
        message_id: UUID | Unset
        if isinstance(_message_id, Unset):
            message_id = UNSET
        else:
            message_id = UUID(_message_id)

        reference = d.pop("reference", UNSET)

        timer_result = cls(
            ok=ok,
            queue=queue,
            status=status,
            timer_key=timer_key,
            txn=txn,
            deliver_at=deliver_at,
            message_id=message_id,
            reference=reference,
        )

        timer_result.additional_properties = d
        return timer_result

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
