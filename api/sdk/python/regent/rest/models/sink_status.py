from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import Any, Self, TypeVar, cast

from attrs import define as _attrs_define
from attrs import field as _attrs_field

T = TypeVar("T", bound="SinkStatus")


@_attrs_define
class SinkStatus:
    """
    Attributes:
        archived_until (datetime.datetime | None): The pointer: the sink has processed every earlier message.
        bytes_ (int): Size of the objects written.
        destination (None | str):
        hold (bool): Whether the queue's retention waits for this sink.
        lag_seconds (int): Age of the pointer. Up to the maximum window age is normal.
        last_commit_at (datetime.datetime | None):
        last_error (None | str): The latest failure. It remains after the sink has recovered.
        last_error_at (datetime.datetime | None):
        owner (None | str): The server that is working on the queue, or did so last.
        queue (str):
        records (int): Messages archived.
        records_lost (int): Messages deleted before they were archived.
        safe_time_held_by (None | str): The open transaction that the sink is waiting for.
        sink (str):
        state (str): ok; failing (it is retried); conflict (it needs an operator); paused; stopped (no server runs it);
            or missing (the queue does not exist).
        windows (int): Number of the last committed window.
    """

    archived_until: datetime.datetime | None
    bytes_: int
    destination: None | str
    hold: bool
    lag_seconds: int
    last_commit_at: datetime.datetime | None
    last_error: None | str
    last_error_at: datetime.datetime | None
    owner: None | str
    queue: str
    records: int
    records_lost: int
    safe_time_held_by: None | str
    sink: str
    state: str
    windows: int
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        archived_until: None | str
        if isinstance(self.archived_until, datetime.datetime):
            archived_until = self.archived_until.isoformat()
        else:
            archived_until = self.archived_until

        bytes_ = self.bytes_

        destination: None | str
        destination = self.destination

        hold = self.hold

        lag_seconds = self.lag_seconds

        last_commit_at: None | str
        if isinstance(self.last_commit_at, datetime.datetime):
            last_commit_at = self.last_commit_at.isoformat()
        else:
            last_commit_at = self.last_commit_at

        last_error: None | str
        last_error = self.last_error

        last_error_at: None | str
        if isinstance(self.last_error_at, datetime.datetime):
            last_error_at = self.last_error_at.isoformat()
        else:
            last_error_at = self.last_error_at

        owner: None | str
        owner = self.owner

        queue = self.queue

        records = self.records

        records_lost = self.records_lost

        safe_time_held_by: None | str
        safe_time_held_by = self.safe_time_held_by

        sink = self.sink

        state = self.state

        windows = self.windows

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "archivedUntil": archived_until,
                "bytes": bytes_,
                "destination": destination,
                "hold": hold,
                "lagSeconds": lag_seconds,
                "lastCommitAt": last_commit_at,
                "lastError": last_error,
                "lastErrorAt": last_error_at,
                "owner": owner,
                "queue": queue,
                "records": records,
                "recordsLost": records_lost,
                "safeTimeHeldBy": safe_time_held_by,
                "sink": sink,
                "state": state,
                "windows": windows,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        d = dict(src_dict)

        def _parse_archived_until(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                archived_until_type_0 = datetime.datetime.fromisoformat(data)

                return archived_until_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        archived_until = _parse_archived_until(d.pop("archivedUntil"))

        bytes_ = d.pop("bytes")

        def _parse_destination(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        destination = _parse_destination(d.pop("destination"))

        hold = d.pop("hold")

        lag_seconds = d.pop("lagSeconds")

        def _parse_last_commit_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                last_commit_at_type_0 = datetime.datetime.fromisoformat(data)

                return last_commit_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        last_commit_at = _parse_last_commit_at(d.pop("lastCommitAt"))

        def _parse_last_error(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        last_error = _parse_last_error(d.pop("lastError"))

        def _parse_last_error_at(data: object) -> datetime.datetime | None:
            if data is None:
                return data
            try:
                if not isinstance(data, str):
                    raise TypeError()
                last_error_at_type_0 = datetime.datetime.fromisoformat(data)

                return last_error_at_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            return cast(datetime.datetime | None, data)

        last_error_at = _parse_last_error_at(d.pop("lastErrorAt"))

        def _parse_owner(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        owner = _parse_owner(d.pop("owner"))

        queue = d.pop("queue")

        records = d.pop("records")

        records_lost = d.pop("recordsLost")

        def _parse_safe_time_held_by(data: object) -> None | str:
            if data is None:
                return data
            return cast(None | str, data)

        safe_time_held_by = _parse_safe_time_held_by(d.pop("safeTimeHeldBy"))

        sink = d.pop("sink")

        state = d.pop("state")

        windows = d.pop("windows")

        sink_status = cls(
            archived_until=archived_until,
            bytes_=bytes_,
            destination=destination,
            hold=hold,
            lag_seconds=lag_seconds,
            last_commit_at=last_commit_at,
            last_error=last_error,
            last_error_at=last_error_at,
            owner=owner,
            queue=queue,
            records=records,
            records_lost=records_lost,
            safe_time_held_by=safe_time_held_by,
            sink=sink,
            state=state,
            windows=windows,
        )

        sink_status.additional_properties = d
        return sink_status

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
