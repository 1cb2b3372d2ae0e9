"""Decorators that supply arguments, with the option supplied and without it."""

import functools
import itertools
import os
import random
import unittest
from datetime import date
from typing import Any

from test_calls import DECORATORS, SEEDS, MessageKind, decorate, define, draw_call, draw_parameters

from regent import Message, Regent
from regent._tasks._function import MISMATCH
from regent.testing import capture
from regent.testing import message as new_message


def for_tenant(function: Any) -> Any:
    return functools.wraps(function)(lambda tenant="main", *args, **kwargs: function(*args, **kwargs))


def stored_headers(by_name: bool, positional: str | None) -> dict[str, str]:
    headers = {"regent-arguments": "true"} if by_name else {}
    return headers if positional is None else headers | {"regent-positional": positional}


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
    def test_a_job_is_a_direct_call(self) -> None:
        for seed in SEEDS:
            draw = random.Random(seed)
            decorator = draw.choice(list(DECORATORS))
            parts = draw_parameters(draw, decorator)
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
    def test_a_call_that_does_not_fit_is_refused(self) -> None:
        cases = [
            ("db, user", "first", [7]),
            ("db, user, force=False", "first", [7]),
            ("db: str, user: int = 1", "first", [7]),
            ("db: threading.Thread, user: int = 1", "first", [7]),
            ("user, job", "plain", [7]),
        ]
        for parameters, decorator, args in cases:
            with self.subTest(parameters):
                task = self.task(define(f"def run({parameters})", decorator, []))
                self.assertRaisesRegex(TypeError, "option supplied", task.enqueue, *args)
        self.assertEqual(list(self.jobs), [])

    def test_a_definition_that_cannot_work_is_refused(self) -> None:
        function = define("def run(db: threading.Thread)", "first", [])
        self.assertRaisesRegex(TypeError, "option supplied", self.task(function)._function.check_types)
        self.assertRaisesRegex(TypeError, "option supplied", self.task, function, cron="@daily")

    def test_a_value_that_json_would_change_needs_an_annotation(self) -> None:
        task = self.task(define("def run(db, day: date = None, *rest, **others)", "first", []))
        for value in date.min, (1, 2), {1: "a"}, [MessageKind.MAIL], {"a": {1}}:
            for args, kwargs in ([value], {}), ([1, None, value], {}), ([1], {"other": value}):
                with self.subTest(args=args, kwargs=kwargs):
                    self.assertRaisesRegex(TypeError, "annotation.*option supplied", task.enqueue, *args, **kwargs)
        task = self.task(define("def run(value, day: date, *rest)", "plain", self.seen))
        task.enqueue({"a": [1.5, None]}, date.min, "b").wait()
        self.assertEqual(self.seen[-1], {"value": {"a": [1.5, None]}, "day": date.min, "rest": ("b",)})

    def test_a_value_that_may_reach_a_later_parameter_does_not_become_text(self) -> None:
        for kind in "str", "object":
            function = define(f"def run(db, user: {kind}, day: date = None)", "first", self.seen)
            self.assertRaisesRegex(TypeError, "option supplied", self.task(function).enqueue, "ada", date.min)
        function = define("def run(text: str, count=1)", "plain", self.seen)
        self.task(function, supplied=[]).enqueue(date.min).wait()
        self.task(function).enqueue(date.min, 1).wait()
        self.task(function).enqueue(text=date.min).wait()
        self.assertEqual(self.seen[1::2], [{"text": "0001-01-01", "count": 1}] * 3)

    def test_the_message_does_not_reach_another_parameter(self) -> None:
        task = self.task(define("def run(db, message: Message, user=1)", "first", []))
        self.assertRaisesRegex(TypeError, "needs the option supplied", task.enqueue, 7)
        self.assertRaisesRegex(TypeError, "needs the option supplied", self.receive, task, 7, {})

    def test_the_parameters_of_a_wrapper_come_first(self) -> None:
        task = self.task(for_tenant(define("def run(x=1, y=2)", None, self.seen)))
        for args, kwargs, expected in (["a", 5], {}, (5, 2)), ([], {"x": 5}, (5, 2)), ([], {"tenant": "a"}, (1, 2)):
            task.enqueue(*args, **kwargs).wait()
            self.assertEqual(tuple(self.seen[-1].values()), expected)


class JobsWithGuessedNames(Case):
    """The jobs are as version 0.8.0 has stored them for tasks without the option."""

    def test_they_run_as_they_were_called_or_else_name_the_option(self) -> None:
        day = date.min.isoformat()
        cases: list[tuple[str, list[Any], dict[str, Any], Any, str | None, bool]] = [
            # The parameters, the call, the payload, the positional names, and whether it runs without the option.
            ("db, user", [7], {}, 7, None, False),
            ("db, user", [{"id": 7}], {}, {"id": 7}, None, False),
            ("db, user=1", [7], {}, 7, None, True),
            ("db, user, force=False", [7, True], {}, {"db": 7, "user": True}, None, True),
            ("db, user, force=False", [7], {"force": True}, {"user": 7, "force": True}, "1,user", False),
            ("db, user, force=False", [], {"user": 7}, {"user": 7}, None, False),
            ("db, user, *rest", [7, 8, 9], {}, {"db": 7, "user": 8, "rest": [9]}, None, True),
            ("db: threading.Thread, day: date", [date.min], {}, {"day": day}, "1,day", False),
            ("db=None, day: date = None, n: int = 1", [date.min, 2], {}, {"day": day, "n": 2}, "1,day,n", False),
            ("db: str, user=1, n: int = 1", [7], {}, {"n": 7}, "2,n", False),
        ]
        for parameters, args, kwargs, data, positional, needs_no_option in cases:
            with self.subTest(parameters, args=args, kwargs=kwargs):
                function = define(f"def run({parameters})", "first", self.seen)
                function(*args, **kwargs)
                expected, headers = self.seen[-1], stored_headers([data] != args, positional)
                self.assertEqual(self.receive(self.task(function, supplied=["db"]), data, headers), expected)
                if needs_no_option:
                    self.assertEqual(self.receive(self.task(function), data, headers), expected)
                else:
                    self.assertRaisesRegex(MISMATCH, "supplied", self.receive, self.task(function), data, headers)

    def test_names_that_leave_out_a_parameter_of_the_wrapper_are_refused(self) -> None:
        task = self.task(for_tenant(define("def run(x=1, y=2)", None, self.seen)))
        for data, positional in ({"x": "a", "y": 5}, None), ({"x": "a", "y": 5}, "0,x"), (5, "0"):
            headers = stored_headers(isinstance(data, dict), positional)
            self.assertRaisesRegex(ValueError, "enqueue it again", self.receive, task, data, headers)

    def test_names_in_another_order_than_that_of_the_wrapper_are_refused(self) -> None:
        run = define("def run(x, y)", None, self.seen)
        task, headers = self.task(functools.wraps(run)(lambda y, x: run(x, y))), stored_headers(True, None)
        self.assertRaisesRegex(ValueError, "enqueue it again", self.receive, task, {"x": "y", "y": "x"}, headers)
        self.assertEqual(self.receive(task, {"y": "y", "x": "x"}, headers), {"x": "x", "y": "y"})
