"""Requests, error responses and retry rules that the synchronous and asyncio clients share."""

import contextlib
import functools
import json
import logging
import random
from collections.abc import Mapping
from typing import Any

import httpx

from ..rest.types import Response
from ._numbers import check_numbers
from ._recognize import is_regents
from ._types import RegentError

PUSH_TRIES = 8

OMITTED = "~omitted~"
"""Stands for the long segment in a LongURL."""


def attempt_limit(tries: int | None) -> int | None:
    """Check the argument tries of a client, and return it as at least 1."""
    check_numbers(tries=tries, unlimited=True)
    return None if tries is None else max(tries, 1)


@functools.lru_cache(maxsize=1000)
def absolute_url(base: httpx.URL, path: str) -> httpx.URL:
    """Join them as httpx would for each request, which takes longer than all else in building one."""
    return base.copy_with(raw_path=base.raw_path + httpx.URL(path).raw_path.lstrip(b"/"))


class LongURL(httpx.URL):
    """A URL whose path is longer than httpx parses, as with the reference of a job that has a long id.

    Transports send raw_path. All else, such as the log, sees a shorter path, which has no reference.
    """

    def __init__(self, short: httpx.URL, segment: str):
        super().__init__(short)
        self._segment = segment.encode()

    @property
    def raw_path(self) -> bytes:
        return super().raw_path.replace(OMITTED.encode(), self._segment, 1)


def after_wait(timeout: httpx.Timeout, wait: float) -> httpx.Timeout:
    """Return the timeout of a request that the server may hold for wait seconds."""
    return timeout if timeout.read is None else httpx.Timeout(**timeout.as_dict() | {"read": timeout.read + wait})


def missing_results(count: int, what: str) -> str:
    return f"the response does not have results for {count} {what}"


def results(response: httpx.Response, count: int, what: str, member: str | None = None) -> list[dict[str, Any]]:
    """Return a result for each item of a request, or raise an error after which the request can be repeated."""
    with contextlib.suppress(ValueError, TypeError, KeyError):
        found = response.json()[member] if member else response.json()
        if isinstance(found, list) and len(found) == count:
            return found
    raise httpx.RemoteProtocolError(missing_results(count, what))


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
    error = RegentError(
        body.get("detail") or body.get("error") or httpx.codes.get_reason_phrase(status),
        int(status),
        body.get("code", ""),
        bool(body.get("retryable", status in (429, 503))),
        float(after) if after.isdigit() else 0,
    )
    # A proxy may remove the header, and a mock may lack it. Too large a request must shrink, whoever says so.
    has_mark = "Regent-Release" in headers or "retryable" in body or str(error.code).startswith("QN")
    if not has_mark and rejected(error) and status != 413:
        error._is_proxy_refusal = True
    error._invalid = body.get("invalid", "")
    return error


def raise_unless_result(response: httpx.Response) -> None:
    """Raise RegentError for an error response, and a retryable one for a proxy's response in place of a result."""
    if not response.is_success:
        raise response_error(response.status_code, response.headers, response.content)
    if not is_regents(response):
        raise RegentError("the response is not from Regent", response.status_code, retryable=True)


def is_proxy_refusal(error: Exception) -> bool:
    """Report whether a response that would reject a request is not Regent's."""
    return isinstance(error, RegentError) and error._is_proxy_refusal


def raise_for_error_page(response: httpx.Response) -> None:
    """Raise RegentError for a proxy's error page, which the generated code cannot parse."""
    if response.status_code >= 400 and not response.headers.get("Content-Type", "").startswith("application/json"):
        raise response_error(response.status_code, response.headers, b"")


async def raise_for_error_page_async(response: httpx.Response) -> None:
    raise_for_error_page(response)


def transient(error: Exception) -> bool:
    """Report whether an error is a connection error, a proxy's report of one, or retryable."""
    if isinstance(error, RegentError):
        return error.retryable or error.status in (408, 502, 504)
    return not isinstance(error, httpx.UnsupportedProtocol)


def rejected(error: Exception) -> bool:
    """Report whether the request itself is refused, or its server is too old, so that waiting cannot help."""
    if not isinstance(error, RegentError) or transient(error):
        return False
    return error.status < 500 or error.code == "unsupported"


def retry_delay(attempt: int, error: Exception) -> float:
    """Return a delay that doubles from 0.1 to 10 seconds, with jitter, and honors Retry-After."""
    limit = min(0.1 * (1 << min(attempt - 1, 7)), 10)
    return max(random.uniform(limit / 2, limit), error.after if isinstance(error, RegentError) else 0)


@functools.lru_cache(maxsize=1000)
def warn_once(text: str) -> None:
    logging.getLogger("regent").warning("regent: %s", text)
