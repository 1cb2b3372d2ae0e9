from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.job_state_count import JobStateCount


T = TypeVar("T", bound="JobStep")


@_attrs_define
class JobStep:
    """
    Attributes:
        before (str): The time from which on later jobs are left alone.
        canceling (int): Those of the canceled jobs that a consumer has, or that wait for their children or their hook.
        changed (int): Those whose back-off it has ended, or that it has canceled, redriven or enqueued again. The
            others were due, had finished meanwhile, were duplicates, or are kept.
        kept (int): The jobs to which the action could not be applied, or that it has left out, such as caught children.
        matched (int): The jobs that this step has found.
        queues (list[JobStateCount]): The jobs that it has found, by queue and state.
        next_ (str | Unset): Pass it as after to continue, even if this step has found nothing. Absent when the action
            is complete.
        reason (str | Unset): Why the first of those is kept.
        notes (list[str] | Unset): Sentences that tell why the filter may have missed jobs.
        postponed (int | Unset): Those of the matched jobs that were only postponed, and had not failed.
        children (int | Unset): With dryRun: the unfinished children of the matched jobs and their descendants, which a
            cancellation or a redrive with fromStep would cancel.
        unaffected (int | Unset): With dryRun: the matched jobs that would stay as they are. A retry leaves out those
            that are due, sleep or wait, a redrive the caught children and the jobs that need another fromStep, a
            cancellation the dead letters without on_cancel, and a rerun with one_run_per those whose key has a newer job.
        caught (int | Unset): With dryRun: those of the unaffected jobs that includeCaught would add to a redrive.
    """

    before: str
    canceling: int
    changed: int
    kept: int
    matched: int
    queues: list[JobStateCount]
    next_: str | Unset = UNSET
    reason: str | Unset = UNSET
    notes: list[str] | Unset = UNSET
    postponed: int | Unset = UNSET
    children: int | Unset = UNSET
    unaffected: int | Unset = UNSET
    caught: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        before = self.before

        canceling = self.canceling

        changed = self.changed

        kept = self.kept

        matched = self.matched

        queues = []
        for queues_item_data in self.queues:
            queues_item = queues_item_data.to_dict()
            queues.append(queues_item)

        next_ = self.next_

        reason = self.reason

        notes: list[str] | Unset = UNSET
        if not isinstance(self.notes, Unset):
            notes = self.notes

        postponed = self.postponed

        children = self.children

        unaffected = self.unaffected

        caught = self.caught

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "before": before,
                "canceling": canceling,
                "changed": changed,
                "kept": kept,
                "matched": matched,
                "queues": queues,
            }
        )
        if next_ is not UNSET:
            field_dict["next"] = next_
        if reason is not UNSET:
            field_dict["reason"] = reason
        if notes is not UNSET:
            field_dict["notes"] = notes
        if postponed is not UNSET:
            field_dict["postponed"] = postponed
        if children is not UNSET:
            field_dict["children"] = children
        if unaffected is not UNSET:
            field_dict["unaffected"] = unaffected
        if caught is not UNSET:
            field_dict["caught"] = caught

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.job_state_count import JobStateCount

        d = dict(src_dict)
        before = d.pop("before")

        canceling = d.pop("canceling")

        changed = d.pop("changed")

        kept = d.pop("kept")

        matched = d.pop("matched")

        queues = []
        _queues = d.pop("queues")
        for queues_item_data in _queues:
            queues_item = JobStateCount.from_dict(queues_item_data)

            queues.append(queues_item)

        next_ = d.pop("next", UNSET)

        reason = d.pop("reason", UNSET)

        notes = cast(list[str], d.pop("notes", UNSET))

        postponed = d.pop("postponed", UNSET)

        children = d.pop("children", UNSET)

        unaffected = d.pop("unaffected", UNSET)

        caught = d.pop("caught", UNSET)

        job_step = cls(
            before=before,
            canceling=canceling,
            changed=changed,
            kept=kept,
            matched=matched,
            queues=queues,
            next_=next_,
            reason=reason,
            notes=notes,
            postponed=postponed,
            children=children,
            unaffected=unaffected,
            caught=caught,
        )

        job_step.additional_properties = d
        return job_step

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
