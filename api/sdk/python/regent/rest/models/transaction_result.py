from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast
from uuid import UUID

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.transaction_result_type import TransactionResultType
from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.kv_entry import KVEntry


T = TypeVar("T", bound="TransactionResult")


@_attrs_define
class TransactionResult:
    """
    Attributes:
        index (int):
        success (bool): False only for an ack with a status other than completed for an already completed message, which
            has no effect.
        transaction_id (str): Empty for kv and timer.
        type_ (TransactionResultType):
        dlq (bool | Unset): ack: the message is a dead letter now.
        duplicate (bool | Unset): push: the message repeats an earlier one in this request and has its id.
        error (None | str | Unset): ack: always null.
        message_id (UUID | Unset): push, timer: id of the message.
        queue_name (str | Unset): push: its queue.
        applied (bool | Unset): kv: whether the write took effect.
        deliver_at (datetime.datetime | Unset): timer: when it is due.
        expires_at (datetime.datetime | None | Unset): kv: the expiry, or null.
        found (bool | Unset): kv: whether the key exists.
        key (str | Unset): kv: the key.
        missing (list[str] | Unset): kv: the keys that it did not find.
        ok (bool | Unset): timer: false if the status is absent.
        op (str | Unset): kv: the operation. The other kv members are those of KVResult.
        op_index (int | Unset): kv, timer: position in the operation's own array.
        queue (str | Unset): timer: its queue.
        reason (str | Unset): kv: why it did not.
        rows (list[KVEntry] | Unset): kv: the keys that getMany found.
        status (str | Unset): timer: scheduled, rescheduled, cancelled or absent.
        timer_key (str | Unset): timer: its key.
        truncated (bool | Unset): kv: whether it omitted rows.
        txn (None | str | Unset): timer: the transactionId of its message.
        updated_at (datetime.datetime | Unset): kv: the time of the last write.
        value (Any | Unset): kv: the value.
        version (int | Unset): kv: the version.
        reference (str | Unset): push, scheduled timer: identifies the job for status, cancel and retry.
    """

    index: int
    success: bool
    transaction_id: str
    type_: TransactionResultType
    dlq: bool | Unset = UNSET
    duplicate: bool | Unset = UNSET
    error: None | str | Unset = UNSET
    message_id: UUID | Unset = UNSET
    queue_name: str | Unset = UNSET
    applied: bool | Unset = UNSET
    deliver_at: datetime.datetime | Unset = UNSET
    expires_at: datetime.datetime | None | Unset = UNSET
    found: bool | Unset = UNSET
    key: str | Unset = UNSET
    missing: list[str] | Unset = UNSET
    ok: bool | Unset = UNSET
    op: str | Unset = UNSET
    op_index: int | Unset = UNSET
    queue: str | Unset = UNSET
    reason: str | Unset = UNSET
    rows: list[KVEntry] | Unset = UNSET
    status: str | Unset = UNSET
    timer_key: str | Unset = UNSET
    truncated: bool | Unset = UNSET
    txn: None | str | Unset = UNSET
    updated_at: datetime.datetime | Unset = UNSET
    value: Any | Unset = UNSET
    version: int | Unset = UNSET
    reference: str | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        index = self.index

        success = self.success

        transaction_id = self.transaction_id

        type_ = self.type_.value

        dlq = self.dlq

        duplicate = self.duplicate

        error: None | str | Unset
        if isinstance(self.error, Unset):
            error = UNSET
        else:
            error = self.error

        message_id: str | Unset = UNSET
        if not isinstance(self.message_id, Unset):
            message_id = str(self.message_id)

        queue_name = self.queue_name

        applied = self.applied

        deliver_at: str | Unset = UNSET
        if not isinstance(self.deliver_at, Unset):
            deliver_at = self.deliver_at.isoformat()

        expires_at: None | str | Unset
        if isinstance(self.expires_at, Unset):
            expires_at = UNSET
        elif isinstance(self.expires_at, datetime.datetime):
            expires_at = self.expires_at.isoformat()
        else:
            expires_at = self.expires_at

        found = self.found

        key = self.key

        missing: list[str] | Unset = UNSET
        if not isinstance(self.missing, Unset):
            missing = self.missing

        ok = self.ok

        op = self.op

        op_index = self.op_index

        queue = self.queue

        reason = self.reason

        rows: list[dict[str, Any]] | Unset = UNSET
        if not isinstance(self.rows, Unset):
            rows = []
            for rows_item_data in self.rows:
                rows_item = rows_item_data.to_dict()
                rows.append(rows_item)

        status = self.status

        timer_key = self.timer_key

        truncated = self.truncated

        txn: None | str | Unset
        if isinstance(self.txn, Unset):
            txn = UNSET
        else:
            txn = self.txn

        updated_at: str | Unset = UNSET
        if not isinstance(self.updated_at, Unset):
            updated_at = self.updated_at.isoformat()

        value = self.value

        version = self.version

        reference = self.reference

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "index": index,
                "success": success,
                "transactionId": transaction_id,
                "type": type_,
            }
        )
        if dlq is not UNSET:
            field_dict["dlq"] = dlq
        if duplicate is not UNSET:
            field_dict["duplicate"] = duplicate
        if error is not UNSET:
            field_dict["error"] = error
        if message_id is not UNSET:
            field_dict["messageId"] = message_id
        if queue_name is not UNSET:
            field_dict["queueName"] = queue_name
        if applied is not UNSET:
            field_dict["applied"] = applied
        if deliver_at is not UNSET:
            field_dict["deliverAt"] = deliver_at
        if expires_at is not UNSET:
            field_dict["expiresAt"] = expires_at
        if found is not UNSET:
            field_dict["found"] = found
        if key is not UNSET:
            field_dict["key"] = key
        if missing is not UNSET:
            field_dict["missing"] = missing
        if ok is not UNSET:
            field_dict["ok"] = ok
        if op is not UNSET:
            field_dict["op"] = op
        if op_index is not UNSET:
            field_dict["opIndex"] = op_index
        if queue is not UNSET:
            field_dict["queue"] = queue
        if reason is not UNSET:
            field_dict["reason"] = reason
        if rows is not UNSET:
            field_dict["rows"] = rows
        if status is not UNSET:
            field_dict["status"] = status
        if timer_key is not UNSET:
            field_dict["timerKey"] = timer_key
        if truncated is not UNSET:
            field_dict["truncated"] = truncated
        if txn is not UNSET:
            field_dict["txn"] = txn
        if updated_at is not UNSET:
            field_dict["updatedAt"] = updated_at
        if value is not UNSET:
            field_dict["value"] = value
        if version is not UNSET:
            field_dict["version"] = version
        if reference is not UNSET:
            field_dict["reference"] = reference

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.kv_entry import KVEntry

        d = dict(src_dict)
        index = d.pop("index")

        success = d.pop("success")

        transaction_id = d.pop("transactionId")

        type_ = TransactionResultType(d.pop("type"))

        dlq = d.pop("dlq", UNSET)

        duplicate = d.pop("duplicate", UNSET)

        def _parse_error(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        error = _parse_error(d.pop("error", UNSET))

        _message_id = d.pop("messageId", UNSET)
        message_id: UUID | Unset
        if isinstance(_message_id, Unset):
            message_id = UNSET
        else:
            message_id = UUID(_message_id)

        queue_name = d.pop("queueName", UNSET)

        applied = d.pop("applied", UNSET)

        _deliver_at = d.pop("deliverAt", UNSET)
        deliver_at: datetime.datetime | Unset
        if isinstance(_deliver_at, Unset):
            deliver_at = UNSET
        else:
            deliver_at = datetime.datetime.fromisoformat(_deliver_at)

        def _parse_expires_at(data: object) -> datetime.datetime | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                expires_at_type_0 = datetime.datetime.fromisoformat(data)

                return expires_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None | Unset, data)

        expires_at = _parse_expires_at(d.pop("expiresAt", UNSET))

        found = d.pop("found", UNSET)

        key = d.pop("key", UNSET)

        missing = cast(list[str], d.pop("missing", UNSET))

        ok = d.pop("ok", UNSET)

        op = d.pop("op", UNSET)

        op_index = d.pop("opIndex", UNSET)

        queue = d.pop("queue", UNSET)

        reason = d.pop("reason", UNSET)

        _rows = d.pop("rows", UNSET)
        rows: list[KVEntry] | Unset = UNSET
        if _rows is not UNSET:
            rows = []
            for rows_item_data in _rows:
                rows_item = KVEntry.from_dict(rows_item_data)

                rows.append(rows_item)

        status = d.pop("status", UNSET)

        timer_key = d.pop("timerKey", UNSET)

        truncated = d.pop("truncated", UNSET)

        def _parse_txn(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        txn = _parse_txn(d.pop("txn", UNSET))

        _updated_at = d.pop("updatedAt", UNSET)
        updated_at: datetime.datetime | Unset
        if isinstance(_updated_at, Unset):
            updated_at = UNSET
        else:
            updated_at = datetime.datetime.fromisoformat(_updated_at)

        value = d.pop("value", UNSET)

        version = d.pop("version", UNSET)

        reference = d.pop("reference", UNSET)

        transaction_result = cls(
            index=index,
            success=success,
            transaction_id=transaction_id,
            type_=type_,
            dlq=dlq,
            duplicate=duplicate,
            error=error,
            message_id=message_id,
            queue_name=queue_name,
            applied=applied,
            deliver_at=deliver_at,
            expires_at=expires_at,
            found=found,
            key=key,
            missing=missing,
            ok=ok,
            op=op,
            op_index=op_index,
            queue=queue,
            reason=reason,
            rows=rows,
            status=status,
            timer_key=timer_key,
            truncated=truncated,
            txn=txn,
            updated_at=updated_at,
            value=value,
            version=version,
            reference=reference,
        )

        transaction_result.additional_properties = d
        return transaction_result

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
