"""A server that starts at its first use, and its console. ../../embedding_linux_test.go has the rest."""

import asyncio
import html
import multiprocessing
import os
import re
import tempfile
import unittest
import warnings
from collections.abc import Callable
from pathlib import Path
from typing import Any
from wsgiref.util import shift_path_info

import httpx
import psycopg
from patience import eventually
from psycopg.conninfo import make_conninfo

from regent import AsyncRegent, Item, Regent, console_asgi, console_wsgi
from regent._django_support._django_database import address_of
from regent.testing import pushed

URL, DSN = os.environ["REGENT_URL"], os.environ["DATABASE_URL"]


class Embed(unittest.TestCase):
    def setUp(self) -> None:
        directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.program, self.log = directory / "regent", directory / "starts"
        self.log.touch()
        self.observer = self.enterContext(Regent(URL))

    def install(self) -> None:
        self.program.write_text(f'#!/bin/sh\necho $PPID >>{self.log}\nexec {os.environ["REGENT_BIN"]} "$@"\n')
        self.program.chmod(0o755)

    def starts(self) -> list[int]:
        return [int(parent) for parent in self.log.read_text().split()]

    def test_each_process_starts_its_server_at_its_first_request(self) -> None:
        self.install()
        regent = self.enterContext(Regent.embed(DSN, program=self.program))
        task = regent.task(self.id())(lambda _: None)
        with psycopg.connect(DSN) as connection:
            task.enqueue(1, within=connection)
        self.assertEqual(self.starts(), [])
        fork = multiprocessing.get_context("fork").Process(target=task.enqueue, args=[2])
        fork.start()
        fork.join()
        task.enqueue(3)
        task.enqueue(4)
        self.assertEqual(self.starts(), [fork.pid, os.getpid()])
        self.assertEqual(sorted(m.value for m in pushed(self.observer, self.id())), [1, 2, 3, 4])

    def test_a_failed_start_is_reported_and_repeated_by_the_next_request(self) -> None:
        regent = self.enterContext(Regent.embed(DSN, program=self.program))
        task = regent.task(self.id())(lambda _: None)
        for use in regent.work, lambda: task.enqueue(1):
            self.assertRaisesRegex(RuntimeError, "the server cannot start: .*regent-server", use)
        self.install()
        self.assertEqual(task.enqueue(1).status().state, "pending")

    def test_migrate_installs_the_schema_for_a_first_call_in_a_transaction(self) -> None:
        self.install()
        name = f"first_use_{os.getpid()}"
        admin = self.enterContext(psycopg.connect(DSN, autocommit=True))
        admin.execute(f"CREATE DATABASE {name}")
        self.addCleanup(admin.execute, f"DROP DATABASE {name} WITH (FORCE)")
        dsn = make_conninfo(DSN, dbname=name)
        for _ in range(2):  # the second client finds the schema
            regent = self.enterContext(Regent.embed(dsn, migrate=True, program=self.program))
            with psycopg.connect(dsn) as connection:
                connection.execute("SELECT %s::int", [1])  # the transaction holds a snapshot
                job = regent.task("first")(lambda _: None).enqueue(1, within=connection)
                self.assertEqual(regent.within(connection).job_status(job.reference).state, "pending")
        self.assertEqual(len(self.starts()), 1)

        async def push() -> str:
            async with AsyncRegent.embed(dsn, migrate=True) as client, await psycopg.AsyncConnection.connect(dsn) as c:
                return (await client.within(c).push("first", Item(1)))[0].status

        admin.execute(f"DROP DATABASE {name} WITH (FORCE)")
        admin.execute(f"CREATE DATABASE {name}")
        self.assertEqual(asyncio.run(push()), "queued")

    def test_a_function_gives_new_credentials(self) -> None:
        admin = self.enterContext(psycopg.connect(DSN, autocommit=True))
        roles = [f"{name}_{os.getpid()}" for name in ("expired", "renewed")]
        for role in roles:
            admin.execute(f"CREATE ROLE {role} LOGIN SUPERUSER PASSWORD '{role}'")
            self.addCleanup(admin.execute, f"DROP ROLE {role}")
        answers: list[str | None] = [None]

        def dsn() -> str:
            if (role := answers.pop(0) if len(answers) > 1 else answers[0]) is None:
                raise OSError("no token")
            return make_conninfo(DSN, user=role, password=role)

        def reconnects() -> bool:
            admin.execute("SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE usename = %s", roles[:1])
            self.assertEqual(regent.push(self.id(), Item(2))[0].status, "queued")
            return admin.execute("SELECT FROM pg_stat_activity WHERE usename = %s", roles[1:]).rowcount > 0

        regent = self.enterContext(Regent.embed(dsn, tries=100))
        self.assertRaisesRegex(RuntimeError, "cannot start: .*no token", regent.push, self.id(), Item(1))
        answers[:] = [roles[0]]
        regent.push(self.id(), Item(1))
        with self.assertLogs("regent") as logs:
            answers[:] = [None, roles[1]]
            admin.execute(f"ALTER ROLE {roles[0]} NOLOGIN")
            eventually(reconnects)  # a session that is just starting is not listed yet, and survives
        self.assertIn("no token", logs.output[0])

    def test_a_closed_client_starts_nothing(self) -> None:
        self.install()
        regent = AsyncRegent.embed(DSN, program=self.program)
        asyncio.run(regent.aclose())
        self.assertRaisesRegex(RuntimeError, "closed", regent.rest.get_httpx_client().get, "/readyz")
        self.assertEqual(self.starts(), [])

    def test_an_asyncio_client_works_in_several_event_loops(self) -> None:
        self.enterContext(warnings.catch_warnings(action="ignore", category=ResourceWarning))
        for regent in AsyncRegent.embed(DSN, tries=1), AsyncRegent(URL, tries=1):
            with asyncio.Runner() as open_loop:
                for run in asyncio.run, open_loop.run, asyncio.run, open_loop.run:
                    self.assertEqual(run(regent.push(self.id(), Item(1)))[0].status, "queued")
            asyncio.run(regent.aclose())


def through_wsgi(regent: Regent) -> Callable[..., httpx.Response]:
    console = console_wsgi(regent)

    def mounted(environ: dict[str, Any], start_response: Any) -> Any:
        shift_path_info(environ)
        return console(environ, start_response)

    return httpx.Client(transport=httpx.WSGITransport(mounted), base_url="http://shop.example").request


def through_asgi(regent: Regent) -> Callable[..., httpx.Response]:
    transport = httpx.ASGITransport(console_asgi(regent), root_path="/jobs")
    client = httpx.AsyncClient(transport=transport, base_url="http://shop.example")
    return lambda *arguments, **options: asyncio.run(client.request(*arguments, **options))


class Console(unittest.TestCase):
    def test_pages_and_actions(self) -> None:
        self.enterContext(warnings.catch_warnings(action="ignore", category=ResourceWarning))
        regent = self.enterContext(Regent.embed(DSN))
        for proxy in through_wsgi, through_asgi:
            with self.subTest(proxy.__name__):
                request, queue = proxy(regent), f"é/&? {proxy.__name__}"
                regent.push(queue, Item(1))
                page = request("GET", "/jobs", follow_redirects=True)
                self.assertEqual((page.status_code, page.url.path), (200, "/jobs/console/"))
                self.assertIn("Content-Security-Policy", page.headers)
                for asset in re.findall(r'(?:href|src)="([^"]+\.(?:css|js)[^"]*)"', page.text) or [None]:
                    self.assertEqual(request("GET", page.url.join(asset)).status_code, 200, asset)

                page = request("GET", "/jobs/console/queue", params={"queue": queue})
                action = page.url.join(re.findall(r'="([^"]*pause[^"]*\?[^"]*)"', html.unescape(page.text))[0])
                for site, confirm, status in ("other", "", 403), ("shop", "wrong", 400), ("shop", "", 200):
                    origin = {"Origin": f"http://{site}.example"}
                    answer = request("POST", action, data={"confirm": confirm}, headers=origin)
                    self.assertEqual(answer.status_code, status, answer.text)
                    self.assertEqual(regent.queue(queue).group().controls().queue_paused, status == 200)
                self.assertIn("Set-Cookie", answer.headers)

    def test_a_server_that_cannot_start(self) -> None:
        regent = self.enterContext(Regent.embed(DSN, program="/nonexistent/regent"))
        for proxy in through_wsgi, through_asgi:
            answer = proxy(regent)("GET", "/jobs/console/")
            self.assertEqual(answer.status_code, 503)
            self.assertIn("cannot start", answer.text)

    def test_a_client_with_a_url_is_refused(self) -> None:
        for console in console_asgi, console_wsgi:
            self.assertRaisesRegex(ValueError, "no embedded server", console, self.enterContext(Regent(URL)))


class Addresses(unittest.TestCase):
    def test_djangos_tests_recognize_their_database_in_every_form_that_the_server_reads(self) -> None:
        for dsn in (
            '"postgres://db/shop"\n',
            "\ufeff'postgis://db/shop'",
            "'host=db dbname=shop'",
            "host=db dbname='shop'",
        ):
            self.assertEqual(address_of(dsn), address_of("postgres://db/shop"), dsn)
