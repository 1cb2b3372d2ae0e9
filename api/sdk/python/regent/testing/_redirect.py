"""Changes where the requests of an existing client go."""

import contextlib
from collections.abc import Iterator
from typing import Any

import httpx

from .. import AsyncRegent, Regent
from .._core._exchange import Checks
from .._embedding._embed import ChildTransport
from .._tasks._job import Capturing
from .._transport import _clients


@contextlib.contextmanager
def redirect(client: Regent | AsyncRegent, target: Regent | AsyncRegent) -> Iterator[None]:
    """Send the requests of a client and of its tasks to the server of another, such as the client of a Server.

    The two need not be of the same kind. An embedded client starts no server of its own meanwhile. A job that is
    enqueued within a transaction still goes to the database of that transaction.
    """
    if not isinstance(target, Regent | AsyncRegent):
        raise TypeError(f"target must be a client, such as the client of a Server, not {type(target).__name__}")
    if type(client).__module__.startswith("regent.django"):
        raise TypeError("the client of regent.django cannot be redirected: in tests it uses Django's test database")
    source: Any = target.rest._client or target.rest._async_client
    settings: Any = {"base_url": source.base_url, "timeout": source.timeout, "headers": source.headers}
    # Nothing can await the closing of the asynchronous client, so it keeps no connections.
    unkept = settings | {"headers": {**source.headers, "connection": "close"}}
    if isinstance(server := _clients.transport_of(source), ChildTransport):
        blocking = httpx.Client(**settings, transport=_Shared(server))
        awaitable = httpx.AsyncClient(**unkept, transport=_Shared(server))
    else:
        blocking, awaitable = _clients.Client(**settings), _clients.AsyncClient(**unkept)
    with contextlib.closing(blocking), replacing(client, blocking, awaitable, None):
        yield


@contextlib.contextmanager
def replacing(
    client: Regent | AsyncRegent, blocking: httpx.Client, awaitable: httpx.AsyncClient, capture: Capturing | None
) -> Iterator[None]:
    """Change a client in place, because objects such as its namespaces share its parts."""
    if not isinstance(client, Regent | AsyncRegent):
        raise TypeError(f"client must be a Regent or an AsyncRegent, not {type(client).__name__}")
    rest, checks, attributes = client.rest, vars(client._checks), vars(client)
    earlier = rest._client, rest._async_client, attributes.get("_capture"), dict(checks)
    rest._client, rest._async_client, attributes["_capture"] = blocking, awaitable, capture
    checks.update(vars(Checks()))  # another server knows none of the client's tasks
    try:
        yield
    finally:
        rest._client, rest._async_client, attributes["_capture"] = earlier[:3]
        checks.update(earlier[3])


class _Shared(httpx.BaseTransport, httpx.AsyncBaseTransport):
    """Uses the server of another client, which closing does not stop."""

    def __init__(self, server: ChildTransport):
        self._server = server

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        return self._server.handle_request(request)

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        return await self._server.handle_async_request(request)
