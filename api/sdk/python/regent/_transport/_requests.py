"""Sends the requests of the workers on one event loop.

A request through httpx takes more processor time than several short jobs, and in the synchronous client also a thread.
They therefore use connections of their own, unless the httpx client would do more with them than add its headers,
or httpx is patched.
"""

import functools
import logging
import select
import time
from collections import deque
from typing import Any, NamedTuple
from urllib.parse import urlencode

import h11
import httpx

from .._core._encoding import encode_json
from .._core._http import absolute_url
from .._core._pool import Pool
from ._clients import IDLE_SECONDS, MAX_IDLE, EmbeddedTransport, is_unchanged
from ._connection import Address, Connection, Host, connect
from ._hangup import Hangup
from ._httpx_internals import has_proxy, is_patched, reads_netrc, tls_context, transport_of

_httpx_log = logging.getLogger("httpx")


class _Idle(NamedTuple):
    connection: Connection
    address: Address
    since: float


class Requests:
    """threads make the calls of a synchronous client."""

    def __init__(self, client: httpx.Client | httpx.AsyncClient, threads: Pool | None = None):
        self.client, self._threads = client, threads
        self._idle: deque[_Idle] = deque()  # oldest first

    def direct_address(self) -> Address | None:
        """Return where a request can go without httpx, if it can."""
        client = self.client
        transport, url = transport_of(client), client.base_url
        if not is_unchanged(client) or client.is_closed or client.follow_redirects or client.cookies or client.params:
            return None
        if is_patched(client) or reads_netrc(client) or not hasattr(select, "poll"):  # Windows and eventlet lack it
            return None
        if isinstance(transport, EmbeddedTransport):
            return transport.running_socket()
        if type(transport) not in (httpx.HTTPTransport, httpx.AsyncHTTPTransport):  # from a patched constructor
            return None
        if has_proxy(client) or url.userinfo or url.scheme not in ("http", "https"):
            return None
        tls = tls_context(transport) if url.scheme == "https" else None
        return Host(url.raw_host.decode(), url.port or (443 if tls else 80), tls)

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
        client, url = self.client, absolute_url(self.client.base_url, path)
        body = b"" if json is None else json if isinstance(json, bytes) else encode_json(json)
        limits = client.timeout if timeout is None else httpx.Timeout(timeout)
        if not ((address := self.direct_address()) and (connection := await self._take(address, limits.connect))):
            options: dict[str, Any] = {"params": params, "timeout": limits}
            if body:
                options |= {"content": body, "headers": {"Content-Type": "application/json"}}
                if not isinstance(json, bytes):
                    options["json"] = json  # for a mock of request; httpx itself prefers content
            if hangup:
                options["extensions"] = {"trace": hangup.trace}
            request: Any = functools.partial(client.request, method, url, **options)
            response: httpx.Response = await (self._threads.run(request) if self._threads else request())
            return response
        try:
            target = (
                b"%b?%b" % (url.raw_path, b"&".join(map(_pair, params, params.values()))) if params else url.raw_path
            )
            headers = _headers(url.netloc, tuple(client.headers.raw), len(body))
            head = h11.Request(method=method, target=target, headers=headers)
            response = await connection.request(head, body, limits.read, hangup)
        except h11.LocalProtocolError as error:
            raise httpx.LocalProtocolError(str(error)) from error
        finally:
            self._keep(connection, address)
        _httpx_log.debug('HTTP Request: %s %s "HTTP/1.1 %d"', method, url, response.status_code)
        if "set-cookie" in response.headers:  # a load balancer may have added one
            response.request = httpx.Request(method, url)
            client.cookies.extract_cookies(response)
        return response

    async def _take(self, address: Address, timeout: float | None) -> Connection | None:
        """Return None if an embedded server has just ended, because its transport waits for the next one."""
        while self._idle:
            idle = self._idle.pop()
            if (
                idle.address == address
                and time.monotonic() - idle.since < IDLE_SECONDS
                and idle.connection.is_reusable()
            ):
                return idle.connection
            idle.connection.close()
        try:
            return await connect(address, timeout)
        except httpx.ConnectError:
            if isinstance(address, Host):
                raise
            return None

    def _keep(self, connection: Connection, address: Address) -> None:
        self._idle.append(_Idle(connection, address, now := time.monotonic()))
        while len(self._idle) > MAX_IDLE or now - self._idle[0].since > IDLE_SECONDS:
            self._idle.popleft().connection.close()

    def close_idle(self) -> None:
        """Each worker calls this after its last request."""
        while self._idle:
            self._idle.pop().connection.close()


@functools.lru_cache(maxsize=1000, typed=True)
def _pair(name: str, value: object) -> bytes:
    return urlencode({name: str(value).lower() if isinstance(value, bool) else "" if value is None else value}).encode()


@functools.lru_cache(maxsize=100)
def _headers(host: bytes, own: tuple[tuple[bytes, bytes], ...], length: int) -> Any:
    """Return the headers of a request in the form that h11 does not validate again."""
    headers = httpx.Headers({b"Host": host})
    headers.update(own)
    if length:
        headers.update({"Content-Type": "application/json", "Content-Length": str(length)})
    return h11.Request(method="GET", target="/", headers=headers.raw).headers
