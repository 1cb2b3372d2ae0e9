"""Sends the requests of the workers on one event loop."""

import functools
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

    async def send(
        self,
        method: str,
        path: str,
        *,
        params: dict[str, Any] | None = None,
        json: object = None,
        timeout: httpx.Timeout | float | None = None,
        hangup: Hangup | None = None,
    ) -> httpx.Response:
        """Make one request. If json is bytes, it is sent as it is."""
        client = self.client
        options: dict[str, Any] = {"params": params, "timeout": client.timeout if timeout is None else timeout}
        if json is not None:
            options["content"] = json if isinstance(json, bytes) else encode_json(json)
            options["headers"] = {"Content-Type": "application/json"}
        options["extensions"] = {WORKER: hangup or Hangup()}
        request: Any = functools.partial(client.request, method, absolute_url(client.base_url, path), **options)
        response: httpx.Response = await (self._threads.run(request) if self._threads else request())
        return response
