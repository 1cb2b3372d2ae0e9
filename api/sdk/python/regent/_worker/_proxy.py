"""Tells a proxy's outage from its refusal of one route. The Go client's worker_proxy.go has the rules."""

import time
from collections.abc import Awaitable, Callable
from typing import Any

import httpx

from .._core._http import is_proxy_refusal, rejected
from .._core._types import RegentError

_PATIENCE = 300  # limits the retries, so that a lasting refusal still ends the worker with its error
_CREDENTIALS_PATIENCE = 10  # for status 401, because an application may renew its token when consume has failed


class ProxyOutage:
    """Measures for how long a proxy has refused every attempt at one request."""

    _since: float | None = None

    def may_pass(self, error: Exception | None) -> bool:
        """Take the result of each attempt, and report whether it is a refusal that is still worth retrying."""
        if not (isinstance(error, RegentError) and is_proxy_refusal(error)):
            self._since = None
            return False
        if self._since is None:
            self._since = time.monotonic()
        return time.monotonic() - self._since < (_CREDENTIALS_PATIENCE if error.status == 401 else _PATIENCE)

    def is_final(self, error: Exception, attempt: int, has_reached_server: bool) -> bool:
        """Take the error of each attempt, and report whether another is pointless."""
        may_pass = self.may_pass(error)
        if is_proxy_refusal(error):
            return not may_pass or (attempt == 1 and not has_reached_server)
        return rejected(error) or isinstance(error, httpx.UnsupportedProtocol)


async def send_optional(
    request: Callable[..., Awaitable[httpx.Response]], path: str, body: dict[str, Any]
) -> httpx.Response:
    """Make one attempt at a POST that has a fallback. A proxy's refusal is retryable if the server is not reached."""
    try:
        return await request("POST", path, json=body)
    except RegentError as error:
        if not is_proxy_refusal(error):
            raise
    try:
        await request("POST", "/api/v1/ack/batch", json={"acknowledgments": []})
    except RegentError as error:
        error.retryable |= is_proxy_refusal(error)
        if not rejected(error):
            raise
    return await request("POST", path, json=body)  # the outage may just have ended
