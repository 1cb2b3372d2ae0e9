"""Decorators that supply arguments, with the option supplied and without it."""

import functools
import itertools
import os
import random
import unittest
import warnings
from datetime import date
from typing import Any

from test_calls import DECORATORS, SEEDS, decorate, define, draw_call, draw_parameters

from regent import Message, Regent
from regent.testing import capture
from regent.testing import message as new_message


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.regent: Any = self.enterContext(Regent(os.environ["REGENT_URL"]))
        self.jobs = self.enterContext(capture(self.regent))
        self.seen = list[Any]()
        self.numbers = itertools.count()

    def task(self, function: Any, **options: Any) -> Any:
        return self.regent.task(f"{self.id()} {next(self.numbers)}", retry_limit=0, **options)(function)

    def receive(self, task: Any, data: Any, headers: dict[str, str]) -> Any:
        """Return what the function receives for a stored job."""
        task._function.call(new_message(task._function.read(data, headers), headers=headers))
        return self.seen[-1]


class WithTheOption(Case):
    def test_a_job_is_a_direct_call_and_nothing_is_guessed(self) -> None:
        for seed in SEEDS:
            draw = random.Random(seed)
            decorator = draw.choice(list(DECORATORS))
            parts = [part.replace(": threading.Thread", "") for part in draw_parameters(draw, decorator)]
            direct = define(f"def run({', '.join(parts)})", decorator, self.seen)
            places = [i + 1 for i, part in enumerate(parts) if not part.startswith("**")]
            if has_message := bool(places and draw.random() < 0.3):
                place = draw.choice(places)
                parts.insert(place, "message: Message" + " = None" * any("=" in part for part in parts[:place]))
            source = f"{'async ' * (draw.random() < 0.1)}def run({', '.join(parts)})"
            options = {"supplied": ["db"] * (decorator != "plain"), "arguments": draw.random() < 0.2}
            args, kwargs = draw_call(draw, direct)
            with self.subTest(source, seed=seed, args=args, kwargs=kwargs), self.assertNoLogs("regent"):
                self.seen.clear()
                direct(*args, **kwargs)
                self.task(define(source, decorator, self.seen), **options).enqueue(*args, **kwargs)
                self.jobs.run()
                if has_message:
                    self.assertIsInstance(self.seen[3].pop("message"), Message)
                else:
                    self.assertEqual(self.seen[2], self.seen[0])
                self.assertEqual(self.seen[3], self.seen[1])

    def test_keys_capture_and_the_hook_have_the_names_of_the_call(self) -> None:
        run = define("def run(db, user, day: date = None)", None, self.seen)
        failing, failures = decorate("{call}('db', *args); raise OSError", run, []), list[Any]()
        task = self.task(failing, supplied=["db"], unique=lambda user, day: user, on_failure=failures.append)
        self.assertEqual([task.enqueue(7, date.min).duplicate, task.enqueue(7).duplicate], [False, True])
        self.assertRaises(OSError, self.jobs.run)
        self.jobs.run()
        self.assertEqual([self.jobs.of(task)[0].arguments, failures[0].payload], [{"user": 7, "day": date.min}] * 2)

    def test_jobs_from_cron_and_sql(self) -> None:
        for decorator in "first", "keyword":
            task = self.task(define("def run(db, days=30)", decorator, self.seen), supplied=["db"], cron="@daily")
            job = task._function.periodic()
            self.assertEqual(self.receive(task, job.data, job.headers), {"db": "db", "days": 30})
            self.assertEqual(self.receive(task, 7, {}), {"db": "db", "days": 7})

    def test_jobs_from_before_the_option(self) -> None:
        calls: Any = [([7], {}), ([7, True], {}), ([7, True, 1, 2], {}), ([7], {"force": True}), ([], {"user": 7})]
        for db, (args, kwargs) in itertools.product(["db", "db: threading.Thread"], calls):
            function = define(f"def run({db}, user, force=False, *rest)", "first", self.seen)
            function(*args, **kwargs)
            expected, job = self.seen[-1], self.task(function).prepare(*args, **kwargs)
            self.assertEqual(self.receive(self.task(function, supplied=["db"]), job._data, job._headers), expected)

    def test_jobs_from_before_the_parameters_moved(self) -> None:
        job = self.task(define("def run(db, user, day)", "first", []), supplied=["db"]).prepare(7, 1)
        task = self.task(define("def run(db, day, user)", "first", self.seen), supplied=["db"])
        self.assertEqual(self.receive(task, job._data, job._headers), {"db": "db", "user": 7, "day": 1})

    def test_an_empty_list_also_gives_the_message_only_to_its_type(self) -> None:
        task = self.task(define("def run(user, job)", "plain", []), supplied=[])
        self.assertRaisesRegex(TypeError, "missing a required argument: 'job'", task.enqueue, 7)

    def test_the_parameters_of_a_wrapper_come_first(self) -> None:
        def run(db: object, day: date) -> str:
            return f"{db} {day.year}"

        @functools.wraps(run)
        def wrapper(tenant: str = "main", *args: Any, suffix: str = "", **kwargs: Any) -> str:
            return run(tenant + suffix, *args, **kwargs)

        task = self.task(wrapper, supplied=["db"])
        jobs = task.enqueue("a", date.min, suffix="b"), task.enqueue(day=date.min)
        self.assertEqual([job.wait() for job in jobs], ["ab 1", "main 1"])

    def test_mistakes_are_refused_before_a_job_is_stored(self) -> None:
        function = define("def run(db, user: int, language, **others)", "first", [])
        task = self.task(function, supplied=["db"])
        self.assertRaisesRegex(TypeError, "missing a required argument: 'language'", task.enqueue, 7)
        self.assertRaisesRegex(TypeError, "user: expected int", task.enqueue, "7", "de")
        self.assertRaisesRegex(TypeError, "a decorator supplies 'db'", task.enqueue, 7, "de", db=1)
        self.assertRaisesRegex(TypeError, "give user a default", self.task, function, supplied=["db"], cron="@daily")
        self.assertRaisesRegex(TypeError, "'bd', which is not a parameter", self.task, function, supplied=["bd"])
        self.assertRaisesRegex(TypeError, "a list of names", self.task, function, supplied="db")
        self.assertRaisesRegex(TypeError, "needs a decorator", self.task, lambda db: None, supplied=["db"])


class WithoutTheOption(Case):
    def test_an_omitted_argument_is_not_the_message(self) -> None:
        cases: list[tuple[str, str, dict[str, Any]]] = [
            ("db, user, force=False", DECORATORS["first"], {}),
            ("db, user, force=False", DECORATORS["first"], {"force": True}),
            ("db, user, force: bool = False, copies=1", DECORATORS["first"], {"copies": 2}),
            ("db, user, message='Goodbye'", DECORATORS["first"], {}),
            ("db, user, message: str = None", DECORATORS["first"], {}),
            ("db, user, *others", DECORATORS["first"], {}),
            ("db, cache, user=1, force=False", "{call}('db', 'cache', *args)", {}),
            ("user, db, force=False", "{call}(*args, 'db')", {}),
        ]
        for (parameters, statement, kwargs), kind in itertools.product(cases, ["def", "async def"]):
            with self.subTest(parameters, kind=kind, kwargs=kwargs):
                decorate(statement, define(f"def run({parameters})", None, self.seen), [])(7, **kwargs)
                function = decorate(statement, define(f"{kind} run({parameters})", None, self.seen), [])
                self.task(function).enqueue(7, **kwargs).wait()
                self.assertEqual(self.seen[-1], self.seen[-2])

    def test_a_parameter_that_may_be_meant_for_the_message_keeps_it(self) -> None:
        cases = [(f"db, user, job{kind} = None", DECORATORS["first"]) for kind in ("", ": Any", ": object")]
        for parameters, statement in *cases, ("user, job, db='default'", "{call}(*args, 'db')"):
            with self.subTest(parameters), self.assertLogs("regent"):
                self.task(decorate(statement, define(f"def run({parameters})", None, self.seen), [])).enqueue(7).wait()
                self.assertIsInstance(self.seen[-1]["job"], Message)

    def test_a_wrapper_that_takes_the_message_keeps_it(self) -> None:
        for parameters in "attempt, user", "attempt, user, force=False":
            run = define(f"def run({parameters})", None, self.seen)
            self.task(functools.wraps(run)(lambda user, job, run=run: run(job.attempt, user))).enqueue(7).wait()
            self.assertEqual((self.seen[-1]["attempt"], self.seen[-1]["user"]), (1, 7))

    def test_a_wrapper_that_repeats_the_parameters_keeps_its_default(self) -> None:
        run = define("def run(db, user, force=False)", None, self.seen)
        self.task(functools.wraps(run)(lambda user, force=False: run("db", user, force))).enqueue(7).wait()
        self.assertEqual(self.seen, [{"db": "db", "user": 7, "force": False}])

    def test_a_guess_is_logged_once(self) -> None:
        self.enterContext(warnings.catch_warnings(action="error"))
        for parameters, decorator in ("db, user=1", "first"), ("db, user: int", "first"), ("user, job", "plain"):
            task = self.task(define(f"def run({parameters})", decorator, []))
            with self.assertLogs("regent") as logs:
                task.enqueue(7).wait()
                task.enqueue(8).wait()
            self.assertEqual(["supplied=" in line for line in logs.output], [True])
        with self.assertNoLogs("regent"):
            self.task(define("def run(user: int, day: date)", "plain", [])).enqueue(7, date.min).wait()
