from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="JobSelection")


@_attrs_define
class JobSelection:
    """
    Attributes:
        after (str | Unset): The value of next from the previous response.
        consumer_group (str | Unset): Only this group. The default is the workers of a task, and on other queues each
            group that reads them.
        error (str | Unset): Only jobs whose last error contains this text, case-sensitively.
        exclude_postponed (bool | Unset): Leave out the postponed jobs, so that retrying selects only those that have
            failed.
        from_ (str | Unset): Only jobs that finished at or after this time, or if they have not finished, that were
            enqueued then.
        kind (str | Unset): With the value task, only the jobs of tasks, and not the messages of other queues and
            groups.
        match (str | Unset): Only payloads that contain this JSON, as the @> operator of PostgreSQL defines it.
            Encrypted payloads never match.
        parameters (str | Unset): JSON that describes the function of each task, so that match applies to arguments by
            name. names are its parameters, and defaults their default values. bare means that a call with only the first
            argument stores that as the payload, variadic that it accepts any keyword, and django that a job has args and
            kwargs.
        partition (str | Unset): Only partitions with this name.
        queue (str | Unset): Only this queue.
        state (str | Unset): Only these states, separated by commas: scheduled, pending, running, retrying, postponed,
            dead_letter, canceled or completed. running includes canceling, and retrying includes postponed.
        task (str | Unset): Only this task: the name of its queue, or the dotted path of a Django task.
        text (str | Unset): Only payloads whose JSON text contains this, case-sensitively. Encrypted payloads never
            match.
        to (str | Unset): Only jobs that finished before this time, or if they have not finished, that were enqueued
            then.
        signature (str | Unset): Only retrying jobs and dead letters whose last error has this signature, as returned by
            the summaries of errors.
    """

    after: str | Unset = UNSET
    consumer_group: str | Unset = UNSET
    error: str | Unset = UNSET
    exclude_postponed: bool | Unset = UNSET
    from_: str | Unset = UNSET
    kind: str | Unset = UNSET
    match: str | Unset = UNSET
    parameters: str | Unset = UNSET
    partition: str | Unset = UNSET
    queue: str | Unset = UNSET
    state: str | Unset = UNSET
    task: str | Unset = UNSET
    text: str | Unset = UNSET
    to: str | Unset = UNSET
    signature: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        after = self.after

        consumer_group = self.consumer_group

        error = self.error

        exclude_postponed = self.exclude_postponed

        from_ = self.from_

        kind = self.kind

        match = self.match

        parameters = self.parameters

        partition = self.partition

        queue = self.queue

        state = self.state

        task = self.task

        text = self.text

        to = self.to

        signature = self.signature

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update({})
        if after is not UNSET:
            field_dict["after"] = after
        if consumer_group is not UNSET:
            field_dict["consumerGroup"] = consumer_group
        if error is not UNSET:
            field_dict["error"] = error
        if exclude_postponed is not UNSET:
            field_dict["excludePostponed"] = exclude_postponed
        if from_ is not UNSET:
            field_dict["from"] = from_
        if kind is not UNSET:
            field_dict["kind"] = kind
        if match is not UNSET:
            field_dict["match"] = match
        if parameters is not UNSET:
            field_dict["parameters"] = parameters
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
        if signature is not UNSET:
            field_dict["signature"] = signature

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        after = d.pop("after", UNSET)

        consumer_group = d.pop("consumerGroup", UNSET)

        error = d.pop("error", UNSET)

        exclude_postponed = d.pop("excludePostponed", UNSET)

        from_ = d.pop("from", UNSET)

        kind = d.pop("kind", UNSET)

        match = d.pop("match", UNSET)

        parameters = d.pop("parameters", UNSET)

        partition = d.pop("partition", UNSET)

        queue = d.pop("queue", UNSET)

        state = d.pop("state", UNSET)

        task = d.pop("task", UNSET)

        text = d.pop("text", UNSET)

        to = d.pop("to", UNSET)

        signature = d.pop("signature", UNSET)

        job_selection = cls(
            after=after,
            consumer_group=consumer_group,
            error=error,
            exclude_postponed=exclude_postponed,
            from_=from_,
            kind=kind,
            match=match,
            parameters=parameters,
            partition=partition,
            queue=queue,
            state=state,
            task=task,
            text=text,
            to=to,
            signature=signature,
        )

        job_selection.additional_properties = d
        return job_selection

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
