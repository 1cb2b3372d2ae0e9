"""Serves the console of an embedded server from the application, as an ASGI or WSGI application.

All links of the console are relative, so a request only loses its prefix. Its Host, Origin and Sec-Fetch-Site must
arrive unchanged, because they protect against forged requests. The transport is called directly, because a client would
share cookies between users.
"""

import string
from collections.abc import Awaitable, Callable, Iterable, Iterator, MutableMapping
from typing import Any
from urllib.parse import quote, unquote_to_bytes

import httpx

from .._core._exchange import Caller
from .._core._types import RegentError
from .._transport._clients import transport_of
from ._embed import URL, ChildTransport

Event = MutableMapping[str, Any]
ASGIApplication = Callable[[Event, Callable[[], Awaitable[Event]], Callable[[Event], Awaitable[None]]], Awaitable[None]]
WSGIApplication = Callable[[dict[str, Any], Callable[..., Any]], Iterable[bytes]]
Headers = Iterable[tuple[bytes, bytes]]

_USER_HEADER = b"regent-console-user"

# These describe one connection, or are added by the application or its web server.
_NOT_FORWARDED = {
    *(b"connection", b"keep-alive", b"proxy-authenticate", b"proxy-authorization", b"proxy-connection", b"te"),
    *(b"trailer", b"transfer-encoding", b"upgrade", b"expect", b"date", _USER_HEADER),
}
_UNAVAILABLE = (RegentError, RuntimeError, httpx.TransportError)


def forward(
    client: Caller, method: str, target: bytes, headers: Headers, body: bytes, user: str = ""
) -> httpx.Response:
    """Send a request for a path and query without the prefix. Read the response with iter_raw, and close it."""
    try:
        request = _request(client, method, target, headers, body)
        if user:
            request.headers[_USER_HEADER.decode()] = quote(user)
        return _for_browser(_transport(client).handle_request(request))
    except _UNAVAILABLE as error:
        return _reply(503, str(error))


async def _forward_async(client: Caller, method: str, target: bytes, headers: Headers, body: bytes) -> httpx.Response:
    try:
        request = _request(client, method, target, headers, body)
        return _for_browser(await _transport(client).handle_async_request(request))
    except _UNAVAILABLE as error:
        return _reply(503, str(error))


def console_asgi(client: Caller) -> ASGIApplication:
    """Return the console of an embedded server as an ASGI application, to be mounted under any prefix.

    It has no authentication and gives full access, also to the HTTP API, so put it behind your own.
    """
    _transport(client)

    async def application(scope: Event, receive: Callable[[], Awaitable[Event]], send: Callable[[Event], Any]) -> None:
        if scope["type"] == "websocket":
            await send({"type": "websocket.close"})
        if scope["type"] != "http" or (body := await _receive_body(receive)) is None:
            return
        prefix, path = scope.get("root_path", "").rstrip("/").encode(), scope["path"].encode()
        if (path + b"/").startswith(prefix + b"/"):  # older routers have already removed it
            path = path.removeprefix(prefix)
        if path:
            target = _target(path, scope.get("raw_path") or b"", scope["query_string"])
            response = await _forward_async(client, scope["method"], target, scope["headers"], body)
        else:
            response = _add_slash(prefix)
        try:
            headers = [(name.lower(), value) for name, value in response.headers.raw]
            await send({"type": "http.response.start", "status": response.status_code, "headers": headers})
            async for piece in response.aiter_raw():
                await send({"type": "http.response.body", "body": piece, "more_body": True})
            await send({"type": "http.response.body", "body": b""})
        finally:
            await response.aclose()

    return application


def console_wsgi(client: Caller) -> WSGIApplication:
    """Do the same as console_asgi for WSGI."""
    _transport(client)

    def application(environ: dict[str, Any], start_response: Callable[..., Any]) -> Iterator[bytes]:
        def raw(name: str) -> bytes:
            return str(environ.get(name) or "").encode("latin-1")

        if path := raw("PATH_INFO"):
            names = [name for name in environ if name.startswith("HTTP_") or name == "CONTENT_TYPE"]
            headers = [(name.removeprefix("HTTP_").replace("_", "-").encode(), raw(name)) for name in names]
            target = _target(path, (raw("RAW_URI") or raw("REQUEST_URI")).partition(b"?")[0], raw("QUERY_STRING"))
            response = forward(client, environ["REQUEST_METHOD"], target, headers, _read_body(environ))
        else:
            response = _add_slash(raw("SCRIPT_NAME"))
        try:
            fields = [(name.decode("latin-1"), value.decode("latin-1")) for name, value in response.headers.raw]
            start_response(f"{response.status_code} {response.reason_phrase}", fields)
            yield from response.iter_raw()
        finally:
            response.close()

    return application


def _transport(client: Caller) -> ChildTransport:
    if not isinstance(transport := transport_of(client.rest.get_httpx_client()), ChildTransport):
        raise ValueError("this client has no embedded server: open /console/ of the server at its URL")
    return transport


def _request(client: Caller, method: str, target: bytes, headers: Headers, body: bytes) -> httpx.Request:
    url = httpx.URL(URL).copy_with(raw_path=quote(target, safe=string.punctuation.replace("#", "")).encode())
    kept = [(name, value) for name, value in headers if name.lower() not in (*_NOT_FORWARDED, b"content-length")]
    request = httpx.Request(method, url, headers=kept, content=body)
    request.extensions["timeout"] = client.rest.get_httpx_client().timeout.as_dict()
    return request


def _for_browser(response: httpx.Response) -> httpx.Response:
    response.headers = httpx.Headers(
        [field for field in response.headers.raw if field[0].lower() not in _NOT_FORWARDED]
    )
    return response


def _target(path: bytes, raw_path: bytes, query: bytes) -> bytes:
    """Return the path as the browser has escaped it, if the web server tells, because a name can contain a slash."""
    ends = (raw_path[i:] for i, byte in enumerate(raw_path) if byte == ord("/"))
    escaped = (
        next((end for end in ends if unquote_to_bytes(end) == path), None) or quote(b"/" + path.lstrip(b"/")).encode()
    )
    return escaped + b"?" + query if query else escaped


def _add_slash(prefix: bytes) -> httpx.Response:
    return _reply(307, "", Location=f"./{quote(prefix.rpartition(b'/')[2])}/" if prefix else "./console/")


def _reply(status: int, text: str, **headers: str) -> httpx.Response:
    headers["Content-Type"] = "text/plain; charset=utf-8"
    return httpx.Response(status, headers=headers, stream=httpx.ByteStream(text.encode()))


async def _receive_body(receive: Callable[[], Awaitable[Event]]) -> bytes | None:
    """Return None if the browser has disconnected."""
    pieces = []
    while (event := await receive())["type"] == "http.request":
        pieces.append(event.get("body", b""))
        if not event.get("more_body"):
            return b"".join(pieces)
    return None


def _read_body(environ: dict[str, Any]) -> bytes:
    if length := int(environ.get("CONTENT_LENGTH") or 0):
        # A form that is cut short can still be valid, and select more than its sender meant.
        if len(body := bytes(environ["wsgi.input"].read(length))) < length:
            raise ConnectionError("the body of the request is incomplete")
        return body
    return bytes(environ["wsgi.input"].read()) if environ.get("wsgi.input_terminated") else b""
