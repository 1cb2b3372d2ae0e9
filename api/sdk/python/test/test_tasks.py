"""Tasks. Runs against the server at REGENT_URL. In Typing, the linter's mypy reports an ignore that is not needed."""

import asyncio
import contextlib
import os
import tempfile
import threading
import time
import unittest
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from typing import Any, TypedDict, assert_type
from unittest import mock

import httpx
import msgspec
import psycopg
import pydantic
from libraries import DSN, LIBRARIES, connect, enter, wait
from patience import PATIENCE, SLOWDOWN, eventually
from typing_extensions import TypeAliasType

from regent import (
    AsyncRegent,
    Item,
    JobFailed,
    JobHandle,
    Message,
    Outgoing,
    Regent,
    RegentError,
    canceled,
    job_reference,
    within,
    within_async,
)
from regent.testing import drain, pushed

URL = os.environ["REGENT_URL"]


@dataclass
class Email:
    to: str
    number: int = 0


class Invoice(pydantic.BaseModel):
    due: date = pydantic.Field(alias="dueOn")


class Parcel(msgspec.Struct, rename="camel"):
    weight_kg: Decimal


class Row(TypedDict):
    at: datetime


def ignore(*_: object) -> None:
    pass


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.regent, self.name = self.enterContext(Regent(URL)), self.id()
        self.database = self.enterContext(psycopg.connect(DSN, autocommit=True))
        for module in "_supervisor", "_report":  # a worker that stays listed keeps its definitions active
            self.enterContext(mock.patch(f"regent._supervisor.{module}.STOP_TIME", PATIENCE))

    @contextlib.contextmanager
    def working(self, regent: Regent | None = None) -> Iterator[None]:
        stop = threading.Event()
        thread = threading.Thread(target=(regent or self.regent).work, kwargs={"stop": stop, "no_signals": True})
        thread.start()
        try:
            yield
        finally:
            stop.set()
            thread.join()

    def options(self, queue: str) -> Any:
        """Return ordered, retryLimit, retryBackoffMs and maxDeliveries."""
        sql = "SELECT ordered, retry_limit, retry_backoff_ms, max_deliveries FROM queen.queues WHERE name = %s"
        return self.database.execute(sql + " AND deleted_at IS NULL", [queue]).fetchone()

    def intercept(self, respond: Callable[[httpx.Request], httpx.Response | None]) -> None:
        """Let respond answer requests in place of the server."""
        server = self.enterContext(httpx.HTTPTransport())
        transport = httpx.MockTransport(lambda request: respond(request) or server.handle_request(request))
        self.regent.rest.set_httpx_client(httpx.Client(base_url=URL, transport=transport, timeout=PATIENCE))


class Definitions(Case):
    def test_invalid_options_are_refused(self) -> None:
        cases: list[tuple[dict[str, Any], str]] = [
            ({"order_by": str, "one_run_per": str}, "order_by .* one_run_per"),
            ({"one_run_per": str, "partition_by": str}, "one_run_per .* partition_by"),
            ({"partition_concurrency": 1, "order_by": str}, "partition_concurrency needs partition_by"),
            ({"partition_rate": (1, 1)}, "partition_rate needs"),
            ({"partition_by": str, "partition_concurrency": 1001}, "partition_concurrency must"),
        ]
        for option, values in {
            "retry_limit": [-1, 1.5, True],
            "backoff": [-1, "1", float("inf")],
            "timeout": [0],
            "concurrency": [0, None],
            "max_concurrency": [0],
            "rate_limit": [10, (1,), (0, 1), (1, 0.5)],
            "priority": ["urgent"],
            "order_by": ["to"],
            "retries": [1],
            "retry_on": ["OSError", int, (OSError, 1)],
            "max_backoff": [0, "1"],
            "unique": ["to"],
            "expires": [0, float("inf")],
            "cron": ["", 5],
            "timezone": ["Europe/Berlin"],
        }.items():
            cases += [({option: value}, option) for value in list[Any](values)]  # type: ignore[call-overload]
        for options, text in cases:
            with self.subTest(options):
                self.assertRaisesRegex((TypeError, ValueError), text, self.regent.task, "t", **options)

    def test_invalid_functions_and_names_are_refused(self) -> None:
        self.assertRaisesRegex(TypeError, "plain or async function", self.regent.task("t"), lambda _: (yield))
        self.assertRaisesRegex(TypeError, "needs a name", self.regent.task, ignore)
        self.assertRaisesRegex(ValueError, "no tasks", self.regent.work)
        task, worker = self.regent.task("t")(ignore), self.regent.worker()
        self.assertRaisesRegex(ValueError, "already a task 't'", self.regent.task("t"), ignore)
        worker.add(task)
        self.assertRaisesRegex(ValueError, 'already has a task "t"', worker.add, task)

    def test_invalid_jobs_store_nothing(self) -> None:
        @self.regent.task(self.name, order_by=lambda email: email.to or None)
        def send(email: Email) -> None: ...

        self.assertRaisesRegex(TypeError, "to: expected str", send.enqueue, {"to": 7})
        self.assertRaisesRegex(ValueError, "order_by must not be None", send.enqueue, Email(""))
        cases: list[tuple[dict[str, Any], str]] = [
            ({"priority": "high"}, "priority .* order_by"),
            ({"delay": 1, "at": datetime.now(UTC)}, "delay .* at"),
            ({"at": datetime.now()}, "time zone"),
            ({"delay": "1"}, "delay"),
            ({"countdown": 1}, "countdown"),
            ({"expires": 0}, "expires"),
            ({"expires": 1, "expires_at": datetime.now(UTC)}, "expires .* expires_at"),
            ({"expires_at": datetime.now()}, "expires_at .* time zone"),
            ({"unique_key": ""}, "unique_key"),
        ]
        for options, text in cases:
            self.assertRaisesRegex((TypeError, ValueError), text, send.enqueue, Email("a"), **options)
        self.assertIsNone(self.options(self.name))

    def test_a_payload_is_not_taken_for_another_member_of_its_union(self) -> None:
        @dataclass
        class Letter:
            to: str

        @self.regent.task(self.name)
        def send(_: Email | Letter) -> None: ...

        self.assertRaisesRegex(TypeError, "Letter would be decoded as Email", send.enqueue, Letter("a"))

    def test_whichever_side_is_first_creates_the_queue(self) -> None:
        def in_transaction(task: Any, **options: Any) -> None:
            with self.database.transaction():
                task.enqueue(1, within=self.database, **options)

        def work(task: Any) -> None:
            with self.working():
                eventually(lambda: self.options(task.name))

        sides: list[Callable[[Any], object]] = [
            lambda task: task.enqueue(1, priority="high"),
            lambda task: task.enqueue(1, delay=3600),
            lambda task: in_transaction(task, priority="high"),
            lambda task: in_transaction(task, delay=3600),
            work,
        ]
        for i, side in enumerate(sides):
            side(self.regent.task(f"{self.name} {i}", backoff=0.25, max_concurrency=2)(ignore))
            self.assertEqual(self.options(f"{self.name} {i}"), (False, 12, 250, 3), i)
            self.assertEqual(self.regent.queue(f"{self.name} {i}").group().controls().max_concurrency, 2)

    def test_the_latest_change_wins(self) -> None:
        def deploy(retry_limit: int) -> int:
            with Regent(URL) as regent:
                task = regent.task(self.name, retry_limit=retry_limit)(ignore)
                task.enqueue(1)
                drain(regent, task)
            return int(self.options(self.name)[1])

        self.assertEqual(deploy(1), 1)
        self.regent.queue(self.name).configure(retry_limit=7)
        with self.assertLogs("regent") as logs:
            self.assertEqual(deploy(1), 7)
        self.assertIn("retryLimit", logs.output[0])
        self.assertEqual(deploy(2), 2)

    def test_a_worker_refuses_a_queue_without_the_order_that_it_needs(self) -> None:
        self.regent.queue(self.name).configure(ordered=False)
        job = self.regent.task(self.name, order_by=str)(ignore).enqueue(1)
        self.assertRaisesRegex(RegentError, "needs order", self.regent.work)
        self.assertEqual(job.status().state, "pending")

    def test_a_worker_does_not_pop_until_the_queue_is_defined(self) -> None:
        requests: list[str] = []
        popped = threading.Event()

        def respond(request: httpx.Request) -> httpx.Response | None:
            if request.url.path == "/livez":
                return None
            if "/workers/" not in request.url.path:
                requests.append(request.method)
            if "/pop/" in request.url.path:
                popped.set()
            return httpx.Response(503) if len(requests) <= 2 else None

        self.intercept(respond)
        self.regent.task(self.name)(ignore)
        with self.working():
            popped.wait(PATIENCE)
        self.assertEqual(requests[:4], ["PUT", "PUT", "PUT", "GET"])

    def test_a_worker_is_listed_with_its_running_jobs_until_it_stops(self) -> None:
        def listed() -> list[Any]:
            workers = httpx.get(URL + "/api/v1/workers", timeout=PATIENCE).json()["workers"]
            return [worker["tasks"] for worker in workers if worker["name"] == self.name]

        def work_async(stop: threading.Event) -> None:
            async def main() -> None:
                async with AsyncRegent(URL) as regent:
                    worker = regent.worker()
                    worker.add(task)
                    await worker.run(stop=stop, no_signals=True)  # type: ignore[arg-type]

            asyncio.run(main())

        def work(stop: threading.Event) -> None:
            self.regent.work(stop=stop, no_signals=True)

        @self.regent.task(self.name)
        def task(_: int) -> None:
            stop.wait()

        self.enterContext(mock.patch("regent._supervisor._supervisor.CHANGE_INTERVAL", 0.05))
        self.enterContext(mock.patch("regent._supervisor._report._REPORT_INTERVAL", 0))
        for run in work, work_async:
            alive, stop = self.enterContext(tempfile.TemporaryDirectory()) + "/alive", threading.Event()
            with mock.patch.dict(os.environ, REGENT_WORKER_NAME=self.name, REGENT_WORKER_ALIVE_FILE=alive):
                job = task.enqueue(1)
                thread = threading.Thread(target=run, args=(stop,))
                thread.start()
                try:
                    eventually(lambda: listed() == [[{"queue": self.name, "running": 1}]])
                    self.assertEqual(job.status().worker, self.name)
                finally:
                    stop.set()
                    thread.join()
            self.assertEqual((listed(), os.path.exists(alive)), ([], True))

    def test_the_removal_of_a_worker_does_not_overtake_its_report(self) -> None:
        answered, stop = list[str](), asyncio.Event()

        async def delay(response: httpx.Response) -> None:
            if "/workers/" in response.url.path:
                if not stop.is_set():
                    stop.set()
                    await asyncio.sleep(0.5 * SLOWDOWN)
                answered.append(response.request.method)

        async def main() -> None:
            async with AsyncRegent(URL) as regent:
                regent.rest.get_async_httpx_client().event_hooks["response"].append(delay)
                regent.task(self.name)(ignore)
                await regent.work(stop=stop, no_signals=True)

        asyncio.run(main())
        self.assertEqual(answered[-2:], ["PUT", "DELETE"])

    def test_the_requests_of_a_worker_are_logged_only_for_debugging(self) -> None:
        other = self.enterContext(httpx.Client(transport=httpx.MockTransport(lambda _: httpx.Response(200))))

        @self.regent.task(self.name)
        def task(_: int) -> None:
            other.get("http://shop.invalid/api/v1/pop")
            stop.set()

        for level in "INFO", "DEBUG":
            stop = threading.Event()
            task.enqueue(1)
            with self.assertLogs("httpx", level) as logs:
                self.regent.work(stop=stop, no_signals=True)
            self.assertIn("shop.invalid", str(logs.output))
            self.assertEqual(f"{URL}/api/v1/pop" in str(logs.output), level == "DEBUG")

    def test_a_worker_warns_if_its_report_is_refused(self) -> None:
        self.regent.task(self.name)(ignore)
        self.intercept(lambda request: httpx.Response(404, json={}) if "/workers/" in request.url.path else None)
        with self.assertLogs("regent", "WARNING") as logs, self.working():
            eventually(lambda: "it cannot report itself" in str(logs.output))

    def test_the_restart_of_an_earlier_deployment_changes_nothing(self) -> None:
        for retry_limit in 1, 2, 1:
            with Regent(URL) as regent:
                task = regent.task(self.name, retry_limit=retry_limit)(ignore)
                with self.working(regent):
                    task.enqueue(1).wait(PATIENCE)
        self.assertEqual(self.options(self.name), (False, 2, 5000, 3))

    def test_a_producer_repeats_its_definition_but_does_not_depend_on_that(self) -> None:
        sent: list[None] = []

        def respond(request: httpx.Request) -> httpx.Response | None:
            if not request.url.path.endswith("/definition"):
                return None
            sent.append(None)
            return httpx.Response(503) if len(sent) > 1 else None

        self.intercept(respond)
        task = self.regent.task(self.name)(ignore)
        for _ in range(2):
            task.enqueue(1)
        with mock.patch("regent._tasks._definition._REPEAT_AFTER", 0):
            task.enqueue(1)
        self.assertEqual((len(sent), len(pushed(self.regent, self.name))), (2, 3))


class Jobs(Case):
    def test_payloads_and_outputs_keep_their_types(self) -> None:
        values = [
            (Email, Email("é")),
            (Invoice, Invoice(dueOn=date(2030, 1, 2))),
            (Parcel, Parcel(Decimal("1.10"))),
            (Row, Row(at=datetime(2030, 1, 2, tzinfo=UTC))),
            (list[Email | None], [Email("a"), None]),
            (dict[int, tuple[bool, float]], {1: (False, 0.5)}),
            (TypeAliasType("Emails", list[Email]), [Email("a")]),
            (int, 0),
            (None, None),
        ]
        jobs, received = [], {}
        for i, (kind, value) in enumerate(values):

            def echo(payload: Any, message: Message) -> Any:
                received[message.info.transaction_id] = payload
                return payload

            echo.__annotations__ |= {"payload": kind, "return": kind}
            jobs.append(self.regent.task(f"{self.name} {i}")(echo).enqueue(value, id=str(i)))
        with self.working():
            self.assertEqual([job.wait(PATIENCE) for job in jobs], [value for _, value in values])
        self.assertEqual(received, {str(i): value for i, (_, value) in enumerate(values)})
        self.assertEqual(pushed(self.regent, f"{self.name} 2")[0].value, {"weightKg": "1.10"})

    def test_annotations_are_evaluated_late(self) -> None:
        @self.regent.task(self.name)
        async def send(email: "Later", message: "Message[Later]") -> "list[Later]":
            return [email]

        job = send.enqueue(Later(1))
        drain(self.regent, send)
        self.assertEqual(job.wait(0), [Later(1)])

    def test_failure_retry_and_output(self) -> None:
        @self.regent.task(self.name, backoff=3600)
        def send(email: Email, message: Message) -> str:
            if message.attempt == 1:
                raise OSError("mailbox full")
            return message.headers["from"]

        job = send.enqueue(Email("a"), headers={"from": "shop"})
        with self.working():
            eventually(lambda: job.status().state == "retrying")
            status = job.status()
            self.assertEqual((status.attempts, status.last_error, status.output), (1, "OSError: mailbox full", None))
            assert status.run_at
            self.assertGreater(status.run_at, datetime.now(UTC) + timedelta(minutes=20))
            self.assertRaisesRegex(TimeoutError, "retrying.*mailbox full", job.wait, 0.05)
            job.retry()
            self.assertEqual(send.job(job.reference).wait(PATIENCE), "shop")
        other = self.regent.task("other")(ignore)
        for reference in job.reference, "é":
            self.assertRaisesRegex(ValueError, "not that of a job of task 'other'", other.job, reference)

    def test_dead_letters(self) -> None:
        calls: list[str] = []

        @self.regent.task(self.name, retry_limit=2)
        def run(what: str) -> Any:
            calls.append(what)
            raise KeyError(what)

        jobs = {run.enqueue("key"): "KeyError"}
        jobs[run.job(str(self.regent.push(self.name, Item(7))[0].reference))] = "cannot be decoded"
        self.assertEqual(drain(self.regent, run, on_error=ignore), 0)
        for job, text in jobs.items():
            with self.assertRaisesRegex(JobFailed, text) as raised:
                job.wait(PATIENCE)
            self.assertEqual(raised.exception.status.state, "dead_letter")
        self.assertEqual(calls, ["key"] * 3)

    def test_delays_ids_and_cancellation(self) -> None:
        @self.regent.task(self.name, partition_by=lambda email: email.to)
        def task(email: Email) -> int:
            return email.number

        first, repeated = (task.enqueue(Email("a", n), id="x") for n in (1, 2))
        self.assertEqual(first.reference, repeated.reference)
        later = [task.enqueue(Email(to), id="y", delay=timedelta(hours=1)) for to in "aab"]
        self.assertEqual(len(self.regent.timers(self.name).list()), 2)
        self.assertEqual([later[0].cancel().state, later[2].status().state], ["canceled", "scheduled"])
        self.assertRaisesRegex(JobFailed, "canceled", later[0].wait)
        due = task.enqueue(Email("a", 3), at=datetime.now(UTC))
        with self.working():
            self.assertEqual([first.wait(PATIENCE), due.wait(PATIENCE)], [1, 3])
            self.assertEqual(task.enqueue(Email("a", 4), id="x", delay=0).wait(PATIENCE), 1)
            self.assertEqual(task.enqueue(Email("a", 5), id="x", at=datetime.now(UTC)).wait(PATIENCE), 1)

    def test_the_timers_of_different_jobs_do_not_replace_each_other(self) -> None:
        task = self.regent.task(self.name, partition_by=str)(ignore)
        jobs = [task.enqueue(key, id=id, delay=3600) for key, id in (("a/b", "c"), ("a", "b/c"), ("a%2Fb", "c"))]
        self.assertEqual([job.status().state for job in jobs], ["scheduled"] * 3)

    def test_priorities(self) -> None:
        seen: list[str] = []
        task = self.regent.task(self.name, priority="low", concurrency=1)(seen.append)
        task.enqueue("low")
        task.enqueue("high", priority="high")
        drain(self.regent, task)
        self.assertEqual(seen, ["high", "low"])

    def test_order_survives_a_failure(self) -> None:
        seen: list[int] = []

        @self.regent.task(self.name, order_by=lambda email: email.to, priority="high")
        def send(email: Email, message: Message) -> None:
            seen.append(email.number)
            if (email.number, message.attempt) == (1, 1):
                raise OSError

        for number in range(3):
            send.enqueue(Email("a", number))
        drain(self.regent, send, on_error=ignore)
        self.assertEqual(seen, [0, 1, 1, 2])

    def test_one_run_per_key(self) -> None:
        seen: list[Email] = []

        @self.regent.task(self.name, one_run_per=lambda email: email.to, max_concurrency=3)
        def send(email: Email) -> int:
            seen.append(email)
            return email.number

        jobs = [send.enqueue(Email(to, number)) for number, to in enumerate("aabc")]
        self.assertEqual([jobs[0].status().state, jobs[3].cancel().state], ["pending", "canceled"])
        drain(self.regent, send)
        self.assertCountEqual(seen, [Email("a", 1), Email("b", 2)])
        self.assertEqual([job.wait(0) for job in jobs[:3]], [1, 1, 2], "a replaced job shares the result")
        self.assertEqual(self.regent.queue(self.name).group("tasks").controls().max_concurrency, 3)

    def test_a_task_in_an_ordinary_worker_of_another_client(self) -> None:
        stop, worker = threading.Event(), self.regent.worker()

        @AsyncRegent.embed("", program="/nonexistent").task(self.name)
        def finish(_: int) -> str:
            stop.set()
            return "done"

        worker.add(finish)
        self.database.execute("SELECT queen.ensure_job_queue_v1(%s)", [self.name])
        [result] = self.regent.push(self.name, Item(1))
        worker.run(stop=stop)
        self.assertEqual(self.regent.job(result.reference).status().output, "done")

    def test_a_task_that_acknowledges_in_its_transaction(self) -> None:
        @self.regent.task(self.name)
        def book(amount: int, message: Message) -> int:
            with self.database.transaction():
                within(self.database).set_output(message, amount)
                within(self.database).ack(message)
            return amount

        job = book.enqueue(5)
        self.assertEqual(drain(self.regent, book), 1)
        self.assertEqual(job.wait(0), 5)

    def test_a_transaction_of_middleware_may_hold_the_output(self) -> None:
        regent = self.enterContext(Regent(URL, handler_middleware=[lambda _: self.database.transaction()]))

        @regent.task(self.name, retry_limit=0)
        def book(amount: int, message: Message) -> int:
            within(self.database).set_output(message, amount)
            within(self.database).ack(message)
            return amount

        job = book.enqueue(5)
        self.assertEqual(drain(regent, book), 1)
        self.assertEqual(job.wait(0), 5)

    def test_an_outage_while_the_output_is_stored_repeats_nothing(self) -> None:
        failures = [httpx.Response(503) for _ in range(3)]
        self.intercept(lambda request: failures.pop() if failures and "outputs" in request.url.path else None)

        @self.regent.task(self.name)
        def task(_: int, message: Message) -> int:
            return message.attempt

        job = task.enqueue(1)
        with mock.patch("regent._core._http.PUSH_TRIES", 2):
            drain(self.regent, task, on_error=ignore)
        self.assertEqual((job.wait(0), failures), (1, []))

    def test_a_result_after_the_timeout_is_not_stored(self) -> None:
        @self.regent.task(self.name, timeout=0.05, retry_limit=0)
        def spin(_: None) -> str:
            eventually(canceled)
            return "too late"

        job = spin.enqueue(None)
        drain(self.regent, spin, on_error=ignore, grace=PATIENCE)
        self.assertEqual((job.status().state, job.status().output), ("dead_letter", None))

    def test_wait_expects_a_spooled_job(self) -> None:
        task = self.regent.task(self.name)(str.upper)
        result = {
            "index": 0,
            "message_id": "0" * 32,
            "transaction_id": "x",
            "queueName": self.name,
            "status": "buffered",
        }
        spooled = [httpx.Response(201, json=[result | {"reference": job_reference(self.name, None, "x")}])]
        self.intercept(lambda request: spooled.pop() if spooled and "push" in request.url.path else None)
        job = task.enqueue("a", id="x")
        self.assertRaisesRegex(TimeoutError, "unknown", job.wait, 0)
        self.regent.push(self.name, Item("a", id="x"))
        drain(self.regent, task)
        self.assertEqual(job.wait(0), "A")


@dataclass
class Later:
    number: int


class Transactions(Case):
    def test_each_library_commits_and_rolls_back_without_a_server(self) -> None:
        for library in LIBRARIES:
            with self.subTest(library), connect(library) as c:
                name = f"{self.name} {library}"
                absent: Any = (AsyncRegent if c.asynchronous else Regent).embed("", program="/nonexistent")
                task, observer = absent.task(name, retry_limit=1)(ignore), self.regent.task(name)(ignore)
                with contextlib.suppress(ZeroDivisionError), enter(c.transaction()):
                    wait(task.enqueue(1, within=c.handle))
                    raise ZeroDivisionError
                self.assertIsNone(self.options(name))
                with enter(c.transaction()):
                    jobs = [wait(task.enqueue(2, within=c.handle, delay=delay)) for delay in (None, 3600)]
                    tx: Any = (within_async if c.asynchronous else within)(c.handle)
                    wait(tx.push(name, Item(3)))
                self.assertEqual([observer.job(job.reference).status().state for job in jobs], ["pending", "scheduled"])
                self.assertCountEqual([m.value for m in pushed(self.regent, name)], [2, 3])
                self.assertEqual(self.options(name), (False, 1, 5000, 3))
                with enter(c.transaction()):
                    items = [
                        task.prepare("100%s", unique_key="k"),
                        task.prepare(5, unique_key="k"),
                        task.prepare(6, delay=60),
                    ]
                    jobs = wait(task.using(within=c.handle).enqueue_many(items))
                found = [(job.duplicate, observer.job(job.reference).status().state) for job in jobs]
                self.assertEqual(found, [(False, "pending"), (True, "pending"), (False, "scheduled")])

                with self.assertRaisesRegex(RegentError, "regent migrate up"), enter(c.transaction()):
                    wait(c.execute("ALTER FUNCTION queen.enqueue_v2 RENAME TO missing"))
                    wait(task.enqueue(1, within=c.handle))

    def test_wait_expects_the_commit(self) -> None:
        task = self.regent.task(self.name)(str.upper)
        with self.working():
            task.enqueue("the queue exists").wait(PATIENCE)
            with self.database.transaction():
                job = task.enqueue("a", within=self.database)
                self.assertEqual(job.status().state, "unknown")
                self.assertRaisesRegex(TimeoutError, "may be open", job.wait, 0.05)
            self.assertEqual(job.wait(PATIENCE), "A")
        with mock.patch("regent._tasks._enqueue._COMMIT_TIME", 0.01), self.database.transaction(force_rollback=True):
            job = task.enqueue("b", within=self.database)
        self.assertRaisesRegex(JobFailed, "unknown.*rolled back", job.wait)

    def test_push_middleware_applies(self) -> None:
        @contextlib.contextmanager
        def sign(messages: list[Outgoing]) -> Iterator[None]:
            messages[0].headers["by"] = "me"
            yield

        task = self.enterContext(Regent(URL, push_middleware=[sign])).task(self.name)(ignore)
        task.enqueue(1)
        with self.database.transaction():
            task.enqueue(2, within=self.database)
            within(self.database, push_middleware=[sign]).push(self.name, Item(3))
        self.assertEqual([m.headers for m in pushed(self.regent, self.name)], [{"by": "me"}] * 3)


class Asyncio(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        self.regent = await self.enterAsyncContext(AsyncRegent(URL))

    async def test_plain_functions_run_in_threads(self) -> None:
        together = threading.Barrier(10, timeout=PATIENCE)

        @self.regent.task(self.id())
        def meet(number: int) -> int:
            together.wait()
            return -number

        jobs = [await meet.enqueue(number) for number in range(10)]
        self.assertEqual(await drain(self.regent, meet), 10)
        self.assertEqual([await job.wait(0) for job in jobs], [-number for number in range(10)])

    async def test_timeout_and_cancellation(self) -> None:
        started, stop = asyncio.Event(), asyncio.Event()

        @self.regent.task(self.id() + " plain", timeout=0.05, retry_limit=0)
        def spin(_: None) -> str:
            while not canceled():
                time.sleep(0.01)
            return "too late"

        @self.regent.task(self.id())
        async def hang(_: None) -> None:
            started.set()
            await asyncio.Event().wait()

        async with asyncio.TaskGroup() as group:
            group.create_task(self.regent.work(stop=stop))
            job = await spin.enqueue(None)
            with self.assertRaisesRegex(JobFailed, "timed out") as raised:
                await job.wait(PATIENCE)
            self.assertIsNone(raised.exception.status.output)
            hung = await hang.enqueue(None)
            await started.wait()
            self.assertEqual((await hung.cancel()).state, "canceling")
            with self.assertRaisesRegex(JobFailed, "canceled"):
                await hung.wait(PATIENCE)
            stop.set()


class Typing(Case):
    def test_a_wrong_payload_fails_the_type_checker(self) -> None:
        asynchronous = AsyncRegent(URL)

        @self.regent.task(self.name)
        def send(email: Email) -> str:
            return email.to

        @asynchronous.task(self.name)
        async def send_async(email: Email, message: Message) -> int:
            return email.number

        async def use() -> None:
            async with asynchronous:
                assert_type((await (await send_async.enqueue(Email("a"))).status()).output, int | None)
                with self.assertRaises(TypeError):
                    await send_async.enqueue("a")  # type: ignore[arg-type]

        asyncio.run(use())
        assert_type(send.enqueue(Email("a")), JobHandle[str])
        with self.assertRaises(TypeError):
            send.enqueue("a")  # type: ignore[arg-type]
        with self.assertRaises(TypeError):
            send.enqueue(Email("a"), countdown=1)
        self.assertEqual((send(Email("a")), send(email=Email("b"))), ("a", "b"))
