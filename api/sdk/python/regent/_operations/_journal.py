"""Sends signals to a job, reads its journal, and redrives it."""

import json
import re
import uuid
from collections.abc import Callable, Generator
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from .._core._encoding import encode_typed
from .._core._exchange import Exchange, Request, members, segment
from .._core._types import RegentError
from ..rest.models.child_counts import ChildCounts
from ..rest.models.redrive_job_response import RedriveJobResponse

_NAME = re.compile(r"[^\x00-\x1f\x7f-\x9f\ud800-\udfff]{1,255}")


@dataclass(frozen=True)
class JournalEntry:
    """A step, wait, signal, spawn or patch of a job."""

    __module__ = "regent"

    kind: str
    """One of step, sleep, signal, signal_wait, spawn, child_wait, patch, mailbox_value, mailbox_wait and mailbox_close.

    Later releases may add others.
    """
    name: str
    number: int
    """Counts from 0 the waits for the same signal or children. It is 0 for the other kinds."""
    state: str
    """completed, or for a step retrying or failed, for a wait waiting or timed_out, and for a spawn started.

    A mailbox_value is unread, received, or returned by close_mailbox.
    """
    created_at: datetime
    """When a step or signal was recorded, or when a wait or spawn began."""
    value: Any = None
    """The result of a step, the value of a signal or in the mailbox, or the answer of a patch, as JSON."""
    error: str | None = None
    """The latest error of a step, or for a child_wait that of the first child that has failed."""
    error_type: str | None = None
    errors: int | None = None
    """How often a step that is retrying or has failed has had an error."""
    until: datetime | None = None
    """When a sleep ends, or a wait times out."""
    ended_at: datetime | None = None
    """When the end of a wait or spawn was recorded."""
    children: ChildCounts | None = None
    """How many children of a spawn are in each state."""
    encrypted: bool = False
    """The value is still encrypted, because the server lacks its key."""


def check_name(name: object, parameter: str = "name") -> None:
    """Check the name of a step, sleep, signal or spawn."""
    if not isinstance(name, str):
        raise TypeError(f"{parameter} must be a string, not {type(name).__name__}")
    if not _NAME.fullmatch(name):
        raise ValueError(f"{parameter} must have 1 to 255 characters and no control character, not {name[:300]!r}")


def signal_value(name: str, value: object) -> str:
    """Check a signal, and return its value as JSON."""
    check_name(name)
    return encode_typed(value).decode()


def send_signal(reference: str, name: str, value: str) -> Exchange[bool]:
    body = {"name": name, "value": json.loads(value)}
    return bool((yield Request(f"/api/v1/jobs/{segment(reference)}/signals", body, repeatable=True))["duplicate"])


def mailbox_value(value: object, id: str | None) -> str:
    """Check the arguments of send, and return the value as JSON."""
    if id is not None:
        check_name(id, "id")
    return encode_typed(value).decode()


def send(reference: str, value: str, id: str | None) -> Exchange[bool]:
    body = {"value": json.loads(value), "id": id or str(uuid.uuid4())}  # so that a repeated request is stored once
    response = yield Request(f"/api/v1/jobs/{segment(reference)}/mailbox", body, repeatable=True)
    return id is not None and bool(response["duplicate"])


def unread_values(entries: list[JournalEntry]) -> list[Any]:
    unread = [entry for entry in entries if entry.state == "unread"]
    if any(entry.encrypted for entry in unread):
        raise RegentError("the values are encrypted, and need a server that has their key", 503, "undecryptable")
    return [entry.value for entry in unread]


def redrive_request(from_step: str | None, dry_run: bool) -> dict[str, Any]:
    if not isinstance(dry_run, bool):
        raise TypeError(f"dry_run must be True or False, not {dry_run!r}")
    if from_step is not None:
        check_name(from_step, "from_step")
    return members(fromStep=from_step, dryRun=dry_run)


def redrive(reference: str, request: dict[str, Any]) -> Exchange[RedriveJobResponse]:
    return RedriveJobResponse.from_dict((yield Request(f"/api/v1/jobs/{segment(reference)}/redrive", request)))


def journal_page(reference: str, after: str | None) -> Exchange[Any]:
    return (yield Request(f"/api/v1/jobs/{segment(reference)}/journal", None, members(after=after), True))


def read_journal[R](
    reference: str, page_of: Callable[[str, str | None], Generator[R, Any, Any]]
) -> Generator[R, Any, list[JournalEntry]]:
    """Return the entries of all pages."""
    entries: list[JournalEntry] = []
    after = None
    while True:
        page = yield from page_of(reference, after)
        entries += map(_entry, page["entries"])
        if not (after := page.get("next")):
            return entries


def _entry(entry: dict[str, Any]) -> JournalEntry:
    until, ended_at, children = map(entry.get, ("until", "endedAt", "children"))
    return JournalEntry(
        kind=entry["kind"],
        name=entry["name"],
        number=entry["number"],
        state=entry["state"],
        created_at=datetime.fromisoformat(entry["createdAt"]),
        value=entry.get("value"),
        error=entry.get("error"),
        error_type=entry.get("errorType"),
        errors=entry.get("errors"),
        until=datetime.fromisoformat(until) if until else None,
        ended_at=datetime.fromisoformat(ended_at) if ended_at else None,
        children=ChildCounts.from_dict(children) if children else None,
        encrypted=bool(entry.get("encrypted")),
    )


def children_page(reference: str, name: str, after: str | None) -> Exchange[Any]:
    return (yield Request(f"/api/v1/jobs/{segment(reference)}/children", None, members(name=name, after=after), True))


def read_children[R](
    reference: str, name: str, page_of: Callable[[str, str, str | None], Generator[R, Any, Any]]
) -> Generator[R, Any, list[dict[str, Any]]]:
    """Return the children of all pages, or none if the job has not reached the spawn."""
    check_name(name)
    children: list[dict[str, Any]] = []
    after = None
    while True:
        try:
            page = yield from page_of(reference, name, after)
        except RegentError as error:
            if (error.status, error._invalid) != (404, "name"):
                raise
            return []
        children += page["children"]
        if not (after := page.get("next")):
            return children
