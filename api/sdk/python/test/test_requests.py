"""The requests and connections of a worker, against a server whose every step the test makes."""

import asyncio
import contextlib
import gzip
import os
import socket
import subprocess
import sys
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from unittest import mock

import httpx
from loopback import reserve_port
from patience import PATIENCE

from regent import AsyncRegent, Regent
from regent._core._pool import GrowingPool
from regent._transport._hangup import Hangup
from regent._transport._pools import MAX_IDLE
from regent._transport._requests import Requests

OK = b"HTTP/1.1 200 OK\r\n"
BODY = b"Content-Length: 2\r\n\r\n[]"


class Connections(unittest.IsolatedAsyncioTestCase):
    """The tests for both clients."""

    requests: Requests

    async def asyncSetUp(self) -> None:
        asyncio.get_running_loop().set_debug(False)
        without_proxies = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        self.enterContext(mock.patch.dict(os.environ, without_proxies, clear=True))
        self.accepted: asyncio.Queue[tuple[asyncio.StreamReader, asyncio.StreamWriter]] = asyncio.Queue()
        self.port = await self.listen()
        self.url = f"http://127.0.0.1:{self.port}"
        self.use(self.url)

    async def listen(self) -> Any:
        server = await asyncio.start_server(lambda r, w: self.accepted.put_nowait((r, w)), "127.0.0.1", backlog=1000)
        self.addCleanup(server.close)
        return server.sockets[0].getsockname()[1]

    def use(self, url: str) -> None:
        raise NotImplementedError

    async def begin(self, connects: bool = True, **options: Any) -> bytes:
        """Start a request, and return its head when that has arrived on a new connection or on the previous one."""
        self.response = asyncio.create_task(self.requests.send("GET", "/api/v1/a%2Fb", **options))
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

    async def test_the_settings_of_the_application_apply(self) -> None:
        settings = {"auth": ("a", "b"), "params": {"a": "b"}, "cookies": {"a": "b"}, "headers": {"A": "b"}}
        for name, expected in zip(settings, (b"Basic YTpi", b"?a=b", b"Cookie: a=b", b"A: b"), strict=True):
            self.use(self.url)
            setattr(self.requests.client, name, settings[name])
            self.assertIn(expected, await self.exchange())
        self.use(self.url.replace("//", "//a:b@"))
        self.assertIn(b"Basic YTpi", await self.exchange())
        os.environ["http_proxy"] = self.url
        self.enterContext(mock.patch("regent._transport._clients._is_loopback", return_value=False))
        self.use(self.url)
        self.assertIn(f"GET {self.url}/api".encode(), await self.exchange())

    async def test_the_cookie_of_a_load_balancer_is_returned(self) -> None:
        await self.begin()
        await self.finish(OK + b"Set-Cookie: node=1\r\n" + BODY)
        self.assertIn(b"Cookie: node=1", await self.exchange(connects=False))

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

    async def test_a_connection_that_the_server_has_closed_is_not_used(self) -> None:
        await self.exchange()
        self.writer.close()
        await self.writer.wait_closed()
        await self.exchange()

    async def test_a_connection_to_an_earlier_address_is_not_used(self) -> None:
        await self.exchange()
        self.requests.client.base_url = httpx.URL(f"http://127.0.0.1:{await self.listen()}")
        await self.exchange()

    async def test_a_connection_that_a_firewall_may_have_dropped_is_not_used(self) -> None:
        await self.exchange()
        with mock.patch("time.monotonic", lambda real=time.monotonic: real() + 31):
            await self.exchange()

    async def test_no_number_of_waiting_requests_delays_another(self) -> None:
        waiting = []
        for _ in range(MAX_IDLE + 1):  # httpx allows 100 by default
            await self.begin()
            waiting.append((self.response, self.writer))
        await self.exchange()
        for self.response, self.writer in waiting:
            await self.finish()

    async def test_a_request_is_logged_only_for_debugging(self) -> None:
        for level in "INFO", "DEBUG":
            with self.assertLogs("httpx", level) if level == "DEBUG" else self.assertNoLogs("httpx", level):
                await self.exchange(connects=level == "INFO")


class Blocking(Connections):
    def use(self, url: str) -> None:
        threads = self.enterContext(contextlib.closing(GrowingPool(print)))
        self.requests = Requests(self.enterContext(Regent(url)).rest.get_httpx_client(), threads)

    async def test_after_a_hangup_the_response_arrives_and_its_connection_is_not_used_again(self) -> None:
        for connects in True, False:
            await self.begin(connects, hangup=(hangup := Hangup()))
            hangup.request()
            self.assertEqual(await asyncio.wait_for(self.reader.read(), PATIENCE), b"")
            await self.finish()  # the server leaves its own half open
            await self.exchange()

    async def test_a_late_hangup_does_not_affect_the_next_request(self) -> None:
        await self.exchange(hangup=(hangup := Hangup()))
        hangup.request()
        await self.exchange(connects=False)


class Asyncio(Connections):
    def use(self, url: str) -> None:
        self.addAsyncCleanup((client := AsyncRegent(url)).aclose)
        self.requests = Requests(client.rest.get_async_httpx_client())

    async def test_a_canceled_request_ends_although_a_fork_has_its_socket(self) -> None:
        await self.exchange()
        descriptor = self.response.result().extensions["network_stream"].get_extra_info("socket").fileno()
        self.enterContext(socket.socket(fileno=os.dup(descriptor)))
        await self.begin(connects=False)
        self.response.cancel()
        self.assertEqual(await asyncio.wait_for(self.reader.read(), PATIENCE), b"")

    async def test_closing_the_client_closes_its_connections(self) -> None:
        await self.exchange()
        assert isinstance(self.requests.client, httpx.AsyncClient)
        await self.requests.client.aclose()
        self.assertEqual(await asyncio.wait_for(self.reader.read(), PATIENCE), b"")

    async def test_a_lookup_does_not_wait_for_the_handlers_in_the_executor(self) -> None:
        loop, ended = asyncio.get_running_loop(), threading.Event()
        loop.set_default_executor(ThreadPoolExecutor(1))
        self.addCleanup(ended.set)
        loop.run_in_executor(None, ended.wait)
        self.use(f"http://localhost:{self.port}")
        await self.exchange()

    async def test_a_lookup_works_after_the_main_thread_has_ended(self) -> None:
        program = f"""
import asyncio, threading, regent
from regent._transport._requests import Requests

def main():
    threading.main_thread().join()
    asyncio.run(requests.send("GET", "/"))

requests = Requests(regent.AsyncRegent("http://localhost:{self.port}").rest.get_async_httpx_client())
threading.Thread(target=main).start()
"""
        with subprocess.Popen([sys.executable, "-c", program]):
            _, writer = await asyncio.wait_for(self.accepted.get(), PATIENCE)
            writer.write(OK + BODY)
        writer.close()


del Connections  # only its subclasses run
