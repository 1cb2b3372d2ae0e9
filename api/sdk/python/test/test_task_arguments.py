"""Tasks with ordinary parameters. In Typing, the linter's mypy reports an ignore that is not needed."""

import asyncio
import json
import queue
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path
from typing import Any, assert_type

import psycopg
from job_details import details
from patience import PATIENCE, eventually
from test_tasks import URL, Case, Email, ignore

from regent import ArgumentTask, AsyncRegent, Failure, Item, JobFailed, JobHandle, Message, Regent, Task, current_job
from regent.testing import capture, drain, pushed


@dataclass
class Settings:
    color: str = "red"


class Arguments(Case):
    def from_sql(self, task: Any, payload: object) -> JobHandle[Any]:
        sql = "SELECT queen.enqueue_v1(%s, %s) FROM queen.ensure_job_queue_v1(%s)"
        row: Any = self.database.execute(sql, [task.name, json.dumps(payload), task.name]).fetchone()
        job: JobHandle[Any] = task.job(row[0])
        return job

    def test_they_are_stored_by_name_and_arrive_with_their_types(self) -> None:
        received = []

        @self.regent.task(self.name, concurrency=1)
        def run(path: Path, /, tags: set[str], *more: bytes, delay: timedelta | None = None, **rest: Email) -> Path:
            received.append((path, tags, more, delay, rest))
            return path

        job = (
            run.using(headers={"a": "1"})
            .using(headers={"b": "2"})
            .enqueue(Path("a"), {"y", "x"}, b"\xff", delay=timedelta(minutes=1.5), within=Email("e"))
        )
        [stored] = pushed(self.regent, self.name)
        expected = {"path": "a", "tags": ["x", "y"], "more": ["/w=="], "delay": "PT90S"}
        self.assertEqual(stored.value, expected | {"within": {"to": "e", "number": 0}})
        self.assertLessEqual({"a", "b"}, stored.headers.keys())
        self.from_sql(run, {"tags": [], "path": "b", "delay": "P1DT2H"})
        self.assertEqual((drain(self.regent, run), job.wait(0)), (2, Path("a")))
        first = Path("a"), {"x", "y"}, (b"\xff",), timedelta(seconds=90), {"within": Email("e")}
        self.assertCountEqual(received, [first, (Path("b"), set(), (), timedelta(hours=26), {})])

    def test_signatures_that_take_a_payload_keep_their_meaning(self) -> None:
        def with_default(user: int, language: str = "en") -> None: ...
        def with_message(user: int, message: Message) -> None: ...
        def optional(days: int = 30, *, dry: bool = False) -> None: ...

        functions: list[Any] = [with_default, with_message, optional, ignore, print]
        with capture(self.regent) as jobs:
            for i, function in enumerate(functions):
                task = self.regent.task(str(i))(function)
                task.enqueue(7, delay=5)
                self.assertEqual((jobs[i].payload, jobs[i].options), (7, {"delay": 5}))

    def test_another_producer_can_name_the_arguments_without_a_header(self) -> None:
        def send(address: str, language: str = "en") -> str:
            return f"{address} {language}"

        def clean(days: int = 30, *, dry: bool = False) -> str:
            return f"{days} {dry}"

        def paint(settings: Settings) -> str:
            return settings.color

        both = {"address": "a", "language": "de"}
        cases: list[tuple[Any, Any, Any]] = [
            (send, both, "a de"),
            (send, {"address": "a"}, "a en"),
            (lambda address, language="en": [address, language], both, [both, "en"]),  # as enqueue stores it
            (lambda address, *, language: [address, language], both, ["a", "de"]),
            (clean, {"dry": True}, "30 True"),
            (clean, {}, "30 False"),
            (clean, None, "30 False"),
            (paint, {"settings": {"color": "blue"}}, "blue"),
            (paint, {"color": "blue", "newer": 1}, "blue"),
            (lambda address, language="en": address, {"address": "a"}, {"address": "a"}),
            (lambda address, language="en": address, both | {"other": 1}, both | {"other": 1}),
            (lambda address, **others: address, both, both),
        ]
        for i, (function, payload, expected) in enumerate(cases):
            with self.subTest(i=i, payload=payload):
                job = self.from_sql(task := self.regent.task(f"{self.name} {i}")(function), payload)
                self.assertEqual((drain(self.regent, task), job.wait(0)), (1, expected))
        job = self.from_sql(self.regent.task(self.name, rollout=0)(send), {"address": "a", "lang": "de"})
        with self.assertLogs("regent"), self.working():
            self.assertRaisesRegex(JobFailed, "no parameter 'lang'", job.wait, PATIENCE)

    def test_an_object_from_an_operator_is_read_by_name_if_it_has_the_first_parameter(self) -> None:
        def send(address: Any, language: str = "en") -> list[Any]:
            return [address, language]

        def paint(color: Settings) -> str:
            return color.color

        both = {"address": "a", "language": "de"}
        cases: list[tuple[Any, Any, Any]] = [
            (send, both, ["a", "de"]),
            (send, {"address": both}, [both, "en"]),
            (send, {"language": "de"}, [{"language": "de"}, "en"]),
            (send, both | {"other": 1}, [both | {"other": 1}, "en"]),
            (paint, {"color": "blue"}, "blue"),
        ]
        sql = "SELECT reference FROM queen.enqueue_v2(%s, %s, %s)"
        options = json.dumps({"headers": {"regent-infer-arguments": "true"}})
        for i, (function, payload, expected) in enumerate(cases):
            with self.subTest(i=i, payload=payload):
                task = self.regent.task(f"{self.name} {i}")(function)
                row: Any = self.database.execute(sql, [task.name, json.dumps(payload), options]).fetchone()
                self.assertEqual((drain(self.regent, task), task.job(row[0]).wait(0)), (1, expected))

        failures = queue.Queue[Failure[Any]]()
        task = self.regent.task(self.name, retry_limit=0, on_failure=failures.put)(lambda address: 1 / 0)
        with self.assertLogs("regent"), self.working():
            task.enqueue("first")
            self.assertEqual(failures.get(timeout=PATIENCE).payload, "first")
            self.database.execute(sql, [task.name, '{"address": "a"}', options])
            self.assertEqual(failures.get(timeout=PATIENCE).payload, "a")

    def test_a_call_is_the_same_job_from_any_producer(self) -> None:
        def sync(account: int, full: bool = False) -> None: ...
        def clean(days: int = 30, *, dry: bool = False) -> None: ...
        def purge(filter: dict[str, Any], dry_run: bool = False) -> None: ...
        def paint(settings: Settings | None) -> None: ...
        def send(user: int, text: str, language: str = "en") -> None: ...

        cases: list[tuple[Any, tuple[Any, ...], Any]] = [
            (sync, (7,), {"account": 7}),
            (sync, (7, False), {"account": 7, "full": False}),
            (clean, (), None),
            (purge, ({"a": 1}, True), {"filter": {"a": 1}, "dry_run": True}),
            (purge, ({"filter": "text"},), {"filter": "text"}),
            (paint, (Settings("blue"),), {"settings": {"color": "blue"}}),
            (paint, (None,), {"settings": None}),
            (send, (7, "a", "en"), {"user": 7, "text": "a", "language": "en"}),
        ]
        for i, (function, args, payload) in enumerate(cases):
            with self.subTest(i=i, payload=payload):
                task: Any = self.regent.task(f"{self.name} {i}", unique=True)(function)
                own = task.enqueue(*args)
                self.assertEqual(self.from_sql(task, payload).reference, own.reference)
                own.cancel()
                self.from_sql(task, payload)
                first, second = ((message.value, message.headers) for message in pushed(self.regent, task.name))
                self.assertEqual(second, first)

    def test_an_object_is_read_by_name_or_refused_once_the_parameters_are_recorded(self) -> None:
        @self.regent.task(self.name)
        def purge(filter: dict[str, Any], dry_run: bool = False) -> list[Any]:
            return [filter, dry_run]

        value = {"filter": {"a": 1}, "dry_run": True}
        own, other = purge.enqueue(value), self.from_sql(purge, value)
        self.assertRaisesRegex(psycopg.Error, "header regent-arguments", self.from_sql, purge, {"filter": {}})
        [exported] = (m for m in pushed(self.regent, self.name) if "regent-arguments" not in m.headers)
        self.regent.push(self.name, Item(exported.value, headers=exported.headers))
        self.assertEqual(drain(self.regent, purge), 3)
        outputs = [job.wait(0) for job in [own, other, *purge.jobs(state="completed")]]
        self.assertEqual(outputs[:2], [[value, False], [{"a": 1}, True]])
        self.assertEqual(outputs[2:].count([value, False]), 2)

    def test_a_worker_reads_what_the_database_could_not(self) -> None:
        task = self.regent.task(self.name, rollout=0)(lambda filter, dry_run=False: [filter, dry_run])
        sql = "SELECT reference FROM queen.enqueue_v2(%s, %s, %s, '{}')"
        unread, strict = (json.dumps({"headers": {"regent-infer-arguments": how}}) for how in ("unread", "strict"))
        rows: list[Any] = [
            self.database.execute(sql, [self.name, json.dumps(payload), options]).fetchone()
            for options in (unread, strict)
            for payload in ({"filter": 1, "dry_run": True}, {"other": 1}, {"filter": 1})
        ]
        by_name, bare, ambiguous, declared, declared_bare, _ = (task.job(row[0]) for row in rows)
        with self.assertLogs("regent"), self.working():
            self.assertEqual([by_name.wait(PATIENCE), bare.wait(PATIENCE)], [[1, True], [{"other": 1}, False]])
            self.assertRaisesRegex(JobFailed, "header regent-arguments", ambiguous.wait, PATIENCE)
            self.assertRaisesRegex(JobFailed, "header regent-arguments", declared.wait, PATIENCE)
            self.assertEqual(declared_bare.wait(PATIENCE), [{"other": 1}, False])

    def test_another_program_matches_a_single_argument_by_its_name(self) -> None:
        task: Any = self.regent.task(self.name)(lambda account, full=False: None)
        jobs = task.enqueue(7), task.enqueue(7, True), task.enqueue(8)
        filter = {"task": self.name, "match": {"account": 7, "full": False}}
        self.database.execute("CALL queen.cancel_jobs_v1(%s)", [json.dumps(filter)])
        self.assertEqual([job.status().state for job in jobs], ["canceled", "pending", "pending"])

    def test_a_dict_with_the_names_of_the_parameters_stays_one_argument(self) -> None:
        task = self.regent.task(self.name, unique=True)(lambda event, level=0: [event, level])
        value = {"event": "login", "level": 3}
        job = task.enqueue(value)
        self.assertTrue(task.enqueue(event=value).duplicate and task.enqueue(value, 0).duplicate)
        self.assertEqual((drain(self.regent, task), job.wait(0)), (1, [value, 0]))

    def test_a_task_that_gains_a_parameter_reads_its_queued_jobs(self) -> None:
        ambiguous = "either the arguments by name or a bare value"
        cases: list[tuple[Any, Any, Any]] = [
            (int, 7, 7),
            (int, {"first": 7}, 7),
            (int, {"first": 7, "newer": 1}, "no parameter 'newer'"),
            (int | None, None, None),
            (Email, {"to": "a"}, Email("a")),
            (Email, {"first": {"to": "a"}}, Email("a")),
            (Settings, {}, Settings()),
            (Settings, {"first": {"color": "blue"}}, Settings("blue")),
            (Settings, {"first": {"color": "blue"}, "newer": 1}, "no parameter 'newer'"),
            (dict[str, int], {"first": 7}, {"first": 7}),
            (dict[str, Any], {"other": 7}, {"other": 7}),
            (dict[str, Any], {"first": {"a": 7}}, ambiguous),
            (Any, {"first": 7}, ambiguous),
        ]
        jobs = []
        for i, (kind, payload, _) in enumerate(cases):

            def run(first: Any, second: str = "default") -> Any:
                return first, second

            run.__annotations__ |= {"first": kind, "return": tuple[kind, str]}  # type: ignore[valid-type]
            task = self.regent.task(f"{self.name} {i}", arguments=True, rollout=0)(run)
            jobs.append(self.from_sql(task, payload))
        own = task.enqueue({"first": 7}, "given")
        with self.assertLogs("regent"), self.working():
            self.assertEqual(own.wait(PATIENCE), ({"first": 7}, "given"))
            for job, (kind, payload, expected) in zip(jobs, cases, strict=True):
                with self.subTest(kind=kind, payload=payload):
                    if isinstance(expected, str):
                        self.assertRaisesRegex(JobFailed, expected, job.wait, PATIENCE)
                    else:
                        self.assertEqual(job.wait(PATIENCE), (expected, "default"))

    def test_a_task_whose_parameter_gains_a_default_runs_its_queued_jobs(self) -> None:
        def earlier(user: int, language: str) -> str:
            return "earlier"

        def later(user: int, language: str = "en") -> str:
            return f"{user} {language}"

        job = self.enterContext(Regent(URL)).task(self.name)(earlier).enqueue(7, "de")
        self.assertEqual((drain(self.regent, self.regent.task(self.name)(later)), job.wait(0)), (1, "7 de"))

    def test_passing_a_default_makes_no_other_unique_job(self) -> None:
        def run(first: Any, language: str = "en", sizes: tuple[int, ...] = (1,), flag: int = 0) -> None: ...

        task = self.regent.task(self.name, arguments=True, unique=True)(run)
        numbers = [1.0, -0.0, 1e22, 1.5e-7, 100, 2**70, True, None]
        for first in (7, numbers, {"bb": {}, "c": [], "é": 1, "\0": '\1\n\x1f\x7f"\\u0000 1.50 \U0001f600', "z": 1}):
            jobs = [task.enqueue(first), task.enqueue(first, "en", (1,)), task.enqueue(first, "de", flag=0)]
            jobs += [task.enqueue(first, language="de")]
            self.assertEqual([job.duplicate for job in jobs], [False, True, False, True], first)
        self.assertIn({"first": 7, "language": "de", "flag": 0}, [m.value for m in pushed(self.regent, self.name)])

    def test_the_default_none_is_a_valid_payload(self) -> None:
        def clean_up(days: int = None) -> None: ...  # type: ignore[assignment]  # noqa: RUF013

        task: Any = self.regent.task(self.name, cron="@daily")(clean_up)
        self.from_sql(task, None)  # as the schedule does
        self.assertEqual(drain(self.regent, task), 1)

    def test_an_old_worker_leaves_a_job_with_an_unknown_argument_to_a_new_one(self) -> None:
        newer = self.enterContext(Regent(URL))
        self.regent.task(self.name)(lambda user: ["old", user])
        task = newer.task(self.name, arguments=True)(lambda user, language="en": ["new", user, language])
        with self.working():
            self.assertEqual(task.enqueue(7).wait(PATIENCE), ["old", 7])
            job = task.enqueue(7, "de")
            eventually(lambda: "waiting for a worker" in (job.status().last_error or ""))
        job.retry()
        with self.working(newer):
            self.assertEqual(job.wait(PATIENCE), ["new", 7, "de"])

    def test_key_functions_and_the_hook(self) -> None:
        failures: queue.Queue[Failure[Any]] = queue.Queue()

        def run(user: Any, language: str = "en") -> None:
            raise OSError(current_job().reference)

        keys: list[Any] = [lambda language: language, lambda u, lang: f"{u}{lang}", lambda language, user: user]
        for i, (key, expected) in enumerate(zip(keys, ["en", "7en", "7"], strict=True)):
            options: Any = {"order_by": key, "retry_limit": 0, "on_failure": failures.put}
            client = self.enterContext(Regent(URL))
            job = client.task(f"{self.name} {i}", arguments=True, **options)(run).enqueue(7)
            self.assertEqual(details(self.regent, job.reference).partition, expected)
        with self.assertLogs("regent"), self.working(client):
            failure = failures.get(timeout=PATIENCE)
        self.assertEqual((failure.payload, failure.error), ({"user": 7}, f"OSError: {failure.reference}"))
        wrong = self.regent.task("t", arguments=True, unique=lambda payload: payload)
        self.assertRaisesRegex(TypeError, r"unique must take the task's parameters \(user, language\)", wrong, run)


class Typing(Case):
    def test_wrong_arguments_fail_the_type_checker_and_the_call(self) -> None:
        asynchronous = AsyncRegent(URL)

        @self.regent.task("welcome")
        def welcome(user: int, details: dict[str, Any], *, coupon: str | None = None) -> str:
            return f"{user}{coupon}"

        @self.regent.task("loose")
        def loose(details: dict[str, Any]) -> None: ...

        @self.regent.task("default", arguments=True)
        async def default(days: int = 30) -> int:
            return days

        @asynchronous.task("nothing")
        async def nothing() -> int:
            return 1

        async def use() -> None:
            with capture(asynchronous):
                self.assertEqual(assert_type(await (await nothing.using(delay=5).enqueue()).wait(), int), 1)
                with self.assertRaises(TypeError):
                    await nothing.enqueue(1)  # type: ignore[call-arg]
            assert_type(await welcome.aenqueue(7, {}), JobHandle[str])

        assert_type(loose, Task[dict[str, Any], None])
        self.assertIsInstance(default, ArgumentTask)
        with capture(self.regent) as jobs:
            asyncio.run(use())
            self.assertEqual(assert_type(default.enqueue().wait(), int), 30)
            assert_type(welcome.using(delay=5).enqueue(user=7, details={}, coupon="x"), JobHandle[str])
            with self.assertRaisesRegex(TypeError, "user: expected int"):
                welcome.enqueue("7", {})  # type: ignore[arg-type]
            with self.assertRaisesRegex(TypeError, "details"):
                welcome.prepare(7)  # type: ignore[call-arg]
            with self.assertRaisesRegex(TypeError, r"using\(\)"):
                welcome.enqueue(7, {}, delay=5)  # type: ignore[call-arg]
            with self.assertRaisesRegex(TypeError, "countdown"):
                welcome.using(countdown=5)  # type: ignore[call-arg]
            with self.assertRaisesRegex(TypeError, "must come from its prepare"):
                welcome.enqueue_many([7])  # type: ignore[list-item]
        self.assertEqual((len(jobs), welcome(7, {}, coupon="x")), (3, "7x"))
