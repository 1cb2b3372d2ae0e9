"""Detects a proxy that decodes the slashes in names, which would make a request mean something else."""

import contextlib
import re
from collections.abc import Iterator

import httpx

from ._http import raise_unless_result, transient
from ._types import RegentError

PROBE = "/api/v1/timers/a%2Fb?limit=1"
"""Once decoded, this list of timers becomes a lookup of one."""

# The path of a timer whose queue has no slash. The server takes the rest as the key.
_TIMER = re.compile("/api/v1/timers/(?:(?!%2F)[^/])+/([^/]+)")
# A key that a proxy changes when it merges slashes and resolves dots.
_NORMALIZED = re.compile("(^|%2F)(%2E){0,2}%2F|%2F(%2E){1,2}$")


def depends_on_slashes(path: str) -> bool:
    """Report whether decoding its slashes changes the meaning of a path."""
    return "%2F" in path and not ((timer := _TIMER.fullmatch(path)) and not _NORMALIZED.search(timer[1]))


@contextlib.contextmanager
def unless_rejected() -> Iterator[None]:
    """Ignore the rejection of PROBE for a key that may not read timers."""
    try:
        yield
    except RegentError as error:
        if transient(error) or error.code == "proxy":
            raise


def reject_decoding_proxy(response: httpx.Response) -> None:
    """Examine the response to PROBE."""
    raise_unless_result(response)
    if "found" in response.json():
        text = "a name contains /, and a proxy decodes %2F in paths; make it pass them unchanged"
        raise RegentError(text, 400, "proxy")
