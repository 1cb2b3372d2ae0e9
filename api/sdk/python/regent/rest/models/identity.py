from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast
from uuid import UUID

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="Identity")


@_attrs_define
class Identity:
    """
    Attributes:
        access_levels (list[str]): The access levels of the routes that these roles may call.
        auth_required (bool): Whether the server requires a token.
        roles (list[str]): admin, read-write, read-only or write-only. Without authentication, admin.
        server_wide (bool): Whether the caller may use routes that cover all tenants.
        subject (None | str): The token's subject or the API key's name.
        tenant (UUID):
    """

    access_levels: list[str]
    auth_required: bool
    roles: list[str]
    server_wide: bool
    subject: None | str
    tenant: UUID
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        access_levels = self.access_levels

        auth_required = self.auth_required

        roles = self.roles

        server_wide = self.server_wide

        subject: None | str
        subject = self.subject

        tenant = str(self.tenant)

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "accessLevels": access_levels,
                "authRequired": auth_required,
                "roles": roles,
                "serverWide": server_wide,
                "subject": subject,
                "tenant": tenant,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        access_levels = cast(list[str], d.pop("accessLevels"))

        auth_required = d.pop("authRequired")

        roles = cast(list[str], d.pop("roles"))

        server_wide = d.pop("serverWide")

        def _parse_subject(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        subject = _parse_subject(d.pop("subject"))

        tenant = UUID(d.pop("tenant"))

        identity = cls(
            access_levels=access_levels,
            auth_required=auth_required,
            roles=roles,
            server_wide=server_wide,
            subject=subject,
            tenant=tenant,
        )

        identity.additional_properties = d
        return identity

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
