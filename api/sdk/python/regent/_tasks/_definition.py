"""Sends the definition of a task's queue to the server."""

import contextlib
import logging
import time
from typing import Any

import httpx

from .._core._older_servers import send_definition
from .._core._steps import Caller, Request, Steps, segment
from .._core._types import RegentError

_REPEAT_AFTER = 60  # the server keeps the definition of a deleted queue for five times as long

_log = logging.getLogger("regent")


def ensure(caller: Caller, queue: str, definition: dict[str, Any]) -> Steps[None]:
    """Create the queue for a producer unless it exists."""
    sent, now = caller._checks.definitions.get(queue), time.monotonic()
    if sent is None:
        yield from _send("POST", queue, definition, repeatable=True)
        caller._checks.definitions[queue] = now
    elif now - sent >= _REPEAT_AFTER:
        caller._checks.definitions[queue] = now
        with contextlib.suppress(RegentError, httpx.TransportError):  # the server may still spool the push
            yield from _send("POST", queue, definition, repeatable=False)


def apply(queue: str, definition: dict[str, Any]) -> Steps[None]:
    """Create the queue for a worker, or apply what has changed in the newest definition among the task's workers."""
    for warning in (yield from _send("PUT", queue, definition, repeatable=True))["warnings"]:
        _log.warning("regent: task has a warning (%r): %s", queue, warning)


def _send(method: str, queue: str, definition: dict[str, Any], repeatable: bool) -> Steps[Any]:
    path = f"/api/v1/resources/queues/{segment(queue)}/definition"
    params = {"reports": "true"} if method == "PUT" else None
    return send_definition(lambda body: Request(path, body, params, repeatable=repeatable, method=method), definition)
