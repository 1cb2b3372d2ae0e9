from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.kv_result import KVResult


T = TypeVar("T", bound="KVResponse")


@_attrs_define
class KVResponse:
    """
    Attributes:
        failed_index (int | Unset): Index of that operation.
        kv_reason (str | Unset): Why it was not applied.
        ok (bool | Unset): Present and false if a required operation was not applied. Nothing was written.
        reason (str | Unset): kv_precondition.
        results (list[KVResult] | Unset): One per operation, in request order.
        value (Any | Unset): Current value of its key.
        version (int | Unset): Current version of its key; 0 if absent.
    """

    failed_index: int | Unset = UNSET
    kv_reason: str | Unset = UNSET
    ok: bool | Unset = UNSET
    reason: str | Unset = UNSET
    results: list[KVResult] | Unset = UNSET
    value: Any | Unset = UNSET
    version: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        failed_index = self.failed_index

        kv_reason = self.kv_reason

        ok = self.ok

        reason = self.reason

        results: list[dict[str, Any]] | Unset = UNSET
        if not isinstance(self.results, Unset):
            results = []
            for results_item_data in self.results:
                results_item = results_item_data.to_dict()
                results.append(results_item)

        value = self.value

        version = self.version

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update({})
        if failed_index is not UNSET:
            field_dict["failedIndex"] = failed_index
        if kv_reason is not UNSET:
            field_dict["kvReason"] = kv_reason
        if ok is not UNSET:
            field_dict["ok"] = ok
        if reason is not UNSET:
            field_dict["reason"] = reason
        if results is not UNSET:
            field_dict["results"] = results
        if value is not UNSET:
            field_dict["value"] = value
        if version is not UNSET:
            field_dict["version"] = version

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.kv_result import KVResult

        d = dict(src_dict)
        failed_index = d.pop("failedIndex", UNSET)

        kv_reason = d.pop("kvReason", UNSET)

        ok = d.pop("ok", UNSET)

        reason = d.pop("reason", UNSET)

        _results = d.pop("results", UNSET)
        results: list[KVResult] | Unset = UNSET
        if _results is not UNSET:
            results = []
            for results_item_data in _results:
                results_item = KVResult.from_dict(results_item_data)

                results.append(results_item)

        value = d.pop("value", UNSET)

        version = d.pop("version", UNSET)

        kv_response = cls(
            failed_index=failed_index,
            kv_reason=kv_reason,
            ok=ok,
            reason=reason,
            results=results,
            value=value,
            version=version,
        )

        kv_response.additional_properties = d
        return kv_response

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
