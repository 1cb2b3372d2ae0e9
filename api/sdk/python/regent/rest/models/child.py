from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="Child")


@_attrs_define
class Child:
    """
    Attributes:
        index (int): Counts from 0 the children of the spawn, in the order in which they were enqueued.
        reference (str): Identifies the child in other calls.
        state (str): One of unfinished, completed, dead_letter, canceled and unknown, which means that it was deleted
            before it ended.
        error (str | Unset): The beginning of the last error of a child that has failed, or the reason why its output is
            lost.
        output (Any | Unset): The output of a completed child, or null if it has returned none.
        output_lost (bool | Unset): The child has completed, but its output could not be stored, or the spawn already
            had 16 MiB of outputs.
    """

    index: int
    reference: str
    state: str
    error: str | Unset = UNSET
    output: Any | Unset = UNSET
    output_lost: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        index = self.index

        reference = self.reference

        state = self.state

        error = self.error

        output = self.output

        output_lost = self.output_lost

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "index": index,
                "reference": reference,
                "state": state,
            }
        )
        if error is not UNSET:
            field_dict["error"] = error
        if output is not UNSET:
            field_dict["output"] = output
        if output_lost is not UNSET:
            field_dict["outputLost"] = output_lost

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        index = d.pop("index")

        reference = d.pop("reference")

        state = d.pop("state")

        error = d.pop("error", UNSET)

        output = d.pop("output", UNSET)

        output_lost = d.pop("outputLost", UNSET)

        child = cls(
            index=index,
            reference=reference,
            state=state,
            error=error,
            output=output,
            output_lost=output_lost,
        )

        child.additional_properties = d
        return child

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
