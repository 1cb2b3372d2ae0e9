from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.await_request_kind import AwaitRequestKind
from ..types import UNSET, Unset

T = TypeVar("T", bound="AwaitRequest")


@_attrs_define
class AwaitRequest:
    """
    Attributes:
        kind (AwaitRequestKind):
        lease_id (str): The value from the popped message.
        name (str): The name of the sleep, signal, spawn, patch or mailbox_wait. That of a mailbox_close is
            close_mailbox.
        offset (int): The value from the popped message.
        partition_id (str): The value from the popped message.
        consumer_group (None | str | Unset): Group that received the message.
        number (int | Unset): How often the job's function has already waited for this signal or these children, or for
            a value under this name.
        timeout_ms (int | None | Unset): The duration of a sleep, or the timeout of another wait. Only the request that
            begins the wait counts.
        until (datetime.datetime | None | Unset): Instead of timeoutMs.
        call (int | Unset): One more than the highest call among the entries that this run has reached. By default, the
            entry follows all others. A patch needs it, and leaves the number to the next call.
    """

    kind: AwaitRequestKind
    lease_id: str
    name: str
    offset: int
    partition_id: str
    consumer_group: None | str | Unset = UNSET
    number: int | Unset = UNSET
    timeout_ms: int | None | Unset = UNSET
    until: datetime.datetime | None | Unset = UNSET
    call: int | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        kind = self.kind.value

        lease_id = self.lease_id

        name = self.name

        offset = self.offset

        partition_id = self.partition_id

        consumer_group: None | str | Unset
        if isinstance(self.consumer_group, Unset):
            consumer_group = UNSET
        else:
            consumer_group = self.consumer_group

        number = self.number

        timeout_ms: int | None | Unset
        if isinstance(self.timeout_ms, Unset):
            timeout_ms = UNSET
        else:
            timeout_ms = self.timeout_ms

        until: None | str | Unset
        if isinstance(self.until, Unset):
            until = UNSET
        elif isinstance(self.until, datetime.datetime):
            until = self.until.isoformat()
        else:
            until = self.until

        call = self.call

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "kind": kind,
                "leaseId": lease_id,
                "name": name,
                "offset": offset,
                "partitionId": partition_id,
            }
        )
        if consumer_group is not UNSET:
            field_dict["consumerGroup"] = consumer_group
        if number is not UNSET:
            field_dict["number"] = number
        if timeout_ms is not UNSET:
            field_dict["timeoutMs"] = timeout_ms
        if until is not UNSET:
            field_dict["until"] = until
        if call is not UNSET:
            field_dict["call"] = call

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        kind = AwaitRequestKind(d.pop("kind"))

        lease_id = d.pop("leaseId")

        name = d.pop("name")

        offset = d.pop("offset")

        partition_id = d.pop("partitionId")

        def _parse_consumer_group(data: object) -> None | str | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(None | str | Unset, data)

        consumer_group = _parse_consumer_group(d.pop("consumerGroup", UNSET))

        number = d.pop("number", UNSET)

        def _parse_timeout_ms(data: object) -> int | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            return cast(int | None | Unset, data)

        timeout_ms = _parse_timeout_ms(d.pop("timeoutMs", UNSET))

        def _parse_until(data: object) -> datetime.datetime | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                until_type_0 = datetime.datetime.fromisoformat(data)

                return until_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None | Unset, data)

        until = _parse_until(d.pop("until", UNSET))

        call = d.pop("call", UNSET)

        await_request = cls(
            kind=kind,
            lease_id=lease_id,
            name=name,
            offset=offset,
            partition_id=partition_id,
            consumer_group=consumer_group,
            number=number,
            timeout_ms=timeout_ms,
            until=until,
            call=call,
        )

        await_request.additional_properties = d
        return await_request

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
