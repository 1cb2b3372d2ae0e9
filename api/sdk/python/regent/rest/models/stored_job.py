from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="StoredJob")


@_attrs_define
class StoredJob:
    """
    Attributes:
        attempts (int):
        id (str):
        priority (str): high, normal or low.
        queue (str):
        reference (str): Identifies the job in later calls.
        state (str): scheduled, pending, running, retrying, postponed, dead_letter, canceled or completed.
        task (str): The dotted path of a Django task, or else the name of the queue.
        enqueued_at (datetime.datetime | Unset): When it was enqueued, or later when its delay ended or it was redriven.
            Absent for a dead letter that has outlived its message.
        finished_at (datetime.datetime | Unset):
        headers (Any | Unset):
        key (str | Unset): Its partition key, if it has one.
        last_error (str | Unset): At most its first 1000 characters.
        payload_error (str | Unset): Why the payload is not available.
        payload_text (str | Unset): The payload's JSON as a string, so that one which a client cannot parse does not
            fail the page.
        run_at (datetime.datetime | Unset): When its delay, back-off or postponement ends.
        started_at (datetime.datetime | Unset):
        worker (str | Unset):
        output_error (str | Unset): Why the result of its handler could not be stored or decrypted.
        output_text (str | Unset): The JSON of its output, as a string.
        parent (str | Unset): The reference of the job that has spawned it.
        progress_text (str | Unset): The JSON that its handler has last reported as its progress, as a string. Absent if
            the server cannot decrypt it.
    """

    attempts: int
    id: str
    priority: str
    queue: str
    reference: str
    state: str
    task: str
    enqueued_at: datetime.datetime | Unset = UNSET
    finished_at: datetime.datetime | Unset = UNSET
    headers: Any | Unset = UNSET
    key: str | Unset = UNSET
    last_error: str | Unset = UNSET
    payload_error: str | Unset = UNSET
    payload_text: str | Unset = UNSET
    run_at: datetime.datetime | Unset = UNSET
    started_at: datetime.datetime | Unset = UNSET
    worker: str | Unset = UNSET
    output_error: str | Unset = UNSET
    output_text: str | Unset = UNSET
    parent: str | Unset = UNSET
    progress_text: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        attempts = self.attempts

        id = self.id

        priority = self.priority

        queue = self.queue

        reference = self.reference

        state = self.state

        task = self.task

        enqueued_at: str | Unset = UNSET
        if not isinstance(self.enqueued_at, Unset):
            enqueued_at = self.enqueued_at.isoformat()

        finished_at: str | Unset = UNSET
        if not isinstance(self.finished_at, Unset):
            finished_at = self.finished_at.isoformat()

        headers = self.headers

        key = self.key

        last_error = self.last_error

        payload_error = self.payload_error

        payload_text = self.payload_text

        run_at: str | Unset = UNSET
        if not isinstance(self.run_at, Unset):
            run_at = self.run_at.isoformat()

        started_at: str | Unset = UNSET
        if not isinstance(self.started_at, Unset):
            started_at = self.started_at.isoformat()

        worker = self.worker

        output_error = self.output_error

        output_text = self.output_text

        parent = self.parent

        progress_text = self.progress_text

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "attempts": attempts,
                "id": id,
                "priority": priority,
                "queue": queue,
                "reference": reference,
                "state": state,
                "task": task,
            }
        )
        if enqueued_at is not UNSET:
            field_dict["enqueuedAt"] = enqueued_at
        if finished_at is not UNSET:
            field_dict["finishedAt"] = finished_at
        if headers is not UNSET:
            field_dict["headers"] = headers
        if key is not UNSET:
            field_dict["key"] = key
        if last_error is not UNSET:
            field_dict["lastError"] = last_error
        if payload_error is not UNSET:
            field_dict["payloadError"] = payload_error
        if payload_text is not UNSET:
            field_dict["payloadText"] = payload_text
        if run_at is not UNSET:
            field_dict["runAt"] = run_at
        if started_at is not UNSET:
            field_dict["startedAt"] = started_at
        if worker is not UNSET:
            field_dict["worker"] = worker
        if output_error is not UNSET:
            field_dict["outputError"] = output_error
        if output_text is not UNSET:
            field_dict["outputText"] = output_text
        if parent is not UNSET:
            field_dict["parent"] = parent
        if progress_text is not UNSET:
            field_dict["progressText"] = progress_text

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        attempts = d.pop("attempts")

        id = d.pop("id")

        priority = d.pop("priority")

        queue = d.pop("queue")

        reference = d.pop("reference")

        state = d.pop("state")

        task = d.pop("task")

        _enqueued_at = d.pop("enqueuedAt", UNSET)
        enqueued_at: datetime.datetime | Unset
        if isinstance(_enqueued_at, Unset):
            enqueued_at = UNSET
        else:
            enqueued_at = datetime.datetime.fromisoformat(_enqueued_at)

        _finished_at = d.pop("finishedAt", UNSET)
        finished_at: datetime.datetime | Unset
        if isinstance(_finished_at, Unset):
            finished_at = UNSET
        else:
            finished_at = datetime.datetime.fromisoformat(_finished_at)

        headers = d.pop("headers", UNSET)

        key = d.pop("key", UNSET)

        last_error = d.pop("lastError", UNSET)

        payload_error = d.pop("payloadError", UNSET)

        payload_text = d.pop("payloadText", UNSET)

        _run_at = d.pop("runAt", UNSET)
        run_at: datetime.datetime | Unset
        if isinstance(_run_at, Unset):
            run_at = UNSET
        else:
            run_at = datetime.datetime.fromisoformat(_run_at)

        _started_at = d.pop("startedAt", UNSET)
        started_at: datetime.datetime | Unset
        if isinstance(_started_at, Unset):
            started_at = UNSET
        else:
            started_at = datetime.datetime.fromisoformat(_started_at)

        worker = d.pop("worker", UNSET)

        output_error = d.pop("outputError", UNSET)

        output_text = d.pop("outputText", UNSET)

        parent = d.pop("parent", UNSET)

        progress_text = d.pop("progressText", UNSET)

        stored_job = cls(
            attempts=attempts,
            id=id,
            priority=priority,
            queue=queue,
            reference=reference,
            state=state,
            task=task,
            enqueued_at=enqueued_at,
            finished_at=finished_at,
            headers=headers,
            key=key,
            last_error=last_error,
            payload_error=payload_error,
            payload_text=payload_text,
            run_at=run_at,
            started_at=started_at,
            worker=worker,
            output_error=output_error,
            output_text=output_text,
            parent=parent,
            progress_text=progress_text,
        )

        stored_job.additional_properties = d
        return stored_job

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
