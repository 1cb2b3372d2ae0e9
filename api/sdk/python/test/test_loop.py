"""What the consume loop costs while it is idle, what it keeps alive, and what may end it."""

import asyncio
import collections
import contextlib
import gc
import itertools
import json
import selectors
import threading
import time
import weakref
from collections.abc import AsyncIterator, Callable, Iterator
from dataclasses import dataclass
from typing import Any
from unittest import mock

import httpx
import libraries  # noqa: F401  (with Django, an async call has further steps)
import psycopg
from consumers import URL, QuietTest, dead_letters, drain_with, eventually, regent
from patience import PATIENCE

from regent import AsyncRegent, Batcher, Item, Message, Regent, RegentError
from regent.testing import drain


def cancel_own_task() -> None:
    task = asyncio.current_task()
    assert task
    asyncio.get_running_loop().call_soon(task.cancel)


class Watchdogs(QuietTest):
    def check(self, handle: Any, error: str, **options: Any) -> None:
        """Expect a dead letter for the first of two messages, and success for the second."""
        for i, (kind, timeout) in enumerate(itertools.product((Regent, AsyncRegent), (None, 60))):
            with self.subTest(kind=kind, timeout=timeout):
                self.configure(queue := f"{self.queue} {i}")
                regent.push(queue, Item(1), Item(2))
                options = {"on_error": lambda *_: None, **options, "timeout": timeout}
                self.assertEqual((drain_with(kind, queue, handle, **options), dead_letters(queue)), (1, [error]))

    def test_canceling_the_task_of_a_handler_is_a_failed_attempt(self) -> None:
        async def handle(m: Message) -> None:
            if m.value == 1:
                cancel_own_task()
                await asyncio.Event().wait()

        self.check(handle, "asyncio.exceptions.CancelledError")

    def test_canceling_the_task_of_a_middleware_is_a_failed_attempt(self) -> None:
        @contextlib.asynccontextmanager
        async def layer(delivery: Any) -> AsyncIterator[None]:
            if delivery.messages[0].value == 1:
                cancel_own_task()
                await asyncio.Event().wait()
            yield

        async def handle(_: Message) -> None:
            pass

        self.check(handle, "asyncio.exceptions.CancelledError", middleware=[layer])

    def test_a_cancellation_during_the_error_hook_keeps_the_failure(self) -> None:
        async def on_error(*_: object) -> None:
            cancel_own_task()
            await asyncio.Event().wait()

        async def handle(m: Message) -> None:
            if m.value == 1:
                raise KeyError

        self.check(handle, "KeyError", on_error=on_error)


@dataclass
class Payload:
    number: int


class Memory(QuietTest):
    def test_the_data_of_a_call_is_freed_without_the_garbage_collector(self) -> None:
        def note(m: Message[Payload], local: Payload) -> None:
            alive.append(sum(reference() is not None for reference in references))
            references.extend((weakref.ref(m.value), weakref.ref(local)))

        def fail(m: Message[Payload]) -> None:
            local = Payload(0)
            note(m, local)
            raise KeyError

        def succeed(m: Message[Payload]) -> None:
            note(m, Payload(0))

        async def fail_async(m: Message[Payload]) -> None:
            fail(m)

        async def succeed_async(m: Message[Payload]) -> None:
            succeed(m)

        async def hang(m: Message[Payload]) -> None:
            local = Payload(0)
            note(m, local)
            await asyncio.Event().wait()

        @contextlib.contextmanager
        def translate(_: object) -> Iterator[None]:
            try:
                yield
            except KeyError as error:
                raise ValueError from error

        ways: list[tuple[type, Any, Any]] = [
            (Regent, fail, {}),
            (Regent, fail, {"timeout": 60}),
            (Regent, fail, {"middleware": [translate]}),
            (Regent, succeed, {}),
            (Regent, fail_async, {}),
            (AsyncRegent, fail_async, {}),
            (AsyncRegent, fail_async, {"middleware": [translate]}),
            (AsyncRegent, succeed_async, {}),
            (AsyncRegent, hang, {"timeout": 0.01, "grace": PATIENCE}),
        ]
        self.configure(self.queue)
        regent.push(self.queue, *(Item(Payload(n), f"p{n}") for n in range(4)))
        gc.disable()
        self.addCleanup(gc.enable)
        for i, (kind, handle, options) in enumerate(ways):
            alive: list[int] = []
            references: list[weakref.ref[Payload]] = []
            with self.subTest(i):
                drain_with(kind, self.queue, handle, group=str(i), on_error=lambda *_: None, **options)
                # The thread of the previous call may not have returned yet.
                self.assertLessEqual(max(alive), 2)
                self.assertEqual(len(alive), 4)

    def test_an_error_that_the_hook_keeps_has_the_variables_of_its_handler(self) -> None:
        errors: list[Any] = []
        self.configure(self.queue)
        regent.push(self.queue, Item(1))
        drain(regent, self.queue, lambda m: m.value / 0, on_error=lambda error, _: errors.append(error))
        traceback = errors[0].__traceback__
        while traceback.tb_next:
            traceback = traceback.tb_next
        self.assertEqual(traceback.tb_frame.f_locals["m"].value, 1)


class Idle(QuietTest):
    def setUp(self) -> None:
        super().setUp()
        self.client, self.stop = self.enterContext(Regent(URL)), threading.Event()
        self.waits: list[int] = []  # of the pops that have been sent
        self.errors: list[object] = []
        self.options: Any = {"wait": 3600, "on_error": lambda error, _: self.errors.append(error)}
        self.client.rest.get_httpx_client().event_hooks["request"].append(self.note_pop)

    def note_pop(self, request: httpx.Request) -> None:
        if "/pop/" in request.url.path:
            self.waits.append(int(request.url.params["timeout"]) // 1000)
            self.assertGreater(request.extensions["timeout"]["read"], self.waits[-1])

    @contextlib.contextmanager
    def running(self, work: Callable[[], None]) -> Iterator[None]:
        thread = threading.Thread(target=work, daemon=True)
        thread.start()
        try:
            yield
        finally:
            self.stop.set()
            thread.join(60)
        self.assertFalse(thread.is_alive())

    def test_idle_queues_cause_no_requests_or_wake_ups_and_have_few_threads(self) -> None:
        def select(selector: Any, timeout: float | None = None) -> Any:
            wake_ups[threading.current_thread()] += 1
            return real(selector, timeout)

        wake_ups: collections.Counter[threading.Thread] = collections.Counter()
        real, worker, earlier = selectors.DefaultSelector.select, self.client.worker(), set(threading.enumerate())
        self.enterContext(mock.patch.object(selectors.DefaultSelector, "select", select))
        handled: list[object] = []
        queues = [f"{self.queue} {n}" for n in range(5)]
        for queue in queues:
            worker.handle(queue, lambda m: handled.append(m.value), concurrency=10, **self.options)
        with self.running(lambda: worker.run(stop=self.stop, no_signals=True)):
            eventually(lambda: sum(wait >= 1800 for wait in self.waits) == len(queues))
            self.assertGreater(len(set(self.waits) - {1}), 1, "the pops do not all end at once")
            pops = len(self.waits)
            wake_ups.clear()
            time.sleep(2.2)  # longer than the intervals of the loop's timers
            self.assertEqual(len(self.waits), pops)
            self.assertLessEqual(sum(n for thread, n in wake_ups.items() if thread not in earlier), len(queues))
            self.assertLessEqual(len(set(threading.enumerate()) - earlier), 3 * len(queues) + 2)
            regent.push(queues[0], Item(1))
            eventually(lambda: handled)
        self.assertEqual(self.errors, [])
        eventually(lambda: set(threading.enumerate()) <= earlier)
        regent.push(queues[1], Item(2))
        self.assertEqual(drain(regent, queues[1], id), 1, "no pop has outlived the worker")

    def test_pops_stay_short_if_the_transport_hides_its_socket(self) -> None:
        def forward(request: httpx.Request) -> httpx.Response:
            self.note_pop(request)
            return regent.rest.get_httpx_client().get(request.url)

        self.client.rest.set_httpx_client(httpx.Client(base_url=URL, transport=httpx.MockTransport(forward)))
        with self.running(lambda: self.client.consume(self.queue, id, stop=self.stop, **self.options)):
            eventually(lambda: len(self.waits) > 1)
        self.assertEqual((set(self.waits), self.errors), ({1}, []))


class MissingResults(QuietTest):
    def client_that_loses(self, path: str, body: object, tries: int | None = None) -> Regent:
        """Return a client whose first request to path gets body as its response, and does not reach the server."""

        def send(request: httpx.Request) -> httpx.Response:
            if request.url.path == path and not lost:
                lost.append(request)
                return httpx.Response(200, content=body if isinstance(body, bytes) else json.dumps(body))
            return regent.rest.get_httpx_client().send(request)

        lost: list[object] = []
        client = Regent(URL, tries=tries)
        client.rest.set_httpx_client(httpx.Client(base_url=URL, transport=httpx.MockTransport(send), timeout=PATIENCE))
        return client

    def test_an_ack_is_repeated(self) -> None:
        missing = "the response does not have results for 1 acks"
        cases: list[tuple[object, str]] = [([], missing), ({}, "not from Regent"), (b"", "not from Regent")]
        regent.push(self.queue, Item(1))
        errors: list[object] = []
        for i, (body, expected) in enumerate(cases):
            errors.clear()
            with self.subTest(body):
                client = self.client_that_loses("/api/v1/ack/batch", body)
                options: Any = {"group": str(i), "on_error": lambda e, _: errors.append(str(e))}
                self.assertEqual(drain(client, self.queue, id, **options), 1)
                [error] = errors
                self.assertIn(expected, str(error))

    def test_a_renewal_is_reported_and_the_handler_goes_on(self) -> None:
        errors: list[str] = []
        regent.push(self.queue, Item(1))
        client = self.client_that_loses("/api/v1/leases/extend", {"results": []})
        options: Any = {"lease": 3, "on_error": lambda error, _: errors.append(str(error))}
        drain(client, self.queue, lambda _: eventually(lambda: errors), **options)
        self.assertEqual(errors[0], "the response does not have results for 1 leases")

    def test_a_push_is_not_confirmed(self) -> None:
        with self.assertRaisesRegex(RegentError, "does not have results for 1 messages"):
            self.client_that_loses("/api/v1/push", [], tries=1).push(self.queue, Item(1))
        with Batcher(self.client_that_loses("/api/v1/push", []), self.queue) as batcher:
            batcher.push(Item(1))
        self.assertEqual(drain(regent, self.queue, id), 1)


class Advice(QuietTest):
    def test_the_error_of_a_full_pooler_names_the_remedy(self) -> None:
        def handle(_: Message) -> None:
            raise psycopg.errors.ProtocolViolation("query_wait_timeout")

        self.configure(self.queue)
        regent.push(self.queue, Item(1))
        drain(regent, self.queue, handle, on_error=lambda *_: None)
        self.assertIn("Raise default_pool_size", dead_letters(self.queue)[0])
