"""The clients of httpx that a client of Regent has, unless the application replaces them."""

import contextlib
import ipaddress
import math
import urllib.request
from typing import Any, Self, cast

import httpx

from .._core._http import raise_for_error_page, raise_for_error_page_async
from .._core._numbers import check_numbers
from ..rest import client as generated
from ._background import BackgroundPool
from ._pools import LIMITS, BlockingPool


def _timeout(timeout: float) -> httpx.Timeout:
    if not isinstance(timeout, httpx.Timeout | tuple):
        check_numbers(timeout=timeout, unlimited=True)
    return httpx.Timeout(None if timeout == math.inf else timeout)


def _require(kind: type, client: object) -> None:
    """Refuse a client of the other kind, or of httpx2, which has its own classes for timeouts, URLs and errors."""
    packages = {base.__module__.partition(".")[0] for base in type(client).__mro__}
    if packages & {"httpx", "httpx2"} and not isinstance(client, kind):
        given = f"{type(client).__module__}.{type(client).__name__}"
        remedy = "; to use httpx2, call its alias_httpx() before importing regent" if "httpx2" in packages else ""
        raise TypeError(f"the client must be an httpx.{kind.__name__}, not {given}{remedy}")


class _CheckedSetters:
    _client: httpx.Client | None
    _async_client: httpx.AsyncClient | None

    def set_httpx_client(self, client: httpx.Client) -> Self:
        _require(httpx.Client, client)
        self._client = client
        return self

    def set_async_httpx_client(self, async_client: httpx.AsyncClient) -> Self:
        _require(httpx.AsyncClient, async_client)
        self._async_client = async_client
        return self


class _Rest(_CheckedSetters, generated.Client):
    pass


class _AuthenticatedRest(_CheckedSetters, generated.AuthenticatedClient):
    pass


def new_client(url: str, token: str | None, timeout: float) -> generated.AuthenticatedClient:
    """Return a client for the generated functions."""
    arguments: dict[str, Any] = {"base_url": url, "timeout": _timeout(timeout), "httpx_args": {"limits": LIMITS}}
    if token:
        return _AuthenticatedRest(token=str(token).strip(), **arguments)
    # The generated functions are annotated with AuthenticatedClient, but work with either class.
    return cast(generated.AuthenticatedClient, _Rest(**arguments))


def settings(url: str, token: str | None, timeout: float) -> dict[str, Any]:
    """Return the arguments with which that client would create an httpx client."""
    headers = {"Authorization": f"Bearer {str(token).strip()}"} if token else {}  # a file leaves a line break
    return {"base_url": url, "timeout": _timeout(timeout), "headers": headers}


def _route(base_url: httpx.URL | str) -> dict[str, Any]:
    """Return the options of the transports to a server. httpx applies the proxy variables only to its own transport."""
    url, proxies = httpx.URL(base_url), urllib.request.getproxies()
    proxy = proxies.get(url.scheme) or proxies.get("all")
    options: dict[str, Any] = {"verify": httpx.create_ssl_context()}  # each transport would load the certificates again
    if proxy and not (_is_loopback(url) or any(_is_exempt(url, entry) for entry in proxies.get("no", "").split(","))):
        options["proxy"] = httpx.Proxy(proxy if "://" in proxy else f"http://{proxy}")
    return options


def _is_loopback(url: httpx.URL) -> bool:
    """A proxy would reach its own machine under such a name."""
    return url.host == "localhost" or any(_is_in(url.host, network) for network in ("127.0.0.0/8", "::1"))


def _is_in(host: str, network: str) -> bool:
    with contextlib.suppress(ValueError):  # either is a name
        address = ipaddress.ip_address(host)
        return (getattr(address, "ipv4_mapped", None) or address) in ipaddress.ip_network(network, strict=False)
    return False


def _is_exempt(url: httpx.URL, entry: str) -> bool:
    """Report whether an entry of NO_PROXY names a server, its network or its domain, as for the command line."""
    scheme, _, name = entry.strip().lower().rpartition("://")
    port = url.port or (443 if url.scheme == "https" else 80)
    host = name.removesuffix(f":{port}").strip("[]")
    is_named = _is_in(url.host, name) or _is_in(url.host, host) or url.host == host
    return name == "*" or (scheme in ("", "all", url.scheme) and (is_named or _is_below(url.host, host)))


def _is_below(host: str, domain: str) -> bool:
    return host.endswith("." + domain.lstrip("*.")) and bool(domain) and not _is_in(host, host)


class Client(httpx.Client):
    def __init__(self, transport: httpx.BaseTransport | None = None, **settings: Any):
        self.transport = transport or BlockingPool(**_route(settings["base_url"]))
        super().__init__(transport=self.transport, **settings)


class AsyncClient(httpx.AsyncClient):
    def __init__(self, transport: httpx.AsyncBaseTransport | None = None, **settings: Any):
        self.transport = transport or BackgroundPool(**_route(settings["base_url"]))
        super().__init__(transport=self.transport, **settings)


def transport_of(client: httpx.Client | httpx.AsyncClient | None) -> object:
    """Return the transport of a client, or None for a client of the application."""
    return client.transport if isinstance(client, Client | AsyncClient) else None


def is_unchanged(client: httpx.Client | httpx.AsyncClient) -> bool:
    """Report whether a client sends requests without code of the application, which may depend on who makes them."""
    ours = raise_for_error_page, raise_for_error_page_async
    has_hook = any(hook not in ours for hooks in client.event_hooks.values() for hook in hooks)
    return isinstance(client, Client | AsyncClient) and not (client.auth or has_hook)
