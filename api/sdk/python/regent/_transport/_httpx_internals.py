"""All uses of the private names of httpx and httpcore. Check these first when a new version fails the tests."""

import inspect
import socket
import ssl
from types import FunctionType
from typing import Any, cast

import httpx

AnyClient = httpx.Client | httpx.AsyncClient

_CLIENT_METHODS = "request", "build_request", "send", "_send_single_request", "_transport_for_url"
_PACKAGES = "httpx.", "httpcore."


def transport_of(client: AnyClient | None) -> object:
    """Return the transport of the requests that need no proxy."""
    return getattr(client, "_transport", None)


def take_transports(client: Any, source: AnyClient) -> None:
    """Replace the transports of a client, including those of its proxies, without closing them."""
    client._transport, client._mounts = source._transport, source._mounts


class DelegatingAsyncClient(httpx.AsyncClient):
    """A client that can send a request through the transports of another."""

    def owner_of_transports(self) -> httpx.AsyncClient:
        raise NotImplementedError

    def _transport_for_url(self, url: httpx.URL) -> httpx.AsyncBaseTransport:
        return httpx.AsyncClient._transport_for_url(self.owner_of_transports(), url)


def has_proxy(client: Any) -> bool:
    return httpx.Client._transport_for_url(client, client.base_url) is not client._transport


def reads_netrc(client: AnyClient) -> bool:
    """Before 0.24, httpx took credentials from .netrc by default."""
    return "_netrc" in vars(client)


def tls_context(transport: Any) -> ssl.SSLContext:
    """Return the TLS settings of an HTTPTransport or AsyncHTTPTransport."""
    return cast(ssl.SSLContext, transport._pool._ssl_context)


def complete_response(status: int, headers: list[tuple[bytes, bytes]], content: bytes) -> httpx.Response:
    """Return a response whose body has been read."""
    response = httpx.Response(status, headers=headers, stream=httpx.ByteStream(content))
    # Even without anything to decompress, read would be a tenth of the request's work.
    response._content = response.read() if "content-encoding" in response.headers else content
    return response


class _Cookies(httpx.Cookies):
    def extract_cookies(self, response: httpx.Response) -> None:
        if "set-cookie" in response.headers:  # a load balancer may have added one
            super().extract_cookies(response)


def skip_absent_cookies(client: AnyClient) -> None:
    """Spare httpx the search for cookies in a response without any, which is a tenth of its work for a request."""
    client._cookies = _Cookies(client.cookies)  # the public setter would make a copy of the base class


def socket_of_caller() -> socket.socket | None:
    """Return the socket of the connection that is calling a trace function. httpcore publishes it only afterwards."""
    frame = inspect.currentframe()
    while frame and frame.f_code.co_name != "handle_request":
        frame = frame.f_back
    stream = getattr(frame.f_locals.get("self"), "_network_stream", None) if frame else None
    found = stream.get_extra_info("socket") if stream else None
    return found if isinstance(found, socket.socket) else None


def is_patched(client: AnyClient) -> bool:
    """Report whether a mock or instrumentation has replaced a part of httpx, and so expects to see each request.

    A patch can begin or end at any time, so the result holds only for the next request.
    """
    import httpcore  # like httpx, not before it is needed

    base: type
    below: tuple[type, ...]
    if hasattr(client, "aclose"):
        base, handle = httpx.AsyncClient, "handle_async_request"
        below = httpx.AsyncHTTPTransport, httpcore.AsyncConnectionPool, httpcore.AsyncHTTPConnection
    else:
        base, handle = httpx.Client, "handle_request"
        below = httpx.HTTPTransport, httpcore.ConnectionPool, httpcore.HTTPConnection
    return not (
        vars(client).keys().isdisjoint(_CLIENT_METHODS)
        and handle not in vars(client._transport)
        and all(_is_original(base, name) for name in _CLIENT_METHODS)
        and all(_is_original(owner, handle) for owner in below)
    )


def _is_original(owner: type, name: str) -> bool:
    """Go by where the method was defined, because a patch may precede this import.

    A wrapper copies __module__ but not __globals__, and a proxy passes isinstance but has its own type.
    """
    method: Any = getattr(owner, name, None)
    return type(method) is FunctionType and method.__globals__.get("__name__", "").startswith(_PACKAGES)
