"""Sends the definition of a task's queue to the server."""

import logging
import time
from typing import Any

import httpx

from .._core._exchange import Caller, Exchange, Request, segment
from .._core._types import RegentError

_REPEAT_AFTER = 60  # the server keeps the definition of a deleted queue for five times as long

_log = logging.getLogger("regent")


def ensure(caller: Caller, queue: str, definition: dict[str, Any], for_push: bool = False) -> Exchange[bool]:
    """Create the queue for a producer unless it exists.

    for_push makes it return false during an outage. The definition must then be part of the push.
    """
    sent, now = caller._checks.definitions.get(queue), time.monotonic()
    if sent is None:
        if (yield from _send("POST", queue, definition, repeatable=True, outage_ok=for_push)) is None and for_push:
            return False
        caller._checks.definitions[queue] = now
    elif now - sent >= _REPEAT_AFTER:
        caller._checks.definitions[queue] = now
        try:
            yield from _send("POST", queue, definition, repeatable=False)
        except (RegentError, httpx.TransportError) as error:  # after any other, the server may still spool the push
            if isinstance(error, RegentError) and error._is_log:
                caller._checks.definitions.pop(queue, None)
                raise
    return True


def for_spool(definition: dict[str, Any]) -> dict[str, Any]:
    """Leave out the parameters, which could exceed the 4 KiB that a push allows. A worker adds them."""
    return definition | {"jobs": {rule: value for rule, value in definition["jobs"].items() if rule != "parameters"}}


def apply(queue: str, definition: dict[str, Any]) -> Exchange[None]:
    """Create the queue for a worker, or apply what has changed in the newest definition among the task's workers."""
    for warning in (yield from _send("PUT", queue, definition, repeatable=True))["warnings"]:
        _log.warning("regent: task has a warning (%r): %s", queue, warning)


def _send(
    method: str, queue: str, definition: dict[str, Any], repeatable: bool, outage_ok: bool = False
) -> Exchange[Any]:
    path = f"/api/v1/resources/queues/{segment(queue)}/definition"
    params = {"reports": "true"} if method == "PUT" else None
    return (yield Request(path, definition, params, repeatable, method, outage_ok=outage_ok))
