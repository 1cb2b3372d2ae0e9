from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

from ..models.health_database import HealthDatabase
from ..models.health_status import HealthStatus
from ..types import UNSET, Unset

T = TypeVar("T", bound="Health")


@_attrs_define
class Health:
    """
    Attributes:
        database (HealthDatabase): connected means that the database responds and, unless readOnly is set, accepts
            writes.
        engine (str):
        status (HealthStatus):
        version (str):
        read_only (bool | Unset): The server was started with --read-only and rejects writes.
        commit (str | Unset): The commit from which the server was built, if that is known.
        disk_full (bool | Unset): A write of this server has failed because the database's disk is full, and it still
            is.
    """

    database: HealthDatabase
    engine: str
    status: HealthStatus
    version: str
    read_only: bool | Unset = UNSET
    commit: str | Unset = UNSET
    disk_full: bool | Unset = UNSET
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        database = self.database.value

        engine = self.engine

        status = self.status.value

        version = self.version

        read_only = self.read_only

        commit = self.commit

        disk_full = self.disk_full

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "database": database,
                "engine": engine,
                "status": status,
                "version": version,
            }
        )
        if read_only is not UNSET:
            field_dict["readOnly"] = read_only
        if commit is not UNSET:
            field_dict["commit"] = commit
        if disk_full is not UNSET:
            field_dict["diskFull"] = disk_full

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)
        database = HealthDatabase(d.pop("database"))

        engine = d.pop("engine")

        status = HealthStatus(d.pop("status"))

        version = d.pop("version")

        read_only = d.pop("readOnly", UNSET)

        commit = d.pop("commit", UNSET)

        disk_full = d.pop("diskFull", UNSET)

        health = cls(
            database=database,
            engine=engine,
            status=status,
            version=version,
            read_only=read_only,
            commit=commit,
            disk_full=disk_full,
        )

        health.additional_properties = d
        return health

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
