from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define

from ..types import UNSET, Unset

T = TypeVar("T", bound="RedriveJobRequest")


@_attrs_define
class RedriveJobRequest:
    """
    Attributes:
        dry_run (bool | Unset): Only list the entries.
        from_step (str | Unset): The name of a step, wait or spawn. That entry and all later ones are forgotten too.
    """

    dry_run: bool | Unset = UNSET
    from_step: str | Unset = UNSET

    def to_dict(self) -> dict[str, Any]:
        dry_run = self.dry_run

        from_step = self.from_step

        field_dict: dict[str, Any] = {}

        field_dict.update({})
        if dry_run is not UNSET:
            field_dict["dryRun"] = dry_run
        if from_step is not UNSET:
            field_dict["fromStep"] = from_step

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        dry_run = d.pop("dryRun", UNSET)

        from_step = d.pop("fromStep", UNSET)

        redrive_job_request = cls(
            dry_run=dry_run,
            from_step=from_step,
        )

        return redrive_job_request
