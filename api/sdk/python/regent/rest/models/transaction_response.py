from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar
from uuid import UUID

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.transaction_response_reason import TransactionResponseReason
from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.transaction_result import TransactionResult


T = TypeVar("T", bound="TransactionResponse")


@_attrs_define
class TransactionResponse:
    """
    Attributes:
        results (list[TransactionResult]): One result per message and acknowledgment, in request order, then per kv
            operation, then per timer operation. Empty after a rollback.
        success (bool): False if the transaction was rolled back.
        transaction_id (UUID): Identifies this request.
        error (str | Unset): The reason as text. Begins with QDUP when a pushed transactionId already exists, with QTXN
            when an acknowledgment cannot be applied.
        reason (TransactionResponseReason | Unset): Why the transaction was rolled back.
        failed_index (int | Unset): kv_precondition: the index that the result of the required operation would have had.
        kv_reason (str | Unset): kv_precondition: why it was not applied.
        ok (bool | Unset): kv_precondition: false.
        value (Any | Unset): kv_precondition: the current value of its key.
        version (int | Unset): kv_precondition: the current version of its key; 0 if absent.
    """

    results: list[TransactionResult]
    success: bool
    transaction_id: UUID
    error: str | Unset = UNSET
    reason: TransactionResponseReason | Unset = UNSET
    failed_index: int | Unset = UNSET
    kv_reason: str | Unset = UNSET
    ok: bool | Unset = UNSET
    value: Any | Unset = UNSET
    version: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        results = []
        for results_item_data in self.results:
            results_item = results_item_data.to_dict()
            results.append(results_item)

        success = self.success

        transaction_id = str(self.transaction_id)

        error = self.error

        reason: str | Unset = UNSET
        if not isinstance(self.reason, Unset):
            reason = self.reason.value

        failed_index = self.failed_index

        kv_reason = self.kv_reason

        ok = self.ok

        value = self.value

        version = self.version

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "results": results,
                "success": success,
                "transactionId": transaction_id,
            }
        )
        if error is not UNSET:
            field_dict["error"] = error
        if reason is not UNSET:
            field_dict["reason"] = reason
        if failed_index is not UNSET:
            field_dict["failedIndex"] = failed_index
        if kv_reason is not UNSET:
            field_dict["kvReason"] = kv_reason
        if ok is not UNSET:
            field_dict["ok"] = ok
        if value is not UNSET:
            field_dict["value"] = value
        if version is not UNSET:
            field_dict["version"] = version

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.transaction_result import TransactionResult

        d = dict(src_dict)
        results = []
        _results = d.pop("results")
        for results_item_data in _results:
            results_item = TransactionResult.from_dict(results_item_data)

            results.append(results_item)

        success = d.pop("success")

        transaction_id = UUID(d.pop("transactionId"))

        error = d.pop("error", UNSET)

        _reason = d.pop("reason", UNSET)
        reason: TransactionResponseReason | Unset
        if isinstance(_reason, Unset):
            reason = UNSET
        else:
            reason = TransactionResponseReason(_reason)

        failed_index = d.pop("failedIndex", UNSET)

        kv_reason = d.pop("kvReason", UNSET)

        ok = d.pop("ok", UNSET)

        value = d.pop("value", UNSET)

        version = d.pop("version", UNSET)

        transaction_response = cls(
            results=results,
            success=success,
            transaction_id=transaction_id,
            error=error,
            reason=reason,
            failed_index=failed_index,
            kv_reason=kv_reason,
            ok=ok,
            value=value,
            version=version,
        )

        transaction_response.additional_properties = d
        return transaction_response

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
