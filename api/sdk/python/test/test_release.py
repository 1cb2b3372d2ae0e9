"""The check of the server's release. Runs against the server at REGENT_URL, whose header the tests change."""

import asyncio
import multiprocessing
import os
import signal
import subprocess
import sys
import threading
import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import httpx
from patience import PATIENCE, eventually

from regent import AsyncRegent, Batcher, Item, Regent, RegentError
from regent._core._http import raise_for_error_page
from regent._core._release import RELEASE

URL = os.environ["REGENT_URL"]
PUSH = "/api/v1/push"
REFUSAL = (
    f"the server is Regent 0.{RELEASE - 1}.0, but this client needs 0.{RELEASE}.0 or later; upgrade the server first"
)


def ignore(_: object) -> None:
    pass


class Case(unittest.IsolatedAsyncioTestCase):
    def setUp(self) -> None:
        self.name, self.paths, self.release = self.id(), list[str](), RELEASE
        self.answer: Callable[[httpx.Request], httpx.Response | None] = lambda _: None  # in place of the server
        self.regent = self.connect()

    def connect(self, timeout: float = PATIENCE) -> Regent:
        regent = self.enterContext(Regent(URL))
        http = httpx.Client(base_url=URL, transport=httpx.MockTransport(self.respond), timeout=timeout)
        regent.rest.set_httpx_client(http)
        return regent

    async def connect_async(self) -> AsyncRegent:
        regent = await self.enterAsyncContext(AsyncRegent(URL))
        transport = httpx.MockTransport(lambda request: asyncio.to_thread(self.respond, request))
        regent.rest.set_async_httpx_client(httpx.AsyncClient(base_url=URL, transport=transport, timeout=PATIENCE))
        return regent

    def respond(self, request: httpx.Request) -> httpx.Response:
        self.paths.append(request.url.path)
        if answer := self.answer(request):
            return answer
        with httpx.HTTPTransport(verify=False) as server:
            (response := server.handle_request(request)).read()
        self.assertEqual(response.headers["Regent-Release"], str(RELEASE))
        headers = {"Content-Type": "application/json", "Regent-Release": str(self.release)}
        return httpx.Response(response.status_code, headers=headers, content=response.content)

    def hold_the_first_check(self) -> threading.Event:
        """Return the event that lets it go on."""
        go_on = threading.Event()
        self.addCleanup(go_on.set)
        self.answer = lambda _: ignore(len(self.paths) == 1 and go_on.wait(PATIENCE))
        return go_on

    def assert_refusal(self, error: RegentError) -> None:
        self.assertEqual((error.text, error.status, error.code, error.retryable), (REFUSAL, 501, "unsupported", False))
        self.assertEqual(set(self.paths), {"/livez"})


class OlderServer(Case):
    def setUp(self) -> None:
        super().setUp()
        self.release = RELEASE - 1

    def test_every_kind_of_call_is_refused_until_the_upgrade(self) -> None:
        regent, batcher = self.regent, self.enterContext(Batcher(self.regent, self.name))
        task = regent.task(self.name)(ignore)
        calls: list[Callable[[], object]] = [
            lambda: regent.push(self.name, Item(1)),
            lambda: batcher.push(Item(1)),
            lambda: task.enqueue(1),
            lambda: regent.queue("a/b").pause(),
            lambda: regent.consume(self.name, ignore),
            lambda: regent.consume("a/b", ignore),
            lambda: regent.work(no_signals=True),
        ]
        for i, call in enumerate(calls):
            with self.subTest(i), self.assertRaises(RegentError) as raised:
                call()
            self.assert_refusal(raised.exception)
            self.assertEqual(len(self.paths), i + 1)
        self.release = RELEASE
        self.assertEqual(task.enqueue(1).status().state, "pending")

    async def test_the_asynchronous_client_is_refused(self) -> None:
        regent = await self.connect_async()
        task = regent.task(self.name)(ignore)
        calls: list[Callable[[], Any]] = [
            lambda: asyncio.gather(*(regent.push(self.name, Item(n)) for n in range(5))),
            lambda: task.enqueue(1),
            lambda: regent.queue("a/b").pause(),
            lambda: regent.consume(self.name, ignore),
            lambda: regent.work(no_signals=True),
        ]
        for i, call in enumerate(calls):
            with self.subTest(i), self.assertRaises(RegentError) as raised:
                await call()
            self.assert_refusal(raised.exception)

    def test_a_retry_asks_again_after_an_outage(self) -> None:
        def refuse(request: httpx.Request) -> httpx.Response:
            raise httpx.ConnectError("refused")

        outages: list[Callable[[httpx.Request], httpx.Response]] = [refuse, lambda _: httpx.Response(502)]
        for outage in outages:
            self.paths.clear()
            self.answer = lambda request: outage(request) if len(self.paths) <= 2 else None  # noqa: B023
            self.assertRaisesRegex(RegentError, REFUSAL, self.regent.push, self.name, Item(1))
            self.assertEqual(self.paths, ["/livez", PUSH, "/livez"])

    def test_a_fork_does_not_wait_for_the_check_of_its_parent(self) -> None:
        def child() -> None:
            self.assertRaisesRegex(RegentError, REFUSAL, self.regent.push, self.name, Item(1))

        go_on = self.hold_the_first_check()
        first = self.enterContext(ThreadPoolExecutor()).submit(self.regent.push, self.name, Item(1))
        eventually(lambda: self.paths)
        process = multiprocessing.get_context("fork").Process(target=child)
        process.start()
        process.join()
        go_on.set()
        self.assertEqual((process.exitcode, type(first.exception())), (0, RegentError))


class CurrentServer(Case):
    def test_it_is_asked_once(self) -> None:
        for self.release in RELEASE, RELEASE + 1:
            regent, self.paths = self.connect(), []
            for n in range(2):
                regent.push(self.name, Item(n))
            self.assertEqual(self.paths, ["/livez", PUSH, PUSH])

    def test_a_proxy_or_a_mock_need_not_know_the_route(self) -> None:
        def unknown() -> httpx.Response:
            raise AssertionError("not mocked")

        answers: list[Callable[[], httpx.Response]] = [
            unknown,
            lambda: httpx.Response(404),
            lambda: httpx.Response(503),
        ]
        for answer in answers:
            regent, self.paths = self.connect(), []
            self.answer = lambda request: answer() if request.url.path == "/livez" else None  # noqa: B023
            for n in range(2):
                regent.push(self.name, Item(n))
            self.assertEqual(self.paths, ["/livez", PUSH, PUSH])

    def test_a_worker_stops_asking_a_mock_that_does_not_know_the_route(self) -> None:
        self.answer, stop = lambda request: self.fail() if request.url.path == "/livez" else None, threading.Event()
        self.connect().push(self.name, Item(1), Item(2))
        self.paths.clear()
        self.regent.consume(self.name, lambda m: stop.set() if m.value == 2 else None, batch=1, stop=stop)
        self.assertEqual(self.paths.count("/livez"), 1)

    def test_an_error_page_passes_although_the_hook_of_the_client_raises_an_error(self) -> None:
        self.regent.rest.get_httpx_client().event_hooks["response"].append(raise_for_error_page)
        self.answer = lambda _: httpx.Response(404, text="<html>")
        for _ in range(2):
            self.assertRaises(RegentError, self.regent.push, self.name, Item(1))
        self.assertEqual(self.paths, ["/livez", PUSH, PUSH])

    def test_a_definition_is_repeated_after_a_503_that_names_no_release(self) -> None:
        self.answer = lambda _: httpx.Response(503) if len(self.paths) == 2 else None
        self.regent.task(self.name)(ignore).enqueue(1)
        self.assertEqual([path.split("/")[-1] for path in self.paths], ["livez", "definition", "definition", "push"])

    def test_the_pop_of_a_mock_need_not_have_the_times_of_its_leases(self) -> None:
        def without_times(request: httpx.Request) -> httpx.Response:
            with httpx.HTTPTransport(verify=False) as server:
                response = server.handle_request(request)
                body = response.read().replace(b'"waitedMs"', b'"a"').replace(b'"leasedAfterMs"', b'"b"')
            return httpx.Response(response.status_code, content=body)

        self.answer, stop = without_times, threading.Event()
        self.regent.push(self.name, Item(1))
        self.regent.consume(self.name, lambda _: stop.set(), stop=stop)

    def test_the_mocks_of_an_application(self) -> None:
        tests = Path(__file__).with_name("release_mocks.py")
        command = [sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", str(tests)]
        result = subprocess.run(command, capture_output=True, text=True, timeout=4 * PATIENCE)
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)

    def test_threads_share_the_check_and_send_nothing_before_its_answer(self) -> None:
        go_on, threads = self.hold_the_first_check(), self.enterContext(ThreadPoolExecutor(8))
        pushes = [threads.submit(self.regent.push, self.name, Item(n), Item(n)) for n in range(8)]
        eventually(lambda: self.paths and all(push.running() for push in pushes))
        self.assertEqual(self.paths, ["/livez"])
        go_on.set()
        self.assertEqual([len(push.result()) for push in pushes], [2] * 8)
        self.assertEqual(self.paths, ["/livez", *[PUSH] * 8])

    async def test_canceling_the_task_that_asks_does_not_fail_the_others(self) -> None:
        regent, go_on = await self.connect_async(), self.hold_the_first_check()
        first, *others = [asyncio.create_task(regent.push(self.name, Item(n), Item(n))) for n in range(4)]
        await asyncio.to_thread(eventually, lambda: self.paths)
        first.cancel()
        await asyncio.gather(*others)
        go_on.set()
        self.assertEqual(self.paths, ["/livez", "/livez", PUSH, PUSH, PUSH])

    def test_a_signal_handler_does_not_wait_for_the_check_that_it_has_interrupted(self) -> None:
        previous = signal.signal(signal.SIGUSR1, lambda *_: self.regent.push(self.name, Item(1), Item(2)))
        self.addCleanup(signal.signal, signal.SIGUSR1, previous)
        self.answer = lambda _: signal.raise_signal(signal.SIGUSR1) if len(self.paths) == 1 else None
        self.regent.push(self.name, Item(3), Item(4))
        self.assertEqual(self.paths, ["/livez", "/livez", PUSH, PUSH])

    def test_a_caller_whose_time_ends_while_it_waits_for_the_check_sends_nothing(self) -> None:
        threads, go_on = self.enterContext(ThreadPoolExecutor()), self.hold_the_first_check()
        first = threads.submit(self.regent.push, self.name, Item(1))
        eventually(lambda: self.paths)
        self.regent.rest.get_httpx_client().timeout = httpx.Timeout(0.05)
        self.assertRaises(httpx.ReadTimeout, self.regent.timers(self.name).cancel, "key")
        self.assertEqual(self.paths, ["/livez"])
        self.regent.rest.get_httpx_client().timeout = httpx.Timeout(PATIENCE)
        go_on.set()
        first.result()

    def test_a_check_that_uses_up_the_timeout_ends_the_attempt(self) -> None:
        def hang(request: httpx.Request) -> None:
            threading.Event().wait(request.extensions["timeout"]["read"])
            raise httpx.ReadTimeout("timed out")

        self.answer = hang
        self.assertRaises(httpx.ReadTimeout, self.connect(timeout=0.05).timers(self.name).cancel, "key")
        self.assertLessEqual(set(self.paths), {"/livez"})
