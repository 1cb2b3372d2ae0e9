"""Sends the requests of the workers on one event loop."""

import functools
from collections.abc import Callable
from typing import Any

import httpx

from .._core._encoding import encode_json
from .._core._http import absolute_url
from .._core._pool import Pool
from ._hangup import WORKER, Hangup
from ._request_log import hide_requests


class Requests:
    """threads make the calls of a synchronous client."""

    def __init__(self, client: httpx.Client | httpx.AsyncClient, threads: Pool | None = None):
        self.client, self._threads = client, threads
        hide_requests(str(client.base_url))

    @property
    def blocks(self) -> bool:
        """The client is synchronous, so any thread can call the result of prepare."""
        return self._threads is not None

    async def send(self, method: str, path: str, **arguments: Any) -> httpx.Response:
        """Make one request, with the arguments of prepare."""
        request = self.prepare(method, path, **arguments)
        response: httpx.Response = await (self._threads.run(request) if self._threads else request())
        return response

    def prepare(
        self,
        method: str,
        path: str,
        *,
        params: dict[str, Any] | None = None,
        json: object = None,
        timeout: httpx.Timeout | float | None = None,
        hangup: Hangup | None = None,
    ) -> Callable[[], Any]:
        """Return the call of the client that makes a request. If json is bytes, it is sent as it is."""
        client = self.client
        options: dict[str, Any] = {"params": params, "timeout": client.timeout if timeout is None else timeout}
        if json is not None:
            options["content"] = json if isinstance(json, bytes) else encode_json(json)
            options["headers"] = {"Content-Type": "application/json"}
        options["extensions"] = {WORKER: hangup or Hangup()}
        return functools.partial(client.request, method, absolute_url(client.base_url, path), **options)
