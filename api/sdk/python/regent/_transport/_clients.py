"""HTTP clients that open their own connections after a fork, and in each event loop.

Two processes that share a connection read each other's responses. The clients compare process ids, because some servers
fork without running Python's hooks. They stay the same objects, so that an application's settings are kept.
"""

import math
import os
from typing import Any, cast

import httpx

from .._core._event_loops import PerLoop
from .._core._http import raise_for_error_page, raise_for_error_page_async
from .._core._numbers import check_numbers
from ..rest import client as generated
from ._httpx_internals import DelegatingAsyncClient, skip_absent_cookies, take_transports, transport_of

# Every waiting pop holds a connection, so a limit could keep acks and renewals from being sent. httpx examines all
# idle connections for each request, so keeping more of them would cost more than it saves.
MAX_IDLE, IDLE_SECONDS = 100, 30
LIMITS = httpx.Limits(max_connections=None, max_keepalive_connections=MAX_IDLE, keepalive_expiry=IDLE_SECONDS)


def _timeout(timeout: float) -> httpx.Timeout:
    if not isinstance(timeout, httpx.Timeout | tuple):
        check_numbers(timeout=timeout, unlimited=True)
    return httpx.Timeout(None if timeout == math.inf else timeout)


def new_client(url: str, token: str | None, timeout: float) -> generated.AuthenticatedClient:
    """Return a client for the generated functions."""
    arguments: dict[str, Any] = {"base_url": url, "timeout": _timeout(timeout), "httpx_args": {"limits": LIMITS}}
    if token:
        return generated.AuthenticatedClient(token=str(token).strip(), **arguments)
    # The generated functions are annotated with AuthenticatedClient, but work with either class.
    return cast(generated.AuthenticatedClient, generated.Client(**arguments))


def settings(url: str, token: str | None, timeout: float) -> dict[str, Any]:
    """Return the arguments with which that client would create an httpx client."""
    headers = {"Authorization": f"Bearer {str(token).strip()}"} if token else {}  # a file leaves a line break
    return {"base_url": url, "timeout": _timeout(timeout), "headers": headers}


def _leave_inherited(client: "Client | AsyncClient") -> None:
    """Replace inherited connections without closing them, because the parent still uses them."""
    if client.pid != os.getpid():
        fresh = type(client)()
        take_transports(client, fresh)
        client.pid, client.own_transport = fresh.pid, fresh.own_transport


class Client(httpx.Client):
    def __init__(self, **settings: Any):
        super().__init__(limits=LIMITS, **settings)
        self.pid = os.getpid()
        skip_absent_cookies(self)
        self.own_transport = transport_of(self)  # an application or its instrumentation can replace it

    def send(self, request: httpx.Request, **options: Any) -> httpx.Response:
        _leave_inherited(self)
        return super().send(request, **options)

    def close(self) -> None:
        _leave_inherited(self)
        super().close()


class AsyncClient(DelegatingAsyncClient):
    """The first event loop uses the client's own transports, and each further one those of another client."""

    def __init__(self, **settings: Any):
        super().__init__(limits=LIMITS, **settings)
        self.pid = os.getpid()
        skip_absent_cookies(self)
        self.own_transport = transport_of(self)
        first = [self]
        self._owners: PerLoop[AsyncClient] = PerLoop(lambda: first.pop() if first else AsyncClient())

    def owner_of_transports(self) -> httpx.AsyncClient:
        _leave_inherited(owner := self._owners.get())
        return owner

    async def aclose(self) -> None:
        take_transports(self, self.owner_of_transports())  # those of other loops cannot be closed here
        await super().aclose()


class EmbeddedTransport(httpx.BaseTransport, httpx.AsyncBaseTransport):
    """The transport of a client whose server is a child process."""

    def running_socket(self) -> str | None:
        """Return the path of the server's socket, or None if the next request must go through this transport."""
        raise NotImplementedError


def is_unchanged(client: httpx.Client | httpx.AsyncClient) -> bool:
    """Report whether a client sends requests without code of the application, which may depend on who makes them."""
    ours = raise_for_error_page, raise_for_error_page_async
    if client.auth or any(hook not in ours for hooks in client.event_hooks.values() for hook in hooks):
        return False
    if isinstance(client, Client | AsyncClient) and transport_of(client) is client.own_transport:
        return True
    return isinstance(transport_of(client), EmbeddedTransport)
