from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.kv_operation_op import KVOperationOp
from ..types import UNSET, Unset

T = TypeVar("T", bound="KVOperation")


@_attrs_define
class KVOperation:
    """
    Attributes:
        ns (str): Namespace: 1 to 64 lower-case letters, digits, dots, underscores or hyphens.
        op (KVOperationOp):
        after (str | Unset): getPrefix: nextAfter of the previous page.
        delta (float | Unset): incr: the number to add.
        expect (int | Unset): put, delete: the version that the key must have, or 0 if it must be absent.
        forever (bool | Unset): The key never expires.
        key (str | Unset): Required, except for getMany and getPrefix.
        keys (list[str] | Unset): getMany: the keys to read.
        keys_only (bool | Unset): getPrefix: omit the values.
        limit (int | Unset): getPrefix: keys per page; 100 by default, at most 1000.
        max_ (float | Unset): incr: the largest allowed result.
        min_ (float | Unset): incr: the smallest allowed result.
        prefix (str | Unset): getPrefix: a literal, non-empty prefix.
        required (bool | Unset): Roll back the whole call if this write is not applied.
        ttl_seconds (int | Unset): put, putIfAbsent, incr: time to live. Give either this or forever.
        value (Any | Unset): put, putIfAbsent: any JSON value.
        keep_expiry (bool | Unset): put with expect: the key expires when the expected version would have. Instead of
            ttlSeconds or forever.
    """

    ns: str
    op: KVOperationOp
    after: str | Unset = UNSET
    delta: float | Unset = UNSET
    expect: int | Unset = UNSET
    forever: bool | Unset = UNSET
    key: str | Unset = UNSET
    keys: list[str] | Unset = UNSET
    keys_only: bool | Unset = UNSET
    limit: int | Unset = UNSET
    max_: float | Unset = UNSET
    min_: float | Unset = UNSET
    prefix: str | Unset = UNSET
    required: bool | Unset = UNSET
    ttl_seconds: int | Unset = UNSET
    value: Any | Unset = UNSET
    keep_expiry: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        ns = self.ns

        op = self.op.value

        after = self.after

        delta = self.delta

        expect = self.expect

        forever = self.forever

        key = self.key

        keys: list[str] | Unset = UNSET
        if not isinstance(self.keys, Unset):
            keys = self.keys

        keys_only = self.keys_only

        limit = self.limit

        max_ = self.max_

        min_ = self.min_

        prefix = self.prefix

        required = self.required

        ttl_seconds = self.ttl_seconds

        value = self.value

        keep_expiry = self.keep_expiry

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "ns": ns,
                "op": op,
            }
        )
        if after is not UNSET:
            field_dict["after"] = after
        if delta is not UNSET:
            field_dict["delta"] = delta
        if expect is not UNSET:
            field_dict["expect"] = expect
        if forever is not UNSET:
            field_dict["forever"] = forever
        if key is not UNSET:
            field_dict["key"] = key
        if keys is not UNSET:
            field_dict["keys"] = keys
        if keys_only is not UNSET:
            field_dict["keysOnly"] = keys_only
        if limit is not UNSET:
            field_dict["limit"] = limit
        if max_ is not UNSET:
            field_dict["max"] = max_
        if min_ is not UNSET:
            field_dict["min"] = min_
        if prefix is not UNSET:
            field_dict["prefix"] = prefix
        if required is not UNSET:
            field_dict["required"] = required
        if ttl_seconds is not UNSET:
            field_dict["ttlSeconds"] = ttl_seconds
        if value is not UNSET:
            field_dict["value"] = value
        if keep_expiry is not UNSET:
            field_dict["keepExpiry"] = keep_expiry

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        ns = d.pop("ns")

        op = KVOperationOp(d.pop("op"))

        after = d.pop("after", UNSET)

        delta = d.pop("delta", UNSET)

        expect = d.pop("expect", UNSET)

        forever = d.pop("forever", UNSET)

        key = d.pop("key", UNSET)

        keys = cast(list[str], d.pop("keys", UNSET))

        keys_only = d.pop("keysOnly", UNSET)

        limit = d.pop("limit", UNSET)

        max_ = d.pop("max", UNSET)

        min_ = d.pop("min", UNSET)

        prefix = d.pop("prefix", UNSET)

        required = d.pop("required", UNSET)

        ttl_seconds = d.pop("ttlSeconds", UNSET)

        value = d.pop("value", UNSET)

        keep_expiry = d.pop("keepExpiry", UNSET)

        kv_operation = cls(
            ns=ns,
            op=op,
            after=after,
            delta=delta,
            expect=expect,
            forever=forever,
            key=key,
            keys=keys,
            keys_only=keys_only,
            limit=limit,
            max_=max_,
            min_=min_,
            prefix=prefix,
            required=required,
            ttl_seconds=ttl_seconds,
            value=value,
            keep_expiry=keep_expiry,
        )

        kv_operation.additional_properties = d
        return kv_operation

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
