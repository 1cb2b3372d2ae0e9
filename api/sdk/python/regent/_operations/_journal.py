"""Sends signals to a job, reads its journal, and redrives it."""

import json
import re
from collections.abc import Callable, Generator
from typing import Any

from .._core._encoding import encode_typed
from .._core._exchange import Exchange, R, Request, members, segment
from ..rest.models.journal_entry import JournalEntry
from ..rest.models.redrive_job_response import RedriveJobResponse

_NAME = re.compile(r"[^\x00-\x1f\x7f-\x9f\ud800-\udfff]{1,255}")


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


def read_journal(
    reference: str, page_of: Callable[[str, str | None], Generator[R, Any, Any]]
) -> Generator[R, Any, list[JournalEntry]]:
    """Return the entries of all pages."""
    entries: list[JournalEntry] = []
    after = None
    while True:
        page = yield from page_of(reference, after)
        entries += map(JournalEntry.from_dict, page["entries"])
        if not (after := page.get("next")):
            return entries
