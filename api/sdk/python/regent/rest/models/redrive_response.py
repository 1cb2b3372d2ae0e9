from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.kept_dead_letter import KeptDeadLetter
    from ..models.redrive_result import RedriveResult


T = TypeVar("T", bound="RedriveResponse")


@_attrs_define
class RedriveResponse:
    """
    Attributes:
        busy (int): Kept, because another session held a lock. Another redrive can move them.
        duplicate (int): Kept, because the partition already has the transactionId, or an unfinished job has the unique
            key.
        failed (int): Kept, because the payload cannot be pushed, or a job with steps would fail again without a rewind.
        gone (int): Redriven or deleted concurrently.
        kept (list[KeptDeadLetter]):
        moved (int): Appended to their partitions and deleted.
        next_ (str | Unset): Pass as after to continue. Absent when the redrive is complete.
        results (list[RedriveResult] | Unset): Only with details.
        caught (int | Unset): Left out without includeCaught, and not listed in kept: child jobs whose parents have
            continued without them.
    """

    busy: int
    duplicate: int
    failed: int
    gone: int
    kept: list[KeptDeadLetter]
    moved: int
    next_: str | Unset = UNSET
    results: list[RedriveResult] | Unset = UNSET
    caught: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        busy = self.busy

        duplicate = self.duplicate

        failed = self.failed

        gone = self.gone

        kept = []
        for kept_item_data in self.kept:
            kept_item = kept_item_data.to_dict()
            kept.append(kept_item)

        moved = self.moved

        next_ = self.next_

        results: list[dict[str, Any]] | Unset = UNSET
        if not isinstance(self.results, Unset):
            results = []
            for results_item_data in self.results:
                results_item = results_item_data.to_dict()
                results.append(results_item)

        caught = self.caught

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "busy": busy,
                "duplicate": duplicate,
                "failed": failed,
                "gone": gone,
                "kept": kept,
                "moved": moved,
            }
        )
        if next_ is not UNSET:
            field_dict["next"] = next_
        if results is not UNSET:
            field_dict["results"] = results
        if caught is not UNSET:
            field_dict["caught"] = caught

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.kept_dead_letter import KeptDeadLetter
        from ..models.redrive_result import RedriveResult

        d = dict(src_dict)
        busy = d.pop("busy")

        duplicate = d.pop("duplicate")

        failed = d.pop("failed")

        gone = d.pop("gone")

        kept = []
        _kept = d.pop("kept")
        for kept_item_data in _kept:
            kept_item = KeptDeadLetter.from_dict(kept_item_data)

            kept.append(kept_item)

        moved = d.pop("moved")

        next_ = d.pop("next", UNSET)

        _results = d.pop("results", UNSET)
        results: list[RedriveResult] | Unset = UNSET
        if _results is not UNSET:
            results = []
            for results_item_data in _results:
                results_item = RedriveResult.from_dict(results_item_data)

                results.append(results_item)

        caught = d.pop("caught", UNSET)

        redrive_response = cls(
            busy=busy,
            duplicate=duplicate,
            failed=failed,
            gone=gone,
            kept=kept,
            moved=moved,
            next_=next_,
            results=results,
            caught=caught,
        )

        redrive_response.additional_properties = d
        return redrive_response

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
