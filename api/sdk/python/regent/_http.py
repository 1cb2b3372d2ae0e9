"""Requests, error responses and retry rules that the synchronous and asyncio clients share."""

import json
import os
import random
import time
import uuid
from collections.abc import Iterable, Mapping
from typing import Any, cast

import httpx

from ._types import Item, RegentError
from .rest.client import AuthenticatedClient, Client
from .rest.models.push_item import PushItem
from .rest.models.push_request import PushRequest
from .rest.models.push_result import PushResult
from .rest.types import UNSET, Response

PUSH_TRIES = 8


def new_client(url: str, token: str | None, timeout: float) -> AuthenticatedClient:
    """Return a client for the generated functions."""
    # Every waiting pop holds a connection, so a limit could keep acks and renewals from being sent. httpx examines
    # all idle connections for each request, so keeping more of them would cost more than it saves.
    arguments = {"limits": httpx.Limits(max_connections=None, max_keepalive_connections=100, keepalive_expiry=30)}
    if token:
        return AuthenticatedClient(base_url=url, token=token, timeout=httpx.Timeout(timeout), httpx_args=arguments)
    # The generated functions are annotated with AuthenticatedClient, but work with either class.
    return cast(AuthenticatedClient, Client(base_url=url, timeout=httpx.Timeout(timeout), httpx_args=arguments))


def check(response: Response[Any]) -> Any:
    """Return the body of a successful response and raise RegentError for any other.

    Use it with the generated functions: check(get_queue.sync_detailed("orders", client=regent.rest)).
    """
    if 200 <= response.status_code < 300:
        return response.parsed
    raise response_error(response.status_code, response.headers, response.content)


def response_error(status: int, headers: Mapping[str, str], content: bytes) -> RegentError:
    """Convert an error response to an exception."""
    try:
        body = json.loads(content)
    except ValueError:
        body = None
    if not isinstance(body, dict):  # a proxy's page, or the items of a push that failed as a whole
        body = {}
    after = headers.get("Retry-After", "0")
    return RegentError(
        body.get("detail") or body.get("error") or httpx.codes.get_reason_phrase(status),
        int(status),
        body.get("code", ""),
        bool(body.get("retryable", status in (429, 503))),
        float(after) if after.isdigit() else 0,
    )


def raise_for_error_page(response: httpx.Response) -> None:
    """Raise RegentError for a proxy's error page, which the generated code cannot parse."""
    if response.status_code >= 400 and not response.headers.get("Content-Type", "").startswith("application/json"):
        raise response_error(response.status_code, response.headers, b"")


def transient(error: Exception) -> bool:
    """Report whether an error is a connection error, a proxy's report of one, or retryable."""
    if isinstance(error, RegentError):
        return error.retryable or error.status in (408, 502, 504)
    return not isinstance(error, httpx.UnsupportedProtocol)


def retry_delay(attempt: int, error: Exception) -> float:
    """Return a delay that doubles from 0.1 to 10 seconds, with jitter, and honors Retry-After."""
    limit = min(0.1 * (1 << min(attempt - 1, 7)), 10)
    return max(random.uniform(limit / 2, limit), error.after if isinstance(error, RegentError) else 0)


def push_request(queue: str, items: Iterable[Item]) -> PushRequest:
    """Return a request in which every item has an id, so that it is safe to repeat."""
    return PushRequest(
        items=[
            PushItem(
                queue=queue,
                payload=item.value,
                partition=UNSET if item.partition is None else item.partition,
                transaction_id=item.id or _uuid7(),
                key=UNSET if item.key is None else item.key,
            )
            for item in items
        ]
    )


def push_results(response: Response[Any]) -> list[PushResult]:
    """Return the results of a push, or raise RegentError if any item failed."""
    results: list[PushResult] = check(response)
    for result in results:
        if result.status == "failed":
            raise RegentError(str(result.error or "a message failed"), 201, retryable=True)
    return results


def _uuid7() -> str:
    """Return a time-ordered id, which the server deduplicates cheaply."""
    raw = bytearray(int(time.time() * 1000).to_bytes(6, "big") + os.urandom(10))
    raw[6] = (raw[6] & 0x0F) | 0x70
    raw[8] = (raw[8] & 0x3F) | 0x80
    return str(uuid.UUID(bytes=bytes(raw)))
