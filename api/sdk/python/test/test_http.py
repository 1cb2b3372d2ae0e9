"""Cookies and base URLs, against a server that only reports its requests."""

import http.server
import socketserver
import threading
import unittest
from typing import Any

from regent import Regent
from regent._core._steps import Request


class Echo(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        body = f'["{self.path}", "{self.headers.get("Cookie", "")}"]'.encode()
        self.send_response_only(200)
        self.send_header("Set-Cookie", "node=1; Path=/")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Http(unittest.TestCase):
    def serve(self, server: socketserver.ThreadingTCPServer) -> Any:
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
