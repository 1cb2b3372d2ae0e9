from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

if TYPE_CHECKING:
    from ..models.kv_operation import KVOperation
    from ..models.timer_operation import TimerOperation
    from ..models.transaction_operation import TransactionOperation


T = TypeVar("T", bound="TransactionRequest")


@_attrs_define
class TransactionRequest:
    """
    Attributes:
        operations (list[TransactionOperation]): May be empty if there are kv or timers operations. Pushes and
            acknowledgments for any queues, partitions and groups. At most 250000 messages and acknowledgments by default
            (REGENT_MAX_ITEMS).
        required_leases (list[str] | None | Unset): Leases under which the acknowledged messages were delivered.
        kv (list[KVOperation] | None | Unset): At most 64 key-value operations on 256 keys, without getPrefix. They run
            first.
        timers (list[TimerOperation] | None | Unset): Timers to schedule or cancel.
    """

    operations: list[TransactionOperation]
    required_leases: list[str] | None | Unset = UNSET
    kv: list[KVOperation] | None | Unset = UNSET
    timers: list[TimerOperation] | None | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        operations = []
        for operations_item_data in self.operations:
            operations_item = operations_item_data.to_dict()
            operations.append(operations_item)

        required_leases: list[str] | None | Unset
        if isinstance(self.required_leases, Unset):
            required_leases = UNSET
        elif isinstance(self.required_leases, list):
            required_leases = self.required_leases

        else:
            required_leases = self.required_leases

        kv: list[dict[str, Any]] | None | Unset
        if isinstance(self.kv, Unset):
            kv = UNSET
        elif isinstance(self.kv, list):
            kv = []
            for kv_type_0_item_data in self.kv:
                kv_type_0_item = kv_type_0_item_data.to_dict()
                kv.append(kv_type_0_item)

        else:
            kv = self.kv

        timers: list[dict[str, Any]] | None | Unset
        if isinstance(self.timers, Unset):
            timers = UNSET
        elif isinstance(self.timers, list):
            timers = []
            for timers_type_0_item_data in self.timers:
                timers_type_0_item = timers_type_0_item_data.to_dict()
                timers.append(timers_type_0_item)

        else:
            timers = self.timers

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "operations": operations,
            }
        )
        if required_leases is not UNSET:
            field_dict["requiredLeases"] = required_leases
        if kv is not UNSET:
            field_dict["kv"] = kv
        if timers is not UNSET:
            field_dict["timers"] = timers

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.kv_operation import KVOperation
        from ..models.timer_operation import TimerOperation
        from ..models.transaction_operation import TransactionOperation

        d = dict(src_dict)
        operations = []
        _operations = d.pop("operations")
        for operations_item_data in _operations:
            operations_item = TransactionOperation.from_dict(operations_item_data)

            operations.append(operations_item)

        def _parse_required_leases(data: object) -> list[str] | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            try:
                if not isinstance(data, list):
                    raise TypeError()
                required_leases_type_0 = cast(list[str], data)

                return required_leases_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(list[str] | None | Unset, data)

        required_leases = _parse_required_leases(d.pop("requiredLeases", UNSET))

        def _parse_kv(data: object) -> list[KVOperation] | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            try:
                if not isinstance(data, list):
                    raise TypeError()
                kv_type_0 = []
                _kv_type_0 = data
                for kv_type_0_item_data in _kv_type_0:
                    kv_type_0_item = KVOperation.from_dict(kv_type_0_item_data)

                    kv_type_0.append(kv_type_0_item)

                return kv_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(list[KVOperation] | None | Unset, data)

        kv = _parse_kv(d.pop("kv", UNSET))

        def _parse_timers(data: object) -> list[TimerOperation] | None | Unset:
            if data is None:
                return data
            if isinstance(data, Unset):
                return data
            try:
                if not isinstance(data, list):
                    raise TypeError()
                timers_type_0 = []
                _timers_type_0 = data
                for timers_type_0_item_data in _timers_type_0:
                    timers_type_0_item = TimerOperation.from_dict(
                        timers_type_0_item_data
                    )

                    timers_type_0.append(timers_type_0_item)

                return timers_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(list[TimerOperation] | None | Unset, data)

        timers = _parse_timers(d.pop("timers", UNSET))

        transaction_request = cls(
            operations=operations,
            required_leases=required_leases,
            kv=kv,
            timers=timers,
        )

        transaction_request.additional_properties = d
        return transaction_request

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
