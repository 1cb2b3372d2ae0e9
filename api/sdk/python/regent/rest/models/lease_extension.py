from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..types import UNSET, Unset

T = TypeVar("T", bound="LeaseExtension")


@_attrs_define
class LeaseExtension:
    """
    Attributes:
        expires_at (datetime.datetime | None): When the lease now ends.
        lease_id (str):
        locked (bool): An open transaction prevented the extension. The lease has not ended, so try again.
        success (bool): Whether the lease was extended.
        exclusive (bool | Unset): Its message must run alone to its end, because a crash has interrupted it in a shared
            run.
    """

    expires_at: datetime.datetime | None
    lease_id: str
    locked: bool
    success: bool
    exclusive: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        expires_at: None | str
        if isinstance(self.expires_at, datetime.datetime):
            expires_at = self.expires_at.isoformat()
        else:
            expires_at = self.expires_at

        lease_id = self.lease_id

        locked = self.locked

        success = self.success

        exclusive = self.exclusive

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "expiresAt": expires_at,
                "leaseId": lease_id,
                "locked": locked,
                "success": success,
            }
        )
        if exclusive is not UNSET:
            field_dict["exclusive"] = exclusive

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)

        def _parse_expires_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                expires_at_type_0 = datetime.datetime.fromisoformat(data)

                return expires_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        expires_at = _parse_expires_at(d.pop("expiresAt"))

        lease_id = d.pop("leaseId")

        locked = d.pop("locked")

        success = d.pop("success")

        exclusive = d.pop("exclusive", UNSET)

        lease_extension = cls(
            expires_at=expires_at,
            lease_id=lease_id,
            locked=locked,
            success=success,
            exclusive=exclusive,
        )

        lease_extension.additional_properties = d
        return lease_extension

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
