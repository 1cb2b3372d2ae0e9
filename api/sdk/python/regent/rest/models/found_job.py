from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.found_job_state import FoundJobState
from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.job_awaiting import JobAwaiting
    from ..models.job_details import JobDetails
    from ..models.job_wait import JobWait


T = TypeVar("T", bound="FoundJob")


@_attrs_define
class FoundJob:
    """
    Attributes:
        attempts (int | None): Deliveries so far. Except on the queue of a task, a completed job has attempts and worker
            only if it has an output.
        consumer_group (None | str): The group whose state this is. __QUEUE_MODE__ means consumers without a group.
        created_at (datetime.datetime | None): When the message was stored; null if only its dead letter remains.
        dead_letter_id (None | str):
        duration_ms (int | None): How long it has been running, or how long its last attempt took if it is finished.
        is_encrypted (bool): Whether the payload is stored encrypted.
        last_error (None | str):
        limited (bool): Whether partitionConcurrency, partitionRate or a hold on its key keeps it from starting.
        offset (int | None): Null unless the message was found.
        partition (str):
        partition_id (None | str): Null unless the message was found.
        payload_preview (None | str): The first 200 characters of the payload's JSON text. Null if it is lost, or if it
            is encrypted and either the key is missing or it is stored in more than 16 KiB.
        payload_truncated (bool): Whether the payload is longer than its preview.
        queue (str): After a redrive, queue, partition and offset are those of the new message.
        reference (str): Identifies the job in later calls.
        run_at (datetime.datetime | None): The time of its timer or of its next retry.
        state (FoundJobState): canceling: it will not be retried, but a consumer has it, or its children or its hook
            on_cancel have not ended. unknown: it was not stored, or has been deleted.
        task (str): The dotted path of a Django task, or else the name of the queue.
        transaction_id (str):
        worker (None | str): Name of the worker that has it or had it last.
        expired (bool | Unset): Whether it is canceled because expiresAt has passed.
        expires_at (datetime.datetime | Unset): The time after which no attempt starts.
        finished_at (datetime.datetime | Unset): When it ended. A completed job has times only on the queue of a task.
        output (Any | Unset): The JSON value that its handler has stored. Absent if there is none or it has expired.
        output_error (str | Unset): Why the result of its handler could not be stored as the output.
        progress (Any | Unset): The JSON value that its handler has last reported as its progress.
        replaced_by (int | Unset): The offset of the message that a conflating group has received instead. The job
            shares its state, error and output.
        started_at (datetime.datetime | Unset): When it was last delivered.
        why (JobWait | Unset):
        output_pending (bool | Unset): Its handler has completed it in a transaction, and the worker has yet to store
            the result.
        details (JobDetails | Unset):
        postponed (bool | Unset): Whether it is retrying because it waits for a time, a signal or children, and not
            because it has failed.
        parent (str | Unset): The reference of the job that has spawned it.
        awaiting (JobAwaiting | Unset):
        recent_emitted_after (str | Unset): The cursor after which its latest 500 emitted items begin. Absent if it has
            never emitted a value.
    """

    attempts: int | None
    consumer_group: None | str
    created_at: datetime.datetime | None
    dead_letter_id: None | str
    duration_ms: int | None
    is_encrypted: bool
    last_error: None | str
    limited: bool
    offset: int | None
    partition: str
    partition_id: None | str
    payload_preview: None | str
    payload_truncated: bool
    queue: str
    reference: str
    run_at: datetime.datetime | None
    state: FoundJobState
    task: str
    transaction_id: str
    worker: None | str
    expired: bool | Unset = UNSET
    expires_at: datetime.datetime | Unset = UNSET
    finished_at: datetime.datetime | Unset = UNSET
    output: Any | Unset = UNSET
    output_error: str | Unset = UNSET
    progress: Any | Unset = UNSET
    replaced_by: int | Unset = UNSET
    started_at: datetime.datetime | Unset = UNSET
    why: JobWait | Unset = UNSET
    output_pending: bool | Unset = UNSET
    details: JobDetails | Unset = UNSET
    postponed: bool | Unset = UNSET
    parent: str | Unset = UNSET
    awaiting: JobAwaiting | Unset = UNSET
    recent_emitted_after: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        attempts: int | None
        attempts = self.attempts

        consumer_group: None | str
        consumer_group = self.consumer_group

        created_at: None | str
        if isinstance(self.created_at, datetime.datetime):
            created_at = self.created_at.isoformat()
        else:
            created_at = self.created_at

        dead_letter_id: None | str
        dead_letter_id = self.dead_letter_id

        duration_ms: int | None
        duration_ms = self.duration_ms

        is_encrypted = self.is_encrypted

        last_error: None | str
        last_error = self.last_error

        limited = self.limited

        offset: int | None
        offset = self.offset

        partition = self.partition

        partition_id: None | str
        partition_id = self.partition_id

        payload_preview: None | str
        payload_preview = self.payload_preview

        payload_truncated = self.payload_truncated

        queue = self.queue

        reference = self.reference

        run_at: None | str
        if isinstance(self.run_at, datetime.datetime):
            run_at = self.run_at.isoformat()
        else:
            run_at = self.run_at

        state = self.state.value

        task = self.task

        transaction_id = self.transaction_id

        worker: None | str
        worker = self.worker

        expired = self.expired

        expires_at: str | Unset = UNSET
        if not isinstance(self.expires_at, Unset):
            expires_at = self.expires_at.isoformat()

        finished_at: str | Unset = UNSET
        if not isinstance(self.finished_at, Unset):
            finished_at = self.finished_at.isoformat()

        output = self.output

        output_error = self.output_error

        progress = self.progress

        replaced_by = self.replaced_by

        started_at: str | Unset = UNSET
        if not isinstance(self.started_at, Unset):
            started_at = self.started_at.isoformat()

        why: dict[str, Any] | Unset = UNSET
        if not isinstance(self.why, Unset):
            why = self.why.to_dict()

        output_pending = self.output_pending

        details: dict[str, Any] | Unset = UNSET
        if not isinstance(self.details, Unset):
            details = self.details.to_dict()

        postponed = self.postponed

        parent = self.parent

        awaiting: dict[str, Any] | Unset = UNSET
        if not isinstance(self.awaiting, Unset):
            awaiting = self.awaiting.to_dict()

        recent_emitted_after = self.recent_emitted_after

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "attempts": attempts,
                "consumerGroup": consumer_group,
                "createdAt": created_at,
                "deadLetterId": dead_letter_id,
                "durationMs": duration_ms,
                "isEncrypted": is_encrypted,
                "lastError": last_error,
                "limited": limited,
                "offset": offset,
                "partition": partition,
                "partitionId": partition_id,
                "payloadPreview": payload_preview,
                "payloadTruncated": payload_truncated,
                "queue": queue,
                "reference": reference,
                "runAt": run_at,
                "state": state,
                "task": task,
                "transactionId": transaction_id,
                "worker": worker,
            }
        )
        if expired is not UNSET:
            field_dict["expired"] = expired
        if expires_at is not UNSET:
            field_dict["expiresAt"] = expires_at
        if finished_at is not UNSET:
            field_dict["finishedAt"] = finished_at
        if output is not UNSET:
            field_dict["output"] = output
        if output_error is not UNSET:
            field_dict["outputError"] = output_error
        if progress is not UNSET:
            field_dict["progress"] = progress
        if replaced_by is not UNSET:
            field_dict["replacedBy"] = replaced_by
        if started_at is not UNSET:
            field_dict["startedAt"] = started_at
        if why is not UNSET:
            field_dict["why"] = why
        if output_pending is not UNSET:
            field_dict["outputPending"] = output_pending
        if details is not UNSET:
            field_dict["details"] = details
        if postponed is not UNSET:
            field_dict["postponed"] = postponed
        if parent is not UNSET:
            field_dict["parent"] = parent
        if awaiting is not UNSET:
            field_dict["awaiting"] = awaiting
        if recent_emitted_after is not UNSET:
            field_dict["recentEmittedAfter"] = recent_emitted_after

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.job_awaiting import JobAwaiting
        from ..models.job_details import JobDetails
        from ..models.job_wait import JobWait

        d = dict(src_dict)

        def _parse_attempts(data: object) -> int | None:
            if data is None:
                return data
            return cast(int | None, data)

        attempts = _parse_attempts(d.pop("attempts"))

        def _parse_consumer_group(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        consumer_group = _parse_consumer_group(d.pop("consumerGroup"))

        def _parse_created_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                created_at_type_0 = datetime.datetime.fromisoformat(data)

                return created_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        created_at = _parse_created_at(d.pop("createdAt"))

        def _parse_dead_letter_id(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        dead_letter_id = _parse_dead_letter_id(d.pop("deadLetterId"))

        def _parse_duration_ms(data: object) -> int | None:
            if data is None:
                return data
            return cast(int | None, data)

        duration_ms = _parse_duration_ms(d.pop("durationMs"))

        is_encrypted = d.pop("isEncrypted")

        def _parse_last_error(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        last_error = _parse_last_error(d.pop("lastError"))

        limited = d.pop("limited")

        def _parse_offset(data: object) -> int | None:
            if data is None:
                return data
            return cast(int | None, data)

        offset = _parse_offset(d.pop("offset"))

        partition = d.pop("partition")

        def _parse_partition_id(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        partition_id = _parse_partition_id(d.pop("partitionId"))

        def _parse_payload_preview(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        payload_preview = _parse_payload_preview(d.pop("payloadPreview"))

        payload_truncated = d.pop("payloadTruncated")

        queue = d.pop("queue")

        reference = d.pop("reference")

        def _parse_run_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                run_at_type_0 = datetime.datetime.fromisoformat(data)

                return run_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        run_at = _parse_run_at(d.pop("runAt"))

        state = FoundJobState(d.pop("state"))

        task = d.pop("task")

        transaction_id = d.pop("transactionId")

        def _parse_worker(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        worker = _parse_worker(d.pop("worker"))

        expired = d.pop("expired", UNSET)

        _expires_at = d.pop("expiresAt", UNSET)
        expires_at: datetime.datetime | Unset
        if isinstance(_expires_at, Unset):
            expires_at = UNSET
        else:
            expires_at = datetime.datetime.fromisoformat(_expires_at)

        _finished_at = d.pop("finishedAt", UNSET)
        finished_at: datetime.datetime | Unset
        if isinstance(_finished_at, Unset):
            finished_at = UNSET
        else:
            finished_at = datetime.datetime.fromisoformat(_finished_at)

        output = d.pop("output", UNSET)

        output_error = d.pop("outputError", UNSET)

        progress = d.pop("progress", UNSET)

        replaced_by = d.pop("replacedBy", UNSET)

        _started_at = d.pop("startedAt", UNSET)
        started_at: datetime.datetime | Unset
        if isinstance(_started_at, Unset):
            started_at = UNSET
        else:
            started_at = datetime.datetime.fromisoformat(_started_at)

        _why = d.pop("why", UNSET)
        why: JobWait | Unset
        if isinstance(_why, Unset):
            why = UNSET
        else:
            why = JobWait.from_dict(_why)

        output_pending = d.pop("outputPending", UNSET)

        _details = d.pop("details", UNSET)
        details: JobDetails | Unset
        if isinstance(_details, Unset):
            details = UNSET
        else:
            details = JobDetails.from_dict(_details)

        postponed = d.pop("postponed", UNSET)

        parent = d.pop("parent", UNSET)

        _awaiting = d.pop("awaiting", UNSET)
        awaiting: JobAwaiting | Unset
        if isinstance(_awaiting, Unset):
            awaiting = UNSET
        else:
            awaiting = JobAwaiting.from_dict(_awaiting)

        recent_emitted_after = d.pop("recentEmittedAfter", UNSET)

        found_job = cls(
            attempts=attempts,
            consumer_group=consumer_group,
            created_at=created_at,
            dead_letter_id=dead_letter_id,
            duration_ms=duration_ms,
            is_encrypted=is_encrypted,
            last_error=last_error,
            limited=limited,
            offset=offset,
            partition=partition,
            partition_id=partition_id,
            payload_preview=payload_preview,
            payload_truncated=payload_truncated,
            queue=queue,
            reference=reference,
            run_at=run_at,
            state=state,
            task=task,
            transaction_id=transaction_id,
            worker=worker,
            expired=expired,
            expires_at=expires_at,
            finished_at=finished_at,
            output=output,
            output_error=output_error,
            progress=progress,
            replaced_by=replaced_by,
            started_at=started_at,
            why=why,
            output_pending=output_pending,
            details=details,
            postponed=postponed,
            parent=parent,
            awaiting=awaiting,
            recent_emitted_after=recent_emitted_after,
        )

        found_job.additional_properties = d
        return found_job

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
