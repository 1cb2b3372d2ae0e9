"""Notices that a mock or instrumentation has replaced a part of httpx, and therefore expects to see each request."""

from types import FunctionType
from typing import Any

import httpx

_CLIENT_METHODS = "request", "build_request", "send", "_send_single_request", "_transport_for_url"
_PACKAGES = "httpx.", "httpcore."


def is_patched(client: httpx.Client | httpx.AsyncClient) -> bool:
    """A patch can begin or end at any time, so the result holds only for the next request."""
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
