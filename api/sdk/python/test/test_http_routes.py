"""Workers through a proxy, with TLS, in a fork and with the application's httpx client.

Runs against the server at REGENT_URL.
"""

import asyncio
import contextlib
import multiprocessing
import os
import select
import socket
import socketserver
import ssl
import subprocess
import sys
import tempfile
import threading
import unittest
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import mock

import httpx
import trustme
from loopback import reserve_port
from one_job import KINDS, ROUTES, run_one_job
from patience import PATIENCE, eventually

from regent import AsyncRegent, Item, Regent

URL = os.environ["REGENT_URL"]


class Terminator(socketserver.ThreadingTCPServer):
    """Adds TLS to the server."""

    daemon_threads = True

    def __init__(self, tls: ssl.SSLContext):
        super().__init__(("127.0.0.1", 0), socketserver.BaseRequestHandler)
        self.tls = tls

    def finish_request(self, request: Any, client_address: object) -> None:
        address = httpx.URL(URL)
        with (
            contextlib.suppress(OSError),
            self.tls.wrap_socket(request, server_side=True) as client,
            socket.create_connection((address.host, address.port)) as server,
        ):
            while True:
                source = select.select([client, server], [], [])[0][0]
                if not (data := source.recv(1 << 16)):
                    return
                (server if source is client else client).sendall(data)


def first_hop(client: httpx.Client) -> str:
    def trace(_: str, details: dict[str, Any]) -> None:
        raise LookupError(details["host"])  # before anything is looked up or sent

    with client:
        try:
            client.get("/", extensions={"trace": trace})
        except LookupError as error:
            return str(error)
    raise AssertionError("the request has not been traced")


class Routes(unittest.TestCase):
    def setUp(self) -> None:
        without_proxies = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        self.enterContext(mock.patch.dict(os.environ, without_proxies, clear=True))
        self.authority = trustme.CA()

    def serve_tls(self, verify_mode: ssl.VerifyMode = ssl.CERT_NONE) -> str:
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.authority.issue_cert("localhost").configure_cert(tls)
        self.authority.configure_trust(tls)
        tls.verify_mode = verify_mode
        server = self.enterContext(Terminator(tls))
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        self.addCleanup(server.shutdown)
        return f"https://localhost:{server.server_address[1]}"

    def trust(self) -> None:
        os.environ["SSL_CERT_FILE"] = self.enterContext(self.authority.cert_pem.tempfile())

    @contextlib.contextmanager
    def proxy(self) -> Iterator[tuple[str, Path]]:
        """Yield the URL of a proxy that requires a password, and its log."""
        port, directory = reserve_port(self), self.enterContext(tempfile.TemporaryDirectory())
        log = Path(directory, "log")
        self.enterContext(mock.patch("regent._transport._clients._is_loopback", return_value=False))
        options = f"--hostname 127.0.0.1 --port {port} --threaded --num-acceptors 1 --basic-auth a:b --log-file {log}"
        with subprocess.Popen([sys.executable, "-m", "proxy", *options.split(), "--data-dir", directory]) as process:
            try:
                eventually(lambda: is_listening(port))
                yield f"http://a:b@127.0.0.1:{port}", log
            finally:
                process.terminate()

    def test_a_proxy_from_the_environment_forwards_or_tunnels(self) -> None:
        secure = self.serve_tls()
        self.trust()
        with self.proxy() as (proxy, log):
            for kind in KINDS:
                for variable, url, line in ("HTTP_PROXY", URL, " - GET "), ("https_proxy", secure, " - CONNECT "):
                    with self.subTest(kind=kind, url=url), mock.patch.dict(os.environ, {variable: proxy}):
                        log.write_text("")
                        run_one_job(kind(url))
                        eventually(lambda: line in log.read_text())  # noqa: B023

    def test_the_proxy_variables_mean_what_they_do_in_httpx(self) -> None:
        self.trust()  # one certificate loads faster than all
        urls = "http://a.shop.invalid:81", "https://shop.invalid", "http://192.0.2.1:81", "http://[2001:db8::1]:81"
        entries = "x, *", "SHOP.invalid", ".shop.invalid", "hop.invalid", "shop.invalid:81", "shop.invalid:82"
        exempt = [{"NO_PROXY": entry} for entry in (*entries, "192.0.2.1,2001:db8::1", "https://shop.invalid")]
        for variables in {}, {"HTTP_PROXY": "plain:1"}, {"https_proxy": "http://secure:1"}, *exempt:
            for url in urls:
                with self.subTest(url, **variables), mock.patch.dict(os.environ, variables, ALL_PROXY="http://all:1"):
                    self.assertEqual(
                        first_hop(Regent(url).rest.get_httpx_client()), first_hop(httpx.Client(base_url=url))
                    )

    def test_loopback_and_the_networks_of_no_proxy_are_reached_as_by_the_command_line(self) -> None:
        self.trust()
        for host, entries, is_direct in (
            ("localhost:81", "", True),
            ("127.0.0.2", "", True),
            ("[::1]:81", "", True),
            ("192.0.2.1:81", "", False),
            ("192.0.2.1:81", "shop.invalid, 192.0.2.0/24", True),
            ("192.0.2.1:81", "192.0.2.9/24", True),
            ("192.0.2.1:81", "192.0.2.128/25,2001:db8::/32,192.0.2.1:82,.2.1", False),
            ("[2001:db8::1]:81", "2001:db8::/32", True),
            ("[2001:db8::1]:81", "[2001:db8:0::1]:81", True),
            ("a.shop.invalid", "shop.invalid:80", True),
            ("shop.invalid", "192.0.2.0/24", False),
        ):
            with self.subTest(host, entries=entries), mock.patch.dict(os.environ, NO_PROXY=entries, HTTP_PROXY="p:1"):
                self.assertEqual(first_hop(Regent(f"http://{host}").rest.get_httpx_client()) != "p", is_direct)

    def test_a_certificate_must_be_trusted_and_name_the_host(self) -> None:
        url = self.serve_tls()
        untrusting = [kind(url, tries=1) for kind in KINDS]
        self.trust()
        for client in untrusting + [kind(url.replace("localhost", "127.0.0.1"), tries=1) for kind in KINDS]:
            self.assertRaisesRegex(httpx.ConnectError, "CERTIFICATE_VERIFY_FAILED", run_one_job, client)
        for kind in KINDS:
            run_one_job(kind(url))

    def test_a_stop_ends_a_long_pop_in_a_tunnel(self) -> None:
        url, stop, waits = self.serve_tls(), threading.Event(), list[int]()

        def note(request: httpx.Request) -> None:
            if "/pop/" in request.url.path and int(request.url.params["timeout"]) > 1000:
                waits.append(threading.get_ident())
                stop.set()

        self.trust()
        with self.proxy() as (os.environ["HTTPS_PROXY"], _), Regent(url) as regent:
            regent.rest.get_httpx_client().event_hooks["request"].append(note)
            regent.consume(self.id(), print, stop=stop, wait=3600)
            eventually(lambda: waits[0] not in [thread.ident for thread in threading.enumerate()])

    def test_the_httpx_client_of_the_application_can_have_a_certificate_and_auth(self) -> None:
        def auth(request: httpx.Request) -> httpx.Request:
            paths.append(request.url.path)
            return request

        url, tls, paths = self.serve_tls(ssl.CERT_REQUIRED), ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT), list[str]()
        self.authority.configure_trust(tls)
        self.authority.issue_cert("worker").configure_cert(tls)
        options: Any = {"base_url": url, "verify": tls, "auth": auth, "timeout": PATIENCE}
        for kind in KINDS:
            client = kind(url)
            client.rest.set_httpx_client(httpx.Client(**options)).set_async_httpx_client(httpx.AsyncClient(**options))
            paths.clear()
            run_one_job(client)
            for route in ROUTES:
                self.assertIn(route, str(paths))

    def test_a_worker_runs_in_the_fork_of_a_process_that_has_run_one(self) -> None:
        blocking, awaitable, stop = Regent(URL), AsyncRegent(URL), asyncio.Event()
        blocking.push(self.id(), Item(1))
        asyncio.run(awaitable.consume(self.id(), lambda _: stop.set(), stop=stop))
        for client in blocking, awaitable:
            child = multiprocessing.get_context("fork").Process(target=run_one_job, args=[client], daemon=True)
            child.start()
            child.join(PATIENCE)
            self.assertEqual(child.exitcode, 0)
            run_one_job(client)


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0
