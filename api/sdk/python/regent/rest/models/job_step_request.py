from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="JobStepRequest")


@_attrs_define
class JobStepRequest:
    """
    Attributes:
        after (str | Unset): The value of next from the previous step.
        all_ (bool | Unset): Must be true if neither queue nor task is given. It selects the jobs of all tasks, and no
            events.
        before (str | Unset): Leave the jobs alone that were enqueued, or became dead letters, from this time on. Pass
            the value from a dry run. The default is the time of the first step.
        consumer_group (str | Unset): Only this group. The default is the workers of a task, and on other queues each
            group that reads them.
        dry_run (bool | Unset): Only count the jobs, up to 200000 in a step.
        error (str | Unset): Only jobs whose last error contains this text, case-sensitively.
        from_ (str | Unset): Only jobs that finished at or after this time, or if they have not finished, that were
            enqueued then.
        limit (int | Unset): Jobs in this step. The default is 1000.
        match (str | Unset): Only payloads that contain this JSON, as the @> operator of PostgreSQL defines it.
            Encrypted payloads never match.
        partition (str | Unset): Only partitions with this name.
        queue (str | Unset): Only this queue.
        state (str | Unset): Only these states, separated by commas: scheduled, pending, running, retrying, postponed,
            dead_letter, canceled or completed. running includes canceling, and retrying includes postponed.
        task (str | Unset): Only this task: the name of its queue, or the dotted path of a Django task.
        text (str | Unset): Only payloads whose JSON text contains this, case-sensitively. Encrypted payloads never
            match.
        to (str | Unset): Only jobs that finished before this time, or if they have not finished, that were enqueued
            then.
        kind (str | Unset): With the value task, only the jobs of tasks, and not the messages of other queues and
            groups.
        exclude_postponed (bool | Unset): Leave out the postponed jobs, so that retrying selects only those that have
            failed.
        parameters (str | Unset): As in POST /api/v1/jobs/query.
        strict (bool | Unset): Read the filter as POST /api/v1/jobs/query does. Any filter then takes the place of all.
        include_caught (bool | Unset): Redrive only: also redrive the children whose parents have continued without
            them.
        action_id (str | Unset): Any text that is unique to this action, such as a UUID. For a week, a step that has
            changed jobs then only returns its result if it is repeated.
        from_step (str | Unset): Redrive only: rewind each job to the step, wait or spawn with this name, and keep the
            jobs that have none. A step then has at most 100 jobs.
        reference (str | Unset): Rerun only: apply it to this job alone. Give its queue, and no other filter.
        signature (str | Unset): Only retrying jobs and dead letters whose last error has this signature, as returned by
            the summaries of errors.
    """

    after: str | Unset = UNSET
    all_: bool | Unset = UNSET
    before: str | Unset = UNSET
    consumer_group: str | Unset = UNSET
    dry_run: bool | Unset = UNSET
    error: str | Unset = UNSET
    from_: str | Unset = UNSET
    limit: int | Unset = UNSET
    match: str | Unset = UNSET
    partition: str | Unset = UNSET
    queue: str | Unset = UNSET
    state: str | Unset = UNSET
    task: str | Unset = UNSET
    text: str | Unset = UNSET
    to: str | Unset = UNSET
    kind: str | Unset = UNSET
    exclude_postponed: bool | Unset = UNSET
    parameters: str | Unset = UNSET
    strict: bool | Unset = UNSET
    include_caught: bool | Unset = UNSET
    action_id: str | Unset = UNSET
    from_step: str | Unset = UNSET
    reference: str | Unset = UNSET
    signature: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        after = self.after

        all_ = self.all_

        before = self.before

        consumer_group = self.consumer_group

        dry_run = self.dry_run

        error = self.error

        from_ = self.from_

        limit = self.limit

        match = self.match

        partition = self.partition

        queue = self.queue

        state = self.state

        task = self.task

        text = self.text

        to = self.to

        kind = self.kind

        exclude_postponed = self.exclude_postponed

        parameters = self.parameters

        strict = self.strict

        include_caught = self.include_caught

        action_id = self.action_id

        from_step = self.from_step

        reference = self.reference

        signature = self.signature

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update({})
        if after is not UNSET:
            field_dict["after"] = after
        if all_ is not UNSET:
            field_dict["all"] = all_
        if before is not UNSET:
            field_dict["before"] = before
        if consumer_group is not UNSET:
            field_dict["consumerGroup"] = consumer_group
        if dry_run is not UNSET:
            field_dict["dryRun"] = dry_run
        if error is not UNSET:
            field_dict["error"] = error
        if from_ is not UNSET:
            field_dict["from"] = from_
        if limit is not UNSET:
            field_dict["limit"] = limit
        if match is not UNSET:
            field_dict["match"] = match
        if partition is not UNSET:
            field_dict["partition"] = partition
        if queue is not UNSET:
            field_dict["queue"] = queue
        if state is not UNSET:
            field_dict["state"] = state
        if task is not UNSET:
            field_dict["task"] = task
        if text is not UNSET:
            field_dict["text"] = text
        if to is not UNSET:
            field_dict["to"] = to
        if kind is not UNSET:
            field_dict["kind"] = kind
        if exclude_postponed is not UNSET:
            field_dict["excludePostponed"] = exclude_postponed
        if parameters is not UNSET:
            field_dict["parameters"] = parameters
        if strict is not UNSET:
            field_dict["strict"] = strict
        if include_caught is not UNSET:
            field_dict["includeCaught"] = include_caught
        if action_id is not UNSET:
            field_dict["actionId"] = action_id
        if from_step is not UNSET:
            field_dict["fromStep"] = from_step
        if reference is not UNSET:
            field_dict["reference"] = reference
        if signature is not UNSET:
            field_dict["signature"] = signature

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        after = d.pop("after", UNSET)

        all_ = d.pop("all", UNSET)

        before = d.pop("before", UNSET)

        consumer_group = d.pop("consumerGroup", UNSET)

        dry_run = d.pop("dryRun", UNSET)

        error = d.pop("error", UNSET)

        from_ = d.pop("from", UNSET)

        limit = d.pop("limit", UNSET)

        match = d.pop("match", UNSET)

        partition = d.pop("partition", UNSET)

        queue = d.pop("queue", UNSET)

        state = d.pop("state", UNSET)

        task = d.pop("task", UNSET)

        text = d.pop("text", UNSET)

        to = d.pop("to", UNSET)

        kind = d.pop("kind", UNSET)

        exclude_postponed = d.pop("excludePostponed", UNSET)

        parameters = d.pop("parameters", UNSET)

        strict = d.pop("strict", UNSET)

        include_caught = d.pop("includeCaught", UNSET)

        action_id = d.pop("actionId", UNSET)

        from_step = d.pop("fromStep", UNSET)

        reference = d.pop("reference", UNSET)

        signature = d.pop("signature", UNSET)

        job_step_request = cls(
            after=after,
            all_=all_,
            before=before,
            consumer_group=consumer_group,
            dry_run=dry_run,
            error=error,
            from_=from_,
            limit=limit,
            match=match,
            partition=partition,
            queue=queue,
            state=state,
            task=task,
            text=text,
            to=to,
            kind=kind,
            exclude_postponed=exclude_postponed,
            parameters=parameters,
            strict=strict,
            include_caught=include_caught,
            action_id=action_id,
            from_step=from_step,
            reference=reference,
            signature=signature,
        )

        job_step_request.additional_properties = d
        return job_step_request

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
