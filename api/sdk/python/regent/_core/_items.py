"""Converts an application's messages to the form that requests have."""

import os
import time
import uuid
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ._encoding import to_text
from ._types import Item, Priority

PRIORITY_HEADER = "regent-priority"
MESSAGE_KEY_HEADER = "regent-message-key"

Encoded = dict[str, Any]
"""A message or a timer as a member of a request."""


def encode_items(queue: str, items: Iterable[Item], generate: Callable[[], str] | None = None) -> list[Encoded]:
    """Return the items of a push. Each has an id, so that the request is safe to repeat."""
    encoded, generate = [], generate or new_id
    for item in items:
        message = {"queue": queue, "payload": item.value, "transactionId": to_text("id", item.id) or generate()}
        if item.partition is not None:
            message["partition"] = to_text("partition", item.partition)
        if item.key is not None:
            message["key"] = to_text("key", item.key)
        if headers := copy_headers(item.headers, item.priority):
            message["headers"] = headers
        encoded.append(message)
    return encoded


def copy_headers(headers: Mapping[str, str] | None, priority: Priority | None = None) -> dict[str, str] | None:
    """Return a copy that the caller cannot change, with the header for priority, or None if there are no headers."""
    if priority is not None:
        if not isinstance(priority, str):
            raise TypeError("priority must be high, normal or low")
        return (copy_headers(headers) or {}) | {PRIORITY_HEADER: priority}
    if headers is None:
        return None
    if not isinstance(headers, Mapping):
        raise TypeError("headers must be a mapping of strings")
    for name, value in headers.items():
        if not isinstance(name, str) or not isinstance(value, str):
            raise TypeError(f"headers[{name!r}]: the name and the value must be strings")
    return dict(headers) or None


def timer_headers(headers: Mapping[str, str] | None, message_key: str | None) -> Mapping[str, str] | None:
    """Return the headers of a pending timer, which include the key of its message."""
    if (key := to_text("message_key", message_key)) is None:
        return headers
    return (copy_headers(headers) or {}) | {MESSAGE_KEY_HEADER: key}


def new_id() -> str:
    """Return a time-ordered id, which the server deduplicates cheaply."""
    # uuid.uuid7 has a counter that threads and forked processes can repeat. A job's id would then have 20 random bits.
    return str(uuid.UUID(bytes=int(time.time() * 1000).to_bytes(6) + os.urandom(10), version=7))
