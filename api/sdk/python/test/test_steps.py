"""Steps, sleeps and signals. Runs against the server at REGENT_URL and its database."""

import asyncio
import collections
import concurrent.futures
import contextlib
import contextvars
import functools
import json
import threading
import time
import uuid
from collections.abc import AsyncIterator, Callable, Iterator
from datetime import UTC, date, datetime, timedelta
from typing import Any, assert_type

import httpx
from libraries import LIBRARIES, connect, enter, wait
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from patience import PATIENCE, eventually
from test_tasks import URL, Case, Email, Invoice

from regent import (
    AsyncRegent,
    ChildFailed,
    DeadLetter,
    Failure,
    JobFailed,
    JobHandle,
    Postpone,
    Regent,
    RegentError,
    RetryAfter,
    SignalTimeout,
    StepFailed,
    Suspended,
    Transaction,
    asleep,
    astep,
    await_for_signal,
    current_job,
    otel,
    sleep,
    step,
    step_key,
    wait_for_signal,
    within,
)
from regent._worker._worker import current_worker

HOUR = 3600


def journal_actions(request: httpx.Request) -> list[str]:
    """Return what each call of a request to journals does, such as open, record or await."""
    route = request.url.path.partition("/journal/")[2]
    if route == "batch":
        return [action for call in json.loads(request.content)["calls"] for action in call]
    return [route] if route else []


class StepsCase(Case):
    def setUp(self) -> None:
        super().setUp()
        self.ran: list[object] = []
        self.failed: set[str] = set()
        self.enterContext(self.assertNoLogs("asyncio"))

    def task(self, function: Callable[[Any], Any], suffix: object = "", **options: Any) -> Any:
        options = {"steps": True, "backoff": 0} | options
        return self.regent.task(f"{self.name}{suffix}", **options)(function)

    def note(self, value: object) -> Callable[[], object]:
        """Return the function of a step that notes its call."""

        def function() -> object:
            self.ran.append(value)
            return value

        return function

    def fails_once(self, name: str) -> str:
        """Raise an error at the first call for this name."""
        if name not in self.failed:
            self.failed.add(name)
            raise OSError(name)
        return name

    def await_postponement(self, job: JobHandle[Any]) -> None:
        for status in job.watch(PATIENCE):
            if status.state == "postponed":
                return
        self.fail(job.status())

    def dead_letter(self, job: JobHandle[Any], text: str, attempts: int = 1) -> None:
        with self.assertRaises(JobFailed) as raised:
            job.wait(PATIENCE)
        status = raised.exception.status
        self.assertRegex(status.last_error or "", text)
        self.assertEqual((status.state, status.attempts), ("dead_letter", attempts))

    def entries(self, job: JobHandle[Any]) -> list[tuple[str, str, str]]:
        return [(entry.kind, entry.name, entry.state) for entry in job.journal()]


class Steps(StepsCase):
    def test_a_retry_repeats_only_the_failed_step_with_the_same_key(self) -> None:
        keys: list[str] = []

        def charge() -> float:
            keys.append(step_key())
            return 1 / (current_job().attempt - 1)

        task = self.task(lambda _: [step("a", self.note("a")), step("charge", charge), step("key", step_key)])
        with self.assertLogs("regent", "WARNING"), self.working():
            first, second = task.enqueue(1).wait(PATIENCE), task.enqueue(2).wait(PATIENCE)
        self.assertEqual((first[:2], self.ran), (["a", 1], ["a", "a"]))
        self.assertEqual((keys[0], keys[2]), (keys[1], keys[3]))
        self.assertEqual(len({uuid.UUID(key) for key in (*keys, first[2], second[2])}), 4)

    def test_values_have_their_types_in_the_first_run_and_in_a_replay(self) -> None:
        invoice = Invoice(dueOn=date(2030, 1, 2))

        def emails(count: int) -> "list[Email]":
            return [Email("ada", count)]

        def body(_: int) -> None:
            typed = assert_type(step("annotation", functools.partial(emails, 2)), list[Email])
            model = step("model", lambda: invoice, result_type=Invoice)
            self.ran.append([typed, model, step("plain", lambda: ({"to": "bo", "number": 0}, 2**70, "\0"))])
            self.ran.append(assert_type(wait_for_signal("go", Invoice), Invoice))

        job = self.task(body).enqueue(1)
        with self.working():
            self.await_postponement(job)
            self.assertEqual([job.send_signal("go", invoice), job.send_signal("go", 2)], [False, True])
            job.wait(PATIENCE)
        values = [[Email("ada", 2)], invoice, [{"to": "bo", "number": 0}, 2**70, "\0"]]
        self.assertEqual(self.ran, [values, values, invoice])
        self.assertEqual(job.journal()[1].value, {"dueOn": "2030-01-02"})
        with self.assertRaises(RegentError) as raised:
            job.send_signal("late")
        self.assertEqual(raised.exception.status, 409)

    def test_the_requests_of_a_job(self) -> None:
        actions: list[str] = []
        self.intercept(lambda request: actions.extend(journal_actions(request)))
        plain = self.task(lambda _: None, "plain", steps=False)
        task = self.task(lambda count: [step(str(i), int) for i in range(count)])
        with self.working():
            for job in plain.enqueue(1), task.enqueue(0), task.enqueue(3):
                job.wait(PATIENCE)
        self.assertEqual(actions, ["open", "record", "record", "record"])

    def test_the_journal_is_read_in_pages(self) -> None:
        job = self.task(lambda count: len([step(str(i), int) for i in range(count)])).enqueue(1001)
        with self.working():
            job.wait(PATIENCE)
        self.assertEqual([entry.name for entry in job.journal()], list(map(str, range(1001))))

    def test_the_function_sees_only_the_final_failure_and_a_replay_sees_the_same(self) -> None:
        def card() -> None:
            self.ran.append(("card", current_job().last_attempt))
            raise KeyError("declined")

        def body(_: int) -> None:
            try:
                step("card", card)
            except Exception as error:
                self.ran.append((type(error), vars(error), error.__cause__, error.__context__))
                step("invoice", lambda: self.note(current_job().last_attempt)() or self.fails_once("invoice"))

        job = self.task(body, retry_limit=1).enqueue(1)
        with self.assertLogs("regent", "WARNING") as logs, self.working():
            job.wait(PATIENCE)
        failure = StepFailed, {"name": "card", "error": "KeyError: 'declined'", "error_type": "KeyError"}, None, None
        self.assertEqual(self.ran, [("card", False), ("card", True), failure, False, failure, True])
        self.assertEqual({record.levelname for record in logs.records}, {"WARNING"})

    def test_a_caught_error_fails_the_attempt_with_the_stack_of_the_step(self) -> None:
        def card() -> None:
            try:
                raise KeyError("the first cause")
            except KeyError:
                raise OSError("declined")  # noqa: B904

        def body(_: int) -> None:
            with contextlib.suppress(BaseException):
                step("card", card, retry_limit=1)
            step("next", self.note("next"))

        acks: list[Any] = []
        self.intercept(lambda request: acks.append(request.content.decode()) if "/ack" in request.url.path else None)
        job = self.task(body, retry_limit=0, backoff=HOUR).enqueue(1)
        with self.assertLogs("regent", "WARNING"), self.working():
            eventually(lambda: job.status().state == "retrying")
        self.assertEqual((job.status().last_error, self.ran), ("OSError: declined", []))
        self.assertRegex(acks[0], "the first cause.*in card")
        self.assertNotIn("Suspended", acks[0])

    def test_when_an_error_is_final(self) -> None:
        errors = {"dead": DeadLetter("no"), "rejected": KeyError(), "own": OSError(), "none": OSError()}
        errors |= {"task": OSError(), "later": RetryAfter(0)}

        def body(case: str) -> None:
            def fail() -> None:
                self.ran.append(case)
                raise errors[case]

            step("a", fail, retry_limit={"own": 4, "none": 0, "later": 2}.get(case))

        jobs = self.task(body, retry_limit=1, retry_on=OSError).enqueue_many(list(errors))
        with self.assertLogs("regent", "ERROR") as logs, self.working():
            for job in jobs:
                self.dead_letter(job, "^regent.StepFailed: step 'a' has failed")
        counts = {"dead": 1, "rejected": 1, "own": 5, "none": 1, "task": 2, "later": 3}
        self.assertEqual(collections.Counter(self.ran), counts)
        self.assertEqual(["in fail" in line for line in logs.output], [True] * len(jobs))

    def test_a_postponement_in_a_step_is_no_error(self) -> None:
        def later() -> None:
            self.ran.append("later")
            if len(self.ran) < 3:
                raise Postpone(0)

        def body(_: int) -> None:
            with contextlib.suppress(Exception):
                step("a", later)

        job = self.task(body, retry_limit=0).enqueue(1)
        with self.assertNoLogs("regent", "WARNING"), self.working():
            job.wait(PATIENCE)
        self.assertEqual(len(self.ran), 3)

    def test_an_error_during_a_stop_is_not_final(self) -> None:
        def interrupted(error: type[Exception]) -> None:
            if len(self.ran) < 2:
                self.ran.append(error)
                eventually(current_worker().is_stopping)
                raise error

        task = self.task(lambda i: step("a", lambda: interrupted([OSError, DeadLetter][i])), retry_limit=0)
        jobs = task.enqueue_many([0, 1])
        with self.assertLogs("regent", "WARNING"), self.working():
            eventually(lambda: len(self.ran) == 2)
        with self.working():
            self.assertEqual([job.wait(PATIENCE) for job in jobs], [None, None])

    def test_threads_run_steps_at_once_and_end_before_the_attempt(self) -> None:
        together, failed = threading.Barrier(4), threading.Event()

        def part(i: int) -> int:
            together.wait(PATIENCE)
            failed.wait(PATIENCE)
            self.ran.append(i)
            return i

        def body(_: int) -> list[int]:
            calls = [functools.partial(step, str(i), functools.partial(part, i)) for i in range(3)]
            futures = [pool.submit(contextvars.copy_context().run, call) for call in calls]
            try:
                step("flaky", lambda: (failed.is_set() or together.wait(PATIENCE), self.fails_once("flaky")))
            finally:
                failed.set()
            return [future.result() for future in futures]

        pool, job = self.enterContext(concurrent.futures.ThreadPoolExecutor(3)), self.task(body).enqueue(1)
        with self.assertLogs("regent", "WARNING"), self.working():
            self.assertEqual(job.wait(PATIENCE), [0, 1, 2])
        self.assertCountEqual(self.ran, [0, 1, 2])

    def test_a_thread_without_the_context_of_the_job_runs_no_step(self) -> None:
        async def later(_: int) -> object:
            return await astep("a", self.note("async"))

        pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(1))
        calls = [lambda: step("lonely", self.note("lonely")), step_key]
        task = self.task(lambda i: pool.submit(calls[i]).result(), retry_limit=0)
        direct, direct_async = self.task(lambda _: step("a", self.note("plain")), "plain"), self.task(later, "async")
        with self.assertLogs("regent", "ERROR"), self.working():
            for job in task.enqueue_many([0, 1]):
                self.dead_letter(job, "runs outside a job.*copy_context")
            self.assertEqual([direct(1), asyncio.run(direct_async(1))], ["plain", "async"])
        self.assertRaisesRegex(RuntimeError, "outside a job", calls[0])
        self.assertEqual(self.ran, ["plain", "async"])

    def test_a_stopping_worker_gives_the_job_back_between_steps(self) -> None:
        def stop() -> None:
            self.ran.append("stop")
            stopping = current_worker().is_stopping
            started.set()
            eventually(stopping)

        def body(_: int) -> None:
            for name, function in {"a": self.note("a"), "stop": stop, "b": self.note("b")}.items():
                with contextlib.suppress(BaseException):
                    step(name, function)

        started, job = threading.Event(), self.task(body, retry_limit=0).enqueue(1)
        with self.assertNoLogs("regent", "WARNING"):
            with self.working():
                started.wait(PATIENCE)
            self.assertEqual(self.ran, ["a", "stop"])
            with self.working():
                job.wait(PATIENCE)
        self.assertEqual(self.ran, ["a", "stop", "b"])

    def test_a_canceled_job_starts_no_further_step_and_is_no_failure(self) -> None:
        def body(_: int) -> None:
            self.ran.append(step("cancel", lambda: task.job(current_job().reference).cancel().state))
            with contextlib.suppress(Exception):
                step("next", self.note("next"))

        task = self.task(body, retry_limit=0)
        with self.assertNoLogs("regent", "WARNING"), self.working():
            self.assertRaisesRegex(JobFailed, "state is canceled", task.enqueue(1).wait, PATIENCE)
        self.assertEqual(self.ran, ["canceling"])

    def test_a_hook_has_its_own_journal(self) -> None:
        def hook(failure: Failure[int]) -> None:
            step("a", self.note("hook"))
            sleep("nap", 0.05)
            self.ran.append(failure.error)

        task = self.task(lambda n: step("a", self.note("job")) and 1 / n, retry_limit=0, on_failure=hook)
        with self.assertLogs("regent", "ERROR"), self.working():
            eventually(lambda: self.options(self.name + ".on_failure"))
            task.enqueue(0)
            eventually(lambda: len(self.ran) == 3)
        self.assertEqual(self.ran, ["job", "hook", "ZeroDivisionError: division by zero"])

    def test_a_task_without_steps_refuses_a_job_that_has_some(self) -> None:
        job, old = self.task(lambda _: wait_for_signal("go")).enqueue(1), self.enterContext(Regent(URL))
        old_task = old.task(self.name)(self.ran.append)
        with self.working():
            self.await_postponement(job)
        job.send_signal("go", 2)
        with self.working(old):
            eventually(lambda: "has recorded steps, but this version" in (job.status().last_error or ""))
            signaled = old_task.enqueue(5, delay=0.2)
            signaled.send_signal("go")
            signaled.wait(PATIENCE)
        with self.working():
            self.assertEqual(job.wait(PATIENCE), 2)
        self.assertEqual(self.ran, [5])


class Waits(StepsCase):
    def test_a_suspension_cannot_be_swallowed(self) -> None:
        def body(_: int) -> str:
            try:
                wait_for_signal("go")
            except Suspended:
                return "swallowed"
            finally:
                with contextlib.suppress(Suspended):
                    step("clean", self.note("clean"))
            return "right"

        job = self.task(body).enqueue(1)
        with self.working():
            self.await_postponement(job)
            self.assertEqual(self.ran, [])
            job.send_signal("go")
            self.assertEqual((job.wait(PATIENCE), self.ran), ("right", ["clean"]))

    def test_middleware_cannot_complete_a_job_that_waits(self) -> None:
        async def later(_: int) -> object:
            return await await_for_signal("go")

        self.regent = self.enterContext(Regent(URL, handler_middleware=[lambda _: contextlib.suppress(BaseException)]))
        jobs = [self.task(lambda _: wait_for_signal("go")).enqueue(1), self.task(later, "async").enqueue(1)]
        with self.working():
            for job in jobs:
                self.await_postponement(job)
                job.send_signal("go", 7)
                self.assertEqual(job.wait(PATIENCE), 7)

    def test_a_sleep_counts_from_when_the_job_reaches_it(self) -> None:
        delays: list[int] = []

        @contextlib.contextmanager
        def note_delay(_: object) -> Iterator[None]:
            try:
                yield
            except Postpone as request:
                delays.append(request.delay_ms)
                raise

        def body(_: int) -> None:
            try:
                sleep("nap", HOUR)
            finally:
                time.sleep(0.5)

        self.regent = self.enterContext(Regent(URL, handler_middleware=[note_delay]))
        job = self.task(body).enqueue(1)
        with self.working():
            self.await_postponement(job)
        self.assertLessEqual(delays[0], (HOUR - 0.5) * 1000)
        self.assertGreater(delays[0], (HOUR - PATIENCE) * 1000)

    def test_an_ordered_job_keeps_its_key_while_it_waits(self) -> None:
        def body(text: str) -> None:
            if "!" in text:
                wait_for_signal("go")
            step("a", self.note(text))

        task = self.task(body, order_by=lambda text: text[0], timeout=PATIENCE, retry_limit=0)
        jobs = task.enqueue_many(["a1", "a2!", "a3"])
        with self.working():
            self.await_postponement(jobs[1])
            task.enqueue("b1").wait(PATIENCE)
            jobs[1].send_signal("go")
            jobs[2].wait(PATIENCE)
        self.assertEqual(self.ran, ["a1", "b1", "a2!", "a3"])

    def test_the_forms_of_a_sleep(self) -> None:
        end = datetime.now(UTC) + timedelta(days=90)
        durations: list[Any] = [-1, 0, 0.05, timedelta(milliseconds=50), end - timedelta(days=91), end]
        job = self.task(lambda _: list(map(sleep, "abcdef", durations, strict=True))).enqueue(1)
        with self.working():
            eventually(lambda: len(job.journal()) == len(durations))
            self.await_postponement(job)
        self.assertEqual([state for _, _, state in self.entries(job)], ["completed"] * 5 + ["waiting"])
        self.assertAlmostEqual(job.status().run_at, end, delta=timedelta(seconds=PATIENCE))

    def test_timeouts_are_recorded_and_a_job_can_wait_again(self) -> None:
        def body(_: int) -> object:
            for i, timeout in enumerate([0, 0.05, HOUR]):
                try:
                    return i, wait_for_signal("go", timeout=timeout)
                except SignalTimeout as error:
                    step(f"remind {i}", self.note(error.name))
            return None

        job = self.task(body).enqueue(1)
        with self.working():
            eventually(lambda: len(self.ran) == 2)
            job.send_signal("go", 7)
            self.assertEqual((job.wait(PATIENCE), self.ran), ([2, 7], ["go", "go"]))

    def test_a_redrive_repeats_a_wait_unless_a_step_has_followed(self) -> None:
        def body(cleans_up: bool) -> object:
            try:
                return wait_for_signal("go", timeout=0)
            finally:
                if cleans_up:
                    step("clean up", int)

        task = self.task(body)
        with self.assertLogs("regent", "ERROR"), self.working():
            for job in (jobs := task.enqueue_many([False, True])):
                self.dead_letter(job, "^regent.SignalTimeout: the signal 'go'")
                job.send_signal("go", 7)
            task.jobs(state="dead_letter").redrive()
            self.assertEqual(jobs[0].wait(PATIENCE), 7)
            self.dead_letter(jobs[1], "SignalTimeout.*needs from_step")

    def test_a_signal_of_another_type_can_be_handled(self) -> None:
        def body(_: int) -> object:
            try:
                return wait_for_signal("go", Email)
            except DeadLetter as error:
                return str(error)

        job = self.task(body, rollout=0).enqueue(1)
        job.send_signal("go", {"to": 7})
        with self.working():
            self.assertRegex(job.wait(PATIENCE), "signal 'go' does not match.*to: expected str")

    def test_a_signal_in_the_transaction_of_each_library(self) -> None:
        job = self.task(lambda _: None).enqueue(1)
        async_job = AsyncRegent(URL).task(self.name)(lambda _: None).job(job.reference)
        for library in LIBRARIES:
            with self.subTest(library), connect(library) as c:
                send = functools.partial((async_job if c.asynchronous else job).send_signal, within=c.handle)
                with contextlib.suppress(KeyError), enter(c.transaction()):
                    wait(send(library, "rolled back"))
                    raise KeyError
                with enter(c.transaction()):
                    self.assertEqual([wait(send(library, Email("%s :a"))), wait(send(library))], [False, True])
        expected = [(library, {"to": "%s :a", "number": 0}) for library in LIBRARIES]
        self.assertEqual([(entry.name, entry.value) for entry in job.journal()], expected)
        self.assertRaisesRegex(ValueError, "name must have 1 to 255", job.send_signal, "a\nb")

    def test_a_trace_shows_no_error_for_a_wait(self) -> None:
        provider, spans = TracerProvider(), InMemorySpanExporter()
        provider.add_span_processor(SimpleSpanProcessor(spans))
        push, handler = (
            otel.push_middleware(tracer_provider=provider),
            otel.handler_middleware(tracer_provider=provider),
        )
        self.regent = self.enterContext(Regent(URL, push_middleware=[push], handler_middleware=[handler]))
        child = self.task(lambda n: n, "child")
        job = self.task(lambda n: child.spawn("child", wait_for_signal("go")).result()).enqueue(1)
        with self.working():
            self.await_postponement(job)
            job.send_signal("go", 7)
            self.assertEqual(job.wait(PATIENCE), 7)
        found = spans.get_finished_spans()
        self.assertLessEqual({f"send {child.name}", f"process {child.name}"}, {span.name for span in found})
        self.assertEqual(
            {(span.context.trace_id, span.status.is_ok) for span in found}, {(found[0].context.trace_id, True)}
        )


class Misuse(StepsCase):
    def test_misuse_makes_a_dead_letter_at_once_even_if_it_is_caught(self) -> None:
        child = self.task(lambda n: n, "child")
        bad: Any = object()

        def unknown_type() -> "Missing":  # type: ignore[name-defined]  # noqa: F821
            self.ran.append("unknown type")

        def swallow_nested() -> None:
            with contextlib.suppress(Exception):
                sleep("inner", 1)

        def ack_in_sql() -> None:
            with self.database.transaction():
                within(self.database).ack(current_job().message)

        cases: dict[str, Callable[[], object]] = {
            "'a' is used for more than one step": lambda: [step("a", int), step("a", self.note("twice"))],
            "'a' is used for more than one sleep": lambda: list(map(sleep, "aa", [0, 0], strict=True)),
            "'a' is used for more than one spawn": lambda: [child.spawn("a", 1) for _ in "12"],
            "'outer' cannot contain": lambda: step("outer", lambda: step("inner", self.note("inner"))),
            "'swallows' cannot contain": lambda: step("swallows", swallow_nested),
            "name must have 1 to 255": lambda: step("", self.note("empty")),
            "no control character": lambda: step("a\x00", self.note("nul")),
            "name must be a string": lambda: step(bad, self.note("object")),
            "function must be a plain or async function, not object": lambda: step("a", bad),
            "result of step 'a'.*object cannot be encoded": lambda: step("a", object),
            "result of step 'a'.*expected int": lambda: step("a", str, result_type=int),
            "coroutine.*astep": lambda: step("a", lambda: asyncio.sleep(0)),
            "cannot be evaluated.*pass result_type": lambda: step("a", unknown_type),
            "1 MiB|1048576": lambda: step("a", lambda: "x" * 2**20),
            "16 MiB": lambda: [step(str(i), lambda: "x" * 10**6) for i in range(17)],
            "step_key works only inside": step_key,
            "retry_limit must be from 0": lambda: step("a", self.note("negative"), retry_limit=-1),
            "duration must have a time zone": lambda: sleep("a", datetime.now()),
            "duration must be a number": lambda: sleep("a", bad),
            "timeout must be a finite number": lambda: wait_for_signal("a", timeout=float("nan")),
            "cannot be decoded as": lambda: wait_for_signal("a", object | threading.Thread),
            "cannot acknowledge its own": ack_in_sql,
            "cannot acknowledge": lambda: self.regent.commit(Transaction().ack(current_job().message)),
            "spawn 'a' cannot be combined with within": lambda: child.using(within=bad).spawn_many("a", [1]),
            "a spawn cannot be combined with within": lambda: child.spawn("a", 1, within=bad),
            "takes an iterable of jobs, not str": lambda: child.spawn_many("a", "text"),
            r"jobs\[1\] of spawn 'a'.*cannot be encoded": lambda: child.spawn_many("a", [1, bad]),
        }

        def body(text: str) -> None:
            with contextlib.suppress(BaseException):
                cases[text]()
            with contextlib.suppress(BaseException):
                step("later", self.note(text))

        jobs = dict(zip(cases, self.task(body).enqueue_many(list(cases)), strict=True))
        with self.assertLogs("regent", "ERROR"), self.working():
            for text, job in jobs.items():
                with self.subTest(text):
                    self.dead_letter(job, text)
        self.assertEqual((self.ran, jobs["'swallows' cannot contain"].journal()), ([], []))

    def test_a_task_without_steps(self) -> None:
        def swallow(_: int) -> None:
            with contextlib.suppress(Exception):
                step("a", self.note("a"))

        async def wrap(_: int) -> None:
            try:
                await asleep("a", 1)
            except Exception as error:
                raise OSError from error

        jobs = [self.task(function, function.__name__, steps=False).enqueue(1) for function in (swallow, wrap)]
        with self.assertLogs("regent", "ERROR"), self.working():
            for job in jobs:
                self.dead_letter(job, "need a task with steps=True")
        self.assertEqual(self.ran, [])
        self.assertRaisesRegex(TypeError, "steps must be True or False", self.task, swallow, steps="yes")
        self.assertRaisesRegex(
            ValueError, "steps cannot be combined with one_run_per", self.task, swallow, one_run_per=str
        )

    def test_errors_of_the_journal_cannot_be_swallowed(self) -> None:
        responses = {
            "no route": httpx.Response(404, json={"error": "no route", "code": "no_such_route"}),
            "LeaseLost": httpx.Response(409, json={"error": "lost", "code": "QN409"}),
            "broken": httpx.Response(500, json={"error": "broken"}),
            "Bad Request": httpx.Response(400, html="<h1>Bad Request</h1>"),  # from a proxy
        }

        def body(_: int) -> None:
            for name in "ab":
                with contextlib.suppress(Exception):
                    step(name, self.note(name))

        self.intercept(lambda request: responses[text] if "/journal/" in request.url.path else None)
        task = self.task(body, retry_limit=1)
        with self.assertLogs("regent", "ERROR"), self.working():
            for text in responses:
                self.dead_letter(task.enqueue(1), text, attempts=2)
        self.assertEqual(self.ran, [])

    def test_a_request_is_repeated_and_the_first_record_counts(self) -> None:
        def respond(request: httpx.Request) -> httpx.Response | None:
            if journal_actions(request) != ["record"] or self.ran != ["mine"]:
                return None
            self.ran.append("lost")
            first = json.loads(request.content)["calls"][0]["record"] | {"value": "first"}
            httpx.post(request.url, json={"calls": [{"record": first}]}).raise_for_status()
            raise httpx.ReadError("lost")

        self.intercept(respond)
        job = self.task(lambda _: step("a", self.note("mine")), retry_limit=0).enqueue(1)
        with self.working():
            self.assertEqual((job.wait(PATIENCE), self.ran), ("first", ["mine", "lost"]))


class Async(StepsCase):
    def test_concurrent_steps_open_the_journal_once(self) -> None:
        actions = collections.Counter[str]()
        self.intercept(lambda request: actions.update(journal_actions(request)))

        async def body(count: int) -> list[Email]:
            together = asyncio.Barrier(count)

            async def part() -> Email:
                await together.wait()
                return Email(step_key())

            emails = await asyncio.gather(*(astep(str(i), part) for i in range(count)))
            self.ran.extend({email.to for email in emails})
            return assert_type(emails, list[Email])

        job = self.task(body).enqueue(20)
        with self.working():
            job.wait(PATIENCE)
        self.assertEqual((len(self.ran), actions["open"], actions["record"]), (20, 1, 20))

    def test_a_shared_request_has_the_context_of_the_worker(self) -> None:
        token, tokens = contextvars.ContextVar("token", default="none"), set()
        self.intercept(lambda request: tokens.add(token.get()) if journal_actions(request) else None)
        together, stop = asyncio.Barrier(2), threading.Event()

        async def body(_: int) -> None:
            await together.wait()
            await astep("a", int)

        def work() -> None:
            token.set("worker")
            self.regent.work(stop=stop, no_signals=True)

        jobs = self.task(body, concurrency=2).enqueue_many([1, 2])
        self.enterContext(concurrent.futures.ThreadPoolExecutor()).submit(work)
        self.addCleanup(stop.set)
        for job in jobs:
            job.wait(PATIENCE)
        self.assertEqual(tokens, {"worker"})

    def test_a_replay_can_reach_the_steps_in_another_order(self) -> None:
        async def body(_: int) -> object:
            names = "cab" if self.failed else "abc"
            values = await asyncio.gather(*(astep(name, self.note(name)) for name in names))
            self.fails_once("function")
            return values

        job = self.task(body).enqueue(1)
        with self.assertLogs("regent", "WARNING"), self.working():
            self.assertEqual(job.wait(PATIENCE), list("cab"))
        self.assertCountEqual(self.ran, "abc")

    def test_a_failure_in_a_task_group_lets_the_running_steps_end(self) -> None:
        async def slow() -> None:
            self.ran.append("began")
            while ("step", "fails", "failed") not in await asyncio.to_thread(self.entries, job):
                await asyncio.sleep(0.02)
            await asyncio.sleep(0.1)
            self.ran.append("ended")

        async def body(_: int) -> None:
            try:
                async with asyncio.TaskGroup() as group:
                    group.create_task(astep("slow", slow))
                    group.create_task(astep("fails", lambda: 1 / 0, retry_limit=0))
            except* StepFailed:
                await astep("undo", self.note("undo"))

        job = self.task(body, retry_limit=0).enqueue(1)
        with self.assertLogs("regent", "WARNING"), self.working():
            job.wait(PATIENCE)
        self.assertEqual(self.ran, ["began", "ended", "undo"])

    def test_a_failed_step_of_gather_does_not_lose_the_others(self) -> None:
        async def body(_: int) -> object:
            failed = asyncio.Event()

            async def flaky() -> float:
                await asyncio.sleep(0)
                failed.set()
                return len([self.fails_once("flaky")])

            async def slow() -> None:
                self.ran.append("slow")
                await failed.wait()
                await asyncio.sleep(0.1)

            await astep("open", int)
            return await asyncio.gather(astep("slow", slow), astep("flaky", flaky))

        job = self.task(body).enqueue(1)
        with self.assertLogs("regent", "WARNING"), self.working():
            self.assertEqual((job.wait(PATIENCE), self.ran), ([None, 1], ["slow"]))

    def test_a_step_that_the_function_gives_up_fails_the_attempt(self) -> None:
        async def body(_: int) -> None:
            await astep("open", int)
            with contextlib.suppress(TimeoutError):
                await asyncio.wait_for(astep("hang", lambda: asyncio.sleep(HOUR)), 0.05)
            await astep("other path", self.note("other path"))

        job = self.task(body, retry_limit=1).enqueue(1)
        with self.assertLogs("regent", "ERROR"), self.working():
            self.dead_letter(job, "step 'hang' was canceled.*give the step a timeout", attempts=2)
        self.assertEqual(self.ran, [])

    def test_waits_for_children_overlap_each_other_and_spawns(self) -> None:
        child = self.task(lambda n: 6 // n, "child", retry_limit=0)

        async def items() -> AsyncIterator[int]:
            await asyncio.sleep(0.2)
            yield await astep("item", lambda: 6)

        async def one(n: int) -> object:
            return await (await child.aspawn(str(n), n)).result()

        async def many() -> object:
            return await (await child.aspawn_many("many", items())).results()

        async def body(first: int) -> object:
            try:
                return await asyncio.gather(one(first), one(2), one(3), many())
            except ChildFailed as error:
                return await astep("undo", error.__str__)

        good, bad = self.task(body, retry_limit=0).enqueue_many([1, 0])
        with self.assertLogs("regent", "ERROR"), self.working():
            self.assertEqual(good.wait(PATIENCE), [6, 3, 2, [1]])
            self.assertRegex(bad.wait(PATIENCE), f"{child.name}.*ZeroDivisionError")

    def test_a_timeout_in_an_exception_group_is_final_and_can_be_redriven(self) -> None:
        async def body(_: int) -> object:
            async with asyncio.TaskGroup() as group:
                signal = group.create_task(await_for_signal("go", timeout=0))
            return signal.result()

        job = (task := self.task(body)).enqueue(1)
        with self.assertLogs("regent", "ERROR"), self.working():
            self.dead_letter(job, "^regent.SignalTimeout")
            job.send_signal("go", 7)
            task.jobs(state="dead_letter").redrive()
            self.assertEqual(job.wait(PATIENCE), 7)

    def test_misuse(self) -> None:
        async def blocks(_: int) -> None:
            step("a", self.note("a"))

        async def waits_twice(_: int) -> None:
            await asyncio.gather(asleep("a", HOUR), await_for_signal("b"), return_exceptions=True)

        async def wait_first(_: int) -> None:
            await asyncio.gather(asleep("a", 0), astep("b", self.note("b")))

        async def step_first(_: int) -> None:
            await astep("open", int)
            await asyncio.gather(astep("b", self.note("b")), asleep("a", 0))

        async def races(_: int) -> None:
            await asyncio.wait([task := asyncio.create_task(asleep("race", HOUR))])
            self.addCleanup(task.exception)

        async def forgets(_: int) -> None:
            self.addCleanup(asyncio.create_task(asleep("forgotten", HOUR)).exception)

        cases = {
            "use await astep": blocks,
            "signal 'b' cannot begin while sleep 'a' is in progress": waits_twice,
            "step 'b' cannot begin while sleep 'a'": wait_first,
            "sleep 'a' cannot begin while step 'b'": step_first,
            "returned without the result of sleep 'race'": races,
            "returned without the result of sleep 'forgotten'": forgets,
        }
        jobs = {text: self.task(function, function.__name__).enqueue(1) for text, function in cases.items()}
        with self.assertLogs("regent", "ERROR"), self.working():
            for text, job in jobs.items():
                self.dead_letter(job, text)
        self.assertEqual(self.ran, [])

    def test_an_async_client_with_both_kinds_of_function(self) -> None:
        async def main() -> None:
            async with AsyncRegent(URL) as regent:

                @regent.task(self.name + "plain", steps=True)
                def plain(number: int) -> int:
                    regent.sleep("nap", 0.05)
                    return regent.step("double", lambda: 2 * number)

                @regent.task(self.name, steps=True)
                async def parent(number: int) -> int:
                    more = await regent.await_for_signal("more", int)
                    await regent.asleep("nap", 0.05)
                    child = await plain.aspawn("child", number + more)
                    return await child.result()

                stop, job = asyncio.Event(), await parent.enqueue(1)
                worker = asyncio.create_task(regent.work(stop=stop, no_signals=True))
                try:
                    self.assertFalse(await job.send_signal("more", 2))
                    self.assertEqual(await job.wait(PATIENCE), 6)
                    kinds = [entry.kind for entry in await job.journal()]
                    self.assertCountEqual(kinds, ["signal", "signal_wait", "sleep", "spawn", "child_wait"])
                finally:
                    stop.set()
                    await worker

        asyncio.run(main())
