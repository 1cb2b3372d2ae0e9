"""Cookies, base URLs and the connections to an embedded server, against a server that only reports its requests."""

import contextlib
import http.server
import socketserver
import tempfile
import threading
import time
import unittest
from typing import Any
from unittest import mock

import httpx

from regent import Regent
from regent._core._exchange import Request
from regent._transport._pools import BlockingPool


class Echo(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        body = f'["{self.path}", "{self.headers.get("Cookie", "")}"]'.encode()
        self.send_response_only(200)
        if not self.path.endswith("/livez"):
            self.send_header("Set-Cookie", "node=1; Path=/")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Http(unittest.TestCase):
    def serve(self, server: socketserver.ThreadingTCPServer | socketserver.ThreadingUnixStreamServer) -> Any:
        server.daemon_threads = True
        threading.Thread(target=self.enterContext(server).serve_forever, args=[0.01], daemon=True).start()
        self.addCleanup(server.shutdown)
        return server.server_address

    def test_a_request_has_the_path_of_its_base_url_and_the_cookies_of_earlier_responses(self) -> None:
        _, port = self.serve(socketserver.ThreadingTCPServer(("127.0.0.1", 0), Echo))
        for prefix in "", "/jobs":
            with Regent(f"http://127.0.0.1:{port}{prefix}") as regent:
                seen = [Request("/a%2Fb", params={"n": n}).attempt(regent.rest.get_httpx_client(), 1) for n in (1, 2)]
            self.assertEqual(seen, [[f"{prefix}/a%2Fb?n=1", ""], [f"{prefix}/a%2Fb?n=2", "node=1"]])

    def test_connections_to_a_socket_are_reused_and_closed(self) -> None:
        directory = self.enterContext(tempfile.TemporaryDirectory())
        transport = BlockingPool(
            uds=self.serve(socketserver.ThreadingUnixStreamServer(f"{directory}/socket", Echo)), verify=False
        )
        client = self.enterContext(httpx.Client(base_url="http://localhost", transport=transport))

        def overlapping(count: int) -> set[Any]:
            """Return the sockets of responses that are open at the same time."""
            with contextlib.ExitStack() as stack:
                responses = [stack.enter_context(client.stream("GET", "/")) for _ in range(count)]
                for response in responses:
                    response.read()
                return {response.extensions["network_stream"].get_extra_info("socket") for response in responses}

        def count_open() -> int:
            return sum(socket.fileno() >= 0 for socket in sockets)

        sockets = overlapping(103)
        self.assertEqual((len(sockets), count_open()), (103, 100))
        self.assertLess(overlapping(3), sockets)
        with mock.patch("regent._transport._pools.time") as clock:
            clock.monotonic.return_value = time.monotonic() + 60
            overlapping(1)
        self.assertEqual(count_open(), 1)
        transport.close()
        self.assertEqual(count_open(), 0)

    def test_a_token_loses_the_line_break_of_its_file(self) -> None:
        with Regent("http://127.0.0.1", "secret\r\n") as regent:
            for client in regent.rest.get_httpx_client(), regent.rest.get_async_httpx_client():
                self.assertEqual(client.headers["Authorization"], "Bearer secret")
