from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.job_state import JobState
from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.job_details import JobDetails
    from ..models.job_wait import JobWait


T = TypeVar("T", bound="Job")


@_attrs_define
class Job:
    """
    Attributes:
        attempts (int | None): Deliveries so far. Except on the queue of a task, a completed job has attempts and worker
            only if it has an output.
        consumer_group (None | str): The group whose state this is. __QUEUE_MODE__ means consumers without a group.
        dead_letter_id (None | str):
        last_error (None | str):
        limited (bool): Whether partitionConcurrency, partitionRate or a hold on its key keeps it from starting.
        offset (int | None): Null unless the message was found.
        partition (str):
        partition_id (None | str): Null unless the message was found.
        queue (str): After a redrive, queue, partition and offset are those of the new message.
        reference (str): Identifies the job in later calls.
        run_at (datetime.datetime | None): The time of its timer or of its next retry.
        state (JobState): canceling: it will not be retried, but a consumer has it, or its children or its hook
            on_cancel have not ended. unknown: it was not stored, or has been deleted.
        transaction_id (str):
        worker (None | str): Name of the worker that has it or had it last.
        output (Any | Unset): The JSON value that its handler has stored. Absent if there is none or it has expired.
        finished_at (datetime.datetime | Unset): When it ended. A completed job has times only on the queue of a task.
        replaced_by (int | Unset): The offset of the message that a conflating group has received instead. The job
            shares its state, error and output.
        started_at (datetime.datetime | Unset): When it was last delivered.
        output_error (str | Unset): Why the result of its handler could not be stored as the output.
        expired (bool | Unset): Whether it is canceled because expiresAt has passed.
        expires_at (datetime.datetime | Unset): The time after which no attempt starts.
        progress (Any | Unset): The JSON value that its handler has last reported as its progress.
        why (JobWait | Unset):
        output_pending (bool | Unset): Its handler has completed it in a transaction, and the worker has yet to store
            the result.
        details (JobDetails | Unset):
        postponed (bool | Unset): Whether it is retrying because it waits for a time, a signal or children, and not
            because it has failed.
    """

    attempts: int | None
    consumer_group: None | str
    dead_letter_id: None | str
    last_error: None | str
    limited: bool
    offset: int | None
    partition: str
    partition_id: None | str
    queue: str
    reference: str
    run_at: datetime.datetime | None
    state: JobState
    transaction_id: str
    worker: None | str
    output: Any | Unset = UNSET
    finished_at: datetime.datetime | Unset = UNSET
    replaced_by: int | Unset = UNSET
    started_at: datetime.datetime | Unset = UNSET
    output_error: str | Unset = UNSET
    expired: bool | Unset = UNSET
    expires_at: datetime.datetime | Unset = UNSET
    progress: Any | Unset = UNSET
    why: JobWait | Unset = UNSET
    output_pending: bool | Unset = UNSET
    details: JobDetails | Unset = UNSET
    postponed: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        attempts: int | None
        attempts = self.attempts

        consumer_group: None | str
        consumer_group = self.consumer_group

        dead_letter_id: None | str
        dead_letter_id = self.dead_letter_id

        last_error: None | str
        last_error = self.last_error

        limited = self.limited

        offset: int | None
        offset = self.offset

        partition = self.partition

        partition_id: None | str
        partition_id = self.partition_id

        queue = self.queue

        reference = self.reference

        run_at: None | str
        if isinstance(self.run_at, datetime.datetime):
            run_at = self.run_at.isoformat()
        else:
            run_at = self.run_at

        state = self.state.value

        transaction_id = self.transaction_id

        worker: None | str
        worker = self.worker

        output = self.output

        finished_at: str | Unset = UNSET
        if not isinstance(self.finished_at, Unset):
            finished_at = self.finished_at.isoformat()

        replaced_by = self.replaced_by

        started_at: str | Unset = UNSET
        if not isinstance(self.started_at, Unset):
            started_at = self.started_at.isoformat()

        output_error = self.output_error

        expired = self.expired

        expires_at: str | Unset = UNSET
        if not isinstance(self.expires_at, Unset):
            expires_at = self.expires_at.isoformat()

        progress = self.progress

        why: dict[str, Any] | Unset = UNSET
        if not isinstance(self.why, Unset):
            why = self.why.to_dict()

        output_pending = self.output_pending

        details: dict[str, Any] | Unset = UNSET
        if not isinstance(self.details, Unset):
            details = self.details.to_dict()

        postponed = self.postponed

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "attempts": attempts,
                "consumerGroup": consumer_group,
                "deadLetterId": dead_letter_id,
                "lastError": last_error,
                "limited": limited,
                "offset": offset,
                "partition": partition,
                "partitionId": partition_id,
                "queue": queue,
                "reference": reference,
                "runAt": run_at,
                "state": state,
                "transactionId": transaction_id,
                "worker": worker,
            }
        )
        if output is not UNSET:
            field_dict["output"] = output
        if finished_at is not UNSET:
            field_dict["finishedAt"] = finished_at
        if replaced_by is not UNSET:
            field_dict["replacedBy"] = replaced_by
        if started_at is not UNSET:
            field_dict["startedAt"] = started_at
        if output_error is not UNSET:
            field_dict["outputError"] = output_error
        if expired is not UNSET:
            field_dict["expired"] = expired
        if expires_at is not UNSET:
            field_dict["expiresAt"] = expires_at
        if progress is not UNSET:
            field_dict["progress"] = progress
        if why is not UNSET:
            field_dict["why"] = why
        if output_pending is not UNSET:
            field_dict["outputPending"] = output_pending
        if details is not UNSET:
            field_dict["details"] = details
        if postponed is not UNSET:
            field_dict["postponed"] = postponed

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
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

        def _parse_dead_letter_id(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        dead_letter_id = _parse_dead_letter_id(d.pop("deadLetterId"))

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

        state = JobState(d.pop("state"))

        transaction_id = d.pop("transactionId")

        def _parse_worker(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        worker = _parse_worker(d.pop("worker"))

        output = d.pop("output", UNSET)

        _finished_at = d.pop("finishedAt", UNSET)
        finished_at: datetime.datetime | Unset
        if isinstance(_finished_at, Unset):
            finished_at = UNSET
        else:
            finished_at = datetime.datetime.fromisoformat(_finished_at)

        replaced_by = d.pop("replacedBy", UNSET)

        _started_at = d.pop("startedAt", UNSET)
        started_at: datetime.datetime | Unset
        if isinstance(_started_at, Unset):
            started_at = UNSET
        else:
            started_at = datetime.datetime.fromisoformat(_started_at)

        output_error = d.pop("outputError", UNSET)

        expired = d.pop("expired", UNSET)

        _expires_at = d.pop("expiresAt", UNSET)
        expires_at: datetime.datetime | Unset
        if isinstance(_expires_at, Unset):
            expires_at = UNSET
        else:
            expires_at = datetime.datetime.fromisoformat(_expires_at)

        progress = d.pop("progress", UNSET)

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

        job = cls(
            attempts=attempts,
            consumer_group=consumer_group,
            dead_letter_id=dead_letter_id,
            last_error=last_error,
            limited=limited,
            offset=offset,
            partition=partition,
            partition_id=partition_id,
            queue=queue,
            reference=reference,
            run_at=run_at,
            state=state,
            transaction_id=transaction_id,
            worker=worker,
            output=output,
            finished_at=finished_at,
            replaced_by=replaced_by,
            started_at=started_at,
            output_error=output_error,
            expired=expired,
            expires_at=expires_at,
            progress=progress,
            why=why,
            output_pending=output_pending,
            details=details,
            postponed=postponed,
        )

        job.additional_properties = d
        return job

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
