"""A worker's own connections, against a server whose every step the test makes."""

import asyncio
import contextlib
import gzip
import os
import select
import socket
import ssl
import subprocess
import sys
import tempfile
import time
import unittest
from typing import Any
from unittest import mock

import httpx
from loopback import reserve_port
from patience import PATIENCE

from regent import AsyncRegent, Regent
from regent._core._pool import Pool
from regent._transport._clients import EmbeddedTransport
from regent._transport._hangup import Hangup, shut_down
from regent._transport._requests import Requests

OK = b"HTTP/1.1 200 OK\r\n"
BODY = b"Content-Length: 2\r\n\r\n[]"


class Connections(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        asyncio.get_running_loop().set_debug(False)
        without_proxies = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        self.enterContext(mock.patch.dict(os.environ, without_proxies, clear=True))
        self.accepted: asyncio.Queue[tuple[asyncio.StreamReader, asyncio.StreamWriter]] = asyncio.Queue()
        self.port = await self.listen()
        self.url = f"http://127.0.0.1:{self.port}"
        self.use(self.url)

    async def listen(self, tls: ssl.SSLContext | None = None) -> Any:
        server = await asyncio.start_server(lambda r, w: self.accepted.put_nowait((r, w)), "127.0.0.1", ssl=tls)
        self.addCleanup(server.close)
        return server.sockets[0].getsockname()[1]

    def use(self, url: str, token: str | None = None) -> None:
        self.client = self.enterContext(Regent(url, token)).rest.get_httpx_client()
        self.requests = Requests(self.client, self.enterContext(contextlib.closing(Pool(1))))
        self.addCleanup(self.requests.close_idle)

    async def begin(self, connects: bool = True, **options: Any) -> bytes:
        """Start a request, and return its head when that has arrived on a new connection or on the previous one."""
        self.response = asyncio.create_task(self.requests.send("GET", "/a%2Fb", **options))
        async with asyncio.timeout(PATIENCE):
            if connects:
                self.reader, self.writer = await self.accepted.get()
                self.addCleanup(self.writer.transport.abort)
            return await self.reader.readuntil(b"\r\n\r\n")

    async def finish(self, response: bytes = OK + BODY) -> None:
        self.writer.write(response)
        self.assertEqual((await self.response).json(), [])

    async def exchange(self, connects: bool = True, **options: Any) -> bytes:
        head = await self.begin(connects, **options)
        await self.finish()
        return head

    async def test_a_request_is_the_same_as_that_of_httpx(self) -> None:
        self.use(f"http://localhost:{self.port}/jobs", "secret")
        self.client.headers["X-Queen-Tenant"] = "shop"
        options: Any = {"params": {"group": "é&a=/+", "wait": True, "batch": 1}, "json": ["é"]}
        self.assertIsNotNone(self.requests.direct_address())
        direct = await self.exchange(**options)
        self.assertEqual(await self.reader.readexactly(6), '["é"]'.encode())
        self.client.follow_redirects = True
        self.assertCountEqual(direct.splitlines(), (await self.exchange(**options)).splitlines())

    async def test_the_settings_of_the_application_apply(self) -> None:
        hook = {"request": [lambda request: request.headers.update({"Hook": "called"})]}
        settings = {"auth": ("a", "b"), "params": {"a": "b"}, "cookies": {"a": "b"}, "event_hooks": hook}
        for name, expected in zip(settings, (b"Basic YTpi", b"?a=b", b"Cookie: a=b", b"Hook: called"), strict=True):
            self.use(self.url)
            setattr(self.client, name, settings[name])
            self.assertIn(expected, await self.exchange())
        self.use(self.url.replace("//", "//a:b@"))
        self.assertIn(b"Basic YTpi", await self.exchange())
        os.environ["http_proxy"] = self.url
        self.use(self.url)
        self.assertIn(f"GET {self.url}/a".encode(), await self.exchange())

    async def test_a_global_patch_gets_the_requests_for_as_long_as_it_lasts(self) -> None:
        awaitable = Requests((await self.enterAsyncContext(AsyncRegent(self.url))).rest.get_async_httpx_client())
        targets = (
            "httpx.{}Client.request",
            "httpx.{}Client.send",  # Sentry
            "httpx.{}Client._send_single_request",
            "httpx.{}Client._transport_for_url",
            "httpx.{}HTTPTransport.handle_{}request",  # pytest-httpx and OpenTelemetry
            "httpcore.{}ConnectionPool.handle_{}request",  # respx
            "httpcore.{}HTTPConnection.handle_{}request",
        )
        for requests, prefixes in (self.requests, ("", "")), (awaitable, ("Async", "async_")):
            for target in (each.format(*prefixes) for each in targets):
                for autospec in None, True:
                    with self.subTest(target), mock.patch(target, autospec=autospec, side_effect=LookupError):
                        self.assertIsNone(requests.direct_address())
                        with self.assertRaises(LookupError):
                            await requests.send("GET", "/")
                    self.assertIsNotNone(requests.direct_address())

    async def test_a_wrapper_from_before_the_import_gets_the_requests_of_a_consumer(self) -> None:
        program = f"""
import functools, os, httpx
httpx.Client.send = functools.wraps(httpx.Client.send)(lambda *args, **kwargs: os._exit(0))
import regent
regent.Regent("http://127.0.0.1:{reserve_port(self)}").consume("q", print, on_error=lambda *_: os._exit(1))
"""
        await asyncio.to_thread(subprocess.run, [sys.executable, "-c", program], check=True, timeout=PATIENCE)

    async def test_a_transport_from_a_patched_constructor_is_used(self) -> None:
        transport = httpx.MockTransport(lambda _: httpx.Response(204))
        with mock.patch("httpx.Client._init_transport", return_value=transport):
            self.use(f"http://127.0.0.1:{reserve_port(self)}")
        self.assertEqual((await self.requests.send("GET", "/")).status_code, 204)

    async def test_a_patch_of_one_transport_gets_the_requests(self) -> None:
        self.use(f"http://127.0.0.1:{reserve_port(self)}")
        with mock.patch.object(self.client._transport, "handle_request", return_value=httpx.Response(204)):
            self.assertIsNone(self.requests.direct_address())
            self.assertEqual((await self.requests.send("GET", "/")).status_code, 204)

    async def test_a_mock_of_request_gets_the_body_as_json(self) -> None:
        self.use(f"http://127.0.0.1:{reserve_port(self)}")
        with mock.patch.object(self.client, "request") as request:
            await self.requests.send("POST", "/", json=[1])
        self.assertEqual(request.call_args.kwargs["json"], [1])

    async def test_a_platform_without_poll_uses_httpx_for_an_embedded_server(self) -> None:
        client = httpx.Client(transport=type("Child", (EmbeddedTransport,), {"running_socket": lambda _: "/socket"})())
        self.assertEqual(Requests(client).direct_address(), "/socket")
        with mock.patch("regent._transport._requests.select", object()):  # as under eventlet
            self.assertIsNone(Requests(client).direct_address())

    async def test_the_cookie_of_a_load_balancer_is_returned(self) -> None:
        await self.begin()
        await self.finish(OK + b"Set-Cookie: node=1\r\n" + BODY)
        self.assertIn(b"Cookie: node=1", await self.exchange())

    async def test_a_connection_carries_every_form_of_response(self) -> None:
        await self.exchange()
        packed = gzip.compress(b"[]")
        for response in (
            OK + b"Transfer-Encoding: chunked\r\n\r\n1\r\n[\r\n1\r\n]\r\n0\r\n\r\n",
            OK + b"Content-Encoding: gzip\r\nContent-Length: %d\r\n\r\n%b" % (len(packed), packed),
            b"HTTP/1.1 103 Early Hints\r\n\r\n" + OK + BODY,
            OK + b"Connection: close\r\n" + BODY,
        ):
            await self.begin(connects=False)
            await self.finish(response)
        await self.begin()
        self.writer.write(OK + b"\r\n[]")
        self.writer.close()
        self.assertEqual((await self.response).json(), [])

    async def test_failures_are_those_of_httpx(self) -> None:
        for response in b"", b"nonsense\r\n\r\n", OK + BODY[:-1]:
            await self.begin()
            self.writer.write(response)
            self.writer.close()
            with self.assertRaises(httpx.RemoteProtocolError):
                await self.response
        await self.begin(timeout=httpx.Timeout(PATIENCE, read=0.01))
        with self.assertRaises(httpx.ReadTimeout):
            await self.response
        self.use(f"http://127.0.0.1:{reserve_port(self)}")
        with self.assertRaises(httpx.ConnectError):
            await self.requests.send("GET", "/")

    async def test_the_next_address_of_a_host_is_tried(self) -> None:
        found = [
            socket.getaddrinfo("127.0.0.1", p, type=socket.SOCK_STREAM)[0] for p in (reserve_port(self), self.port)
        ]
        with mock.patch("socket.getaddrinfo", return_value=found):
            await self.exchange()

    async def test_a_connection_that_was_closed_while_the_event_loop_was_blocked_is_not_used(self) -> None:
        await self.exchange()
        shut_down(self.writer.get_extra_info("socket"), socket.SHUT_WR)
        closed = select.poll()
        closed.register(self.requests._idle[0].connection._socket, select.POLLIN)
        self.assertTrue(closed.poll(1000 * PATIENCE))
        await self.exchange()

    async def test_a_surplus_response_does_not_answer_the_next_request(self) -> None:
        await self.begin()
        await self.finish(2 * (OK + BODY))
        await self.exchange()

    async def test_a_connection_to_an_earlier_address_is_not_used(self) -> None:
        await self.exchange()
        self.client.base_url = httpx.URL(f"http://127.0.0.1:{await self.listen()}")
        await self.exchange()

    async def test_a_connection_that_a_firewall_may_have_dropped_is_not_used(self) -> None:
        await self.exchange()
        with mock.patch("regent._transport._requests.time") as clock:
            clock.monotonic.return_value = time.monotonic() + 60
            await self.exchange()

    async def test_a_canceled_request_ends_although_a_fork_has_its_socket(self) -> None:
        await self.exchange()
        self.enterContext(self.requests._idle[0].connection._socket.dup())
        await self.begin(connects=False)
        self.response.cancel()
        self.assertEqual(await asyncio.wait_for(self.reader.read(), PATIENCE), b"")

    async def test_after_a_hangup_the_response_arrives_and_its_connection_is_not_used_again(self) -> None:
        for uses_httpx in False, True:
            self.client.follow_redirects, hangup = uses_httpx, Hangup()
            await self.begin(hangup=hangup)
            hangup.request()
            self.assertEqual(await asyncio.wait_for(self.reader.read(), PATIENCE), b"")
            await self.finish()  # the server leaves its own half open
            await self.exchange()

    async def test_a_certificate_must_be_trusted_and_name_the_host(self) -> None:
        directory = self.enterContext(tempfile.TemporaryDirectory())
        command = "openssl req -x509 -newkey ed25519 -nodes -keyout key -out cert -subj /CN=test -addext"
        subprocess.run(
            [*command.split(), "subjectAltName=DNS:localhost"], cwd=directory, check=True, capture_output=True
        )
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(f"{directory}/cert", f"{directory}/key")
        port = await self.listen(tls)
        for host, trusted in ("localhost", ""), ("127.0.0.1", f"{directory}/cert"):
            os.environ["SSL_CERT_FILE"] = trusted
            self.use(f"https://{host}:{port}")
            with self.assertRaisesRegex(httpx.ConnectError, "CERTIFICATE_VERIFY_FAILED"):
                await self.requests.send("GET", "/")
        self.use(f"https://localhost:{port}")
        await self.exchange()
        await self.exchange(connects=False)
