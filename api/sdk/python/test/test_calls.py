"""A job's function receives what a direct call would. The annotations of this module are text."""

from __future__ import annotations

import asyncio
import functools
import inspect
import itertools
import os
import random
import threading
import unittest
from collections.abc import Callable
from datetime import date
from enum import Enum
from typing import Any
from uuid import UUID

from regent import Message, Regent
from regent.testing import capture
from regent.testing import message as new_message

Function = Callable[..., Any]

SEEDS = range(5000 if os.environ.get("REGENT_TEST_EXPLORE") else 200)


class MessageKind(Enum):
    MAIL = "mail"
    TEXT = "text"


VALUES: dict[str, list[Any]] = {
    "": [1, "a", [None]],
    "int": [0, 7],
    "str": ["x", "2030-01-02"],
    "date": [date(2030, 1, 2), date(1999, 1, 1)],
    "MessageKind": list(MessageKind),
    "dict[UUID, set[int]]": [{UUID(int=1): {2, 3}}, {UUID(int=2): set()}],
    "bytes | None": [b"\xff", None],
}

# How each kind of decorator calls its function. Its name says where that declares the parameter db.
DECORATORS = {
    "plain": "{call}(*args, **kwargs)",
    "first": "{call}('db', *args, **kwargs)",
    "last": "{call}(*args, db='db', **kwargs)",
    "keyword": "kwargs.setdefault('db', 'db'); {call}(*args, **kwargs)",
}


def decorate(statement: str, function: Function, seen: list[Any]) -> Function:
    is_async = inspect.iscoroutinefunction(function)
    source = f"""def wrap(function):
    {"async " * is_async}def wrapper(*args, **kwargs):
        seen.append((args, sorted(kwargs.items())))
        {statement.format(call="await " * is_async + "function")}
    return wrapper"""
    names: dict[str, Any] = {"seen": seen}
    exec(source, names)
    return functools.wraps(function)(names["wrap"](function))


def draw_parameters(draw: random.Random, decorator: str | None) -> list[str]:
    def parameter(name: str, has_default: bool = False) -> str:
        kind = draw.choice(list(VALUES))
        return name + (f": {kind}" if kind else "") + (f" = VALUES[{kind!r}][0]" if has_default else "")

    count, required = draw.randint(0, 3), draw.randint(0, 3)
    parts = [parameter(name, i >= required) for i, name in enumerate(["user", "payload", "self"][:count])]
    if parts and draw.random() < 0.2:
        parts.insert(draw.randint(1, count), "/")
    has_rest = decorator != "last" and draw.random() < 0.2
    db = "db" + draw.choice([": threading.Thread", ": OnlyForTheTypeChecker", ": str", ""])
    if decorator == "first":
        parts.insert(0, db)
    if decorator == "last":
        parts.append(db + " = None" * (required < count or draw.random() < 0.5))
    keywords = [parameter(name, draw.random() < 0.7) for name in ["more", "options"][: draw.randint(0, 2)]]
    keywords += [db + draw.choice(["", " = None"])] * (decorator == "keyword")
    parts += [parameter("*rest")] if has_rest else ["*"] * bool(keywords)
    return parts + keywords + [parameter("**others")] * (draw.random() < 0.2)


def define(source: str, decorator: str | None, seen: list[Any]) -> Function:
    names: dict[str, Any] = globals() | {"seen": seen, "threading": threading}
    exec(f"{source}: seen.append(locals())", names)
    return decorate(DECORATORS[decorator], names["run"], seen) if decorator else names["run"]


def draw_call(draw: random.Random, function: Function) -> tuple[list[Any], dict[str, Any]]:
    args, kwargs, by_position = list[Any](), dict[str, Any](), True
    for p in inspect.signature(function).parameters.values():
        if p.name == "db":
            continue
        value = draw.choice(VALUES["" if p.annotation is p.empty else p.annotation])
        if (p.default is not p.empty or p.name in ("rest", "others")) and draw.random() < 0.5:
            by_position = False
        elif p.kind in (p.POSITIONAL_ONLY, p.VAR_POSITIONAL):
            args += [value] * by_position * (1 + (p.name == "rest"))
        elif p.kind is p.POSITIONAL_OR_KEYWORD and by_position and draw.random() < 0.6:
            args.append(value)
        else:
            kwargs[p.name], by_position = value, False
    return args, kwargs


class Calls(unittest.TestCase):
    def setUp(self) -> None:
        self.regent: Any = self.enterContext(Regent(os.environ["REGENT_URL"]))
        self.jobs = self.enterContext(capture(self.regent))

    def test_random_signatures_decorators_and_calls(self) -> None:
        for seed in SEEDS:
            draw, seen = random.Random(seed), list[Any]()
            decorator = draw.choice([None, None, "plain"])
            source = f"{'async ' * (draw.random() < 0.1)}def run({', '.join(draw_parameters(draw, decorator))})"
            function = define(source, decorator, seen)
            task = self.regent.task(str(seed), arguments=draw.random() < 0.2, retry_limit=0)(function)
            task._function.check_types()  # as a worker does when it starts
            for args, kwargs in (draw_call(draw, function) for _ in range(3)):
                with self.subTest(source, seed=seed, decorator=decorator, args=args, kwargs=kwargs):
                    seen.clear()
                    if coroutine := function(*args, **kwargs):
                        self.assertRaises(StopIteration, coroutine.send, None)
                    expected = repr(seen)
                    seen.clear()
                    task.enqueue(*args, **kwargs)
                    self.jobs.run()
                    self.assertEqual(repr(seen), expected)

    def test_a_message_in_any_position_displaces_no_argument(self) -> None:
        for seed in SEEDS:
            draw, seen = random.Random(seed), list[Any]()
            decorator = draw.choice([None, "plain"])
            parts = draw_parameters(draw, decorator)
            if not (places := [i + 1 for i, part in enumerate(parts) if not part.startswith("**")]):
                continue
            without = define(f"def run({', '.join(parts)})", decorator, seen)
            place = draw.choice(places)
            parts.insert(place, "message: Message" + " = None" * any("=" in part for part in parts[:place]))
            source = f"def run({', '.join(parts)})"
            options: Any = {"arguments": draw.random() < 0.2, "retry_limit": 0, "supplied": [] if decorator else None}
            task = self.regent.task(str(seed), **options)(define(source, decorator, seen))
            args, kwargs = draw_call(draw, without)
            with self.subTest(source, seed=seed, decorator=decorator, args=args, kwargs=kwargs, **options):
                without(*args, **kwargs)
                expected = seen[-1]
                task.enqueue(*args, **kwargs)
                self.jobs.run()
                self.assertIsInstance(seen[-1].pop("message"), Message)
                self.assertEqual(seen[-1], expected)

    def test_supplied_arguments_do_not_displace_the_message(self) -> None:
        cases = [
            ("user: int, message: Message, db: str", "{call}(*args, 'db')"),
            ("db: threading.Thread, message: Message, user: int", "{call}(*('db', *args))"),
            ("db, user, message: Message = None", DECORATORS["first"]),
        ]
        for i, (parameters, statement) in enumerate(cases):
            with self.subTest(parameters):
                seen = list[Any]()
                function = decorate(statement, define(f"def run({parameters})", None, seen), [])
                self.regent.task(str(i), retry_limit=0, supplied=["db"])(function).enqueue(7).wait()
                self.assertIsInstance(seen[0].pop("message"), Message)
                self.assertEqual(seen, [{"db": "db", "user": 7}])

    def test_an_argument_that_a_wrapper_converts_does_not_move_the_message(self) -> None:
        def run(thread: threading.Thread, message: Message) -> str:
            return f"{thread.name} {message.attempt}"

        @functools.wraps(run)
        def wrapper(name: str, *args: Any) -> str:
            return run(threading.Thread(name=name), *args)

        self.assertEqual(self.regent.task("t", retry_limit=0, supplied=["thread"])(wrapper).enqueue("a").wait(), "a 1")

    def test_cron_passes_nothing_in_place_of_what_a_decorator_supplies(self) -> None:
        cases = [
            ("payload=None, db=None", "{call}(*args, db='db')", {"payload": None, "db": "db"}),
            ("db: 'OnlyForTheTypeChecker' = None, n=5", "{call}(*args, db='db')", {"db": "db", "n": 5}),
            ("db=None, n=5", DECORATORS["first"], {"db": "db", "n": 5}),
            *(("db=None", DECORATORS[name], {"db": "db"}) for name in ("first", "last", "keyword")),
        ]
        for i, ((parameters, statement, expected), supplied) in enumerate(itertools.product(cases, [None, ["db"]])):
            with self.subTest(parameters, statement=statement, supplied=supplied):
                seen = list[Any]()
                decorated = decorate(statement, define(f"def run({parameters})", None, seen), [])
                function = self.regent.task(str(i), cron="@daily", supplied=supplied)(decorated)._function
                job = function.periodic()
                function.call(new_message(function.read(job.data, job.headers), headers=job.headers))
                self.assertEqual(seen, [expected])

    def test_equal_calls_are_one_job_with_one_key(self) -> None:
        def run(user: int = 1, language: str = "en") -> None: ...

        keys: list[Any] = [True, lambda user, language: language, lambda u, lang: f"{u}{lang}", lambda u: u, str]
        for i, key in enumerate(keys):
            task = self.regent.task(str(i), unique=key)(run)
            jobs = [task.enqueue(user=1), task.enqueue(1), task.enqueue(), task.enqueue(1, "en"), task.enqueue(1, "de")]
            self.assertEqual([job.duplicate for job in jobs], [False, True, True, True, i >= 3])
            self.assertEqual(self.jobs.of(task)[0].payload, 1)

    def test_a_key_function_receives_the_arguments_that_it_names(self) -> None:
        def notify(text: str, user: int = 0, *, language: str = "en") -> None: ...

        keys: list[tuple[Any, list[str]]] = [
            (lambda user: user, ["0", "7", "8"]),
            (lambda user, /: user, ["0", "7", "8"]),
            (lambda user, prefix="u": f"{prefix}{user}", ["u0", "u7", "u8"]),
            (lambda user, *others, **keywords: user, ["0", "7", "8"]),
            (lambda text, user=-1: f"{text}{user}", ["a0", "a7", "a8"]),
            (lambda t, u, language: f"{t}{u}{language}", ["a0en", "a7en", "a8en"]),
            (lambda value: value, ["a", "a", "a"]),
            (functools.wraps(lambda value, *, db: value)(lambda value: value), ["a", "a", "a"]),
        ]
        for i, (key, expected) in enumerate(keys):
            with self.subTest(i), self.assertNoLogs("regent"):
                task = self.regent.task(str(i), unique=key)(notify)
                jobs = task.prepare("a"), task.prepare("a", 7), task.prepare(text="a", user=8)
                self.assertEqual([job._unique for job in jobs], expected)
        task = self.regent.task("per user", unique=lambda user: user)(notify)
        jobs_of_users = task.enqueue("a", 1), task.enqueue("a", 2), task.enqueue("b", user=2)
        self.assertEqual([job.duplicate for job in jobs_of_users], [False, False, True])
        swapped = self.regent.task("swapped", order_by=lambda user, t, language: user)
        self.assertRaisesRegex(TypeError, r"order_by must take the task's parameters \(text, user", swapped, notify)

    def test_message_may_be_known_only_to_the_type_checker(self) -> None:
        texts = "AnyMessage", "Union[None, Message[Unknown]]", "Annotated[Message[Unknown], 1]"
        for annotation in *map(repr, texts), "Optional['Message']":
            names: dict[str, Any] = {"AnyMessage": Any}
            source = f"from typing import *\ndef run(user: int, m: {annotation} = None): return m.attempt"
            exec(compile(source, "task", "exec", dont_inherit=True), names)
            self.assertEqual(self.regent.task(annotation, retry_limit=0)(names["run"]).enqueue(1).wait(), 1)

    def test_a_decorator_is_entered_once(self) -> None:
        class Connected:
            def __init__(self, function: Function):
                functools.update_wrapper(self, function)
                self.function = function

            def __call__(self, *args: Any) -> None:
                seen.append((args, []))
                self.function(*args, "db")

        seen = list[Any]()
        run: Function = lambda user, db: seen.append({user, db})  # noqa: E731
        statements = *list(DECORATORS.values())[1:], "kwargs['db'] = 'db'; {call}(*args, **kwargs)"
        for i, function in enumerate([Connected(run), *(decorate(statement, run, seen) for statement in statements)]):
            seen.clear()
            self.regent.task(str(i), retry_limit=0, supplied=["db"])(function).enqueue(1).wait()
            self.assertEqual(seen, [((1,), []), {1, "db"}])

    def test_a_keyword_that_names_a_parameter_is_that_argument(self) -> None:
        reindex = self.regent.task("reindex")(lambda model, id=None, *, within=5: [model, id, within])
        jobs = [reindex.enqueue("order", id=7), asyncio.run(reindex.aenqueue("invoice", id=7, within=None))]
        jobs += reindex.using(id="a").enqueue_many([reindex.prepare("user", id=7, within=1, priority="low")])
        self.assertEqual([job.wait() for job in jobs], [["order", 7, 5], ["invoice", 7, None], ["user", 7, 1]])
        load = self.regent.task("load")(lambda id: id)
        self.assertEqual([load.enqueue(id=7).wait(), load.enqueue(8, id="b").wait()], [7, 8])
        self.assertEqual([job.options.get("id") for job in self.jobs], [None, None, "a", None, "b"])

    def test_a_function_that_takes_any_keyword_gets_options_only_from_using(self) -> None:
        track = self.regent.task("track")(lambda event, **details: details)
        self.assertRaisesRegex(TypeError, r"'id'.*using\(id=.*arguments=True", track.enqueue, "a", id=7)
        self.assertEqual(track.using(id="7").enqueue("a", page=1).wait(), {"page": 1})

    def test_a_transaction_is_no_argument_of_a_function_that_takes_any_keyword(self) -> None:
        track, connection = self.regent.task("track")(lambda event, **details: details), object()
        job = track.prepare("a", page=1, within=connection)
        self.assertIs(job._task._within, connection)
        self.assertEqual(track.enqueue("a", page=1, within=None).wait(), {"page": 1})

    def test_a_keyword_cannot_name_a_parameter_that_is_only_positional(self) -> None:
        load = self.regent.task("load")(lambda model, id=None, /: id)
        self.assertIsNone(load.enqueue("order", id="a").wait())
        self.assertEqual(self.jobs[0].options["id"], "a")

    def test_only_the_type_message_receives_the_message(self) -> None:
        def declared(user: int, message: Message[int] | None = None, language: str = "en") -> Any:
            return message and [message.attempt, language]

        wrapped = functools.wraps(declared)(functools.partial(declared))
        for i, function in enumerate(list[Function]([declared, wrapped])):
            task = self.regent.task(str(i), supplied=[] if function is wrapped else None)(function)
            jobs = task.enqueue(1), task.enqueue(user=1), task.enqueue(1, language="de")
            self.assertEqual([job.wait() for job in jobs], [[1, "en"], [1, "en"], [1, "de"]])

    def test_a_second_parameter_without_an_annotation_is_an_argument(self) -> None:
        send = self.regent.task("t", order_by=lambda first: first)(lambda user, subject: [user, subject])
        self.assertRaisesRegex(TypeError, "missing .* 'subject'.*annotate it as Message", send.enqueue, 7)
        self.assertEqual(send.enqueue(7, "Hi", id="a").wait(), [7, "Hi"])
        self.assertRaisesRegex(ValueError, "subject has no default.*as Message", send._function.read, 7, {})
        self.assertRaisesRegex(ValueError, "subject is missing", send._function.read, {"user": 7}, {})
        self.assertEqual(send._function.read({"user": 7, "subject": "Hi"}, {}), {"user": 7, "subject": "Hi"})
        self.assertRaisesRegex(TypeError, "cron", self.regent.task("c", cron="@daily"), lambda _, message: None)

    def test_a_wrapper_with_parameters_of_its_own(self) -> None:
        def run(thread: threading.Thread, day: date) -> str:
            return f"{thread.name} {day.year}"

        @functools.wraps(run)
        def wrapper(name: str, day: date, *, suffix: str = "") -> str:
            return run(threading.Thread(name=name + suffix), day)

        task = self.regent.task("t", supplied=["thread"])(wrapper)
        self.assertEqual(task.enqueue("a", date(2030, 1, 2), suffix="b").wait(), "ab 2030")
        self.assertRaises(TypeError, task.enqueue, "a")

    def test_an_argument_of_a_wrapper_is_stored_under_its_name(self) -> None:
        def run(thread: threading.Thread, language: Any = "en") -> None: ...

        @functools.wraps(run)
        def wrapper(name: Any, **kwargs: Any) -> None:
            run(threading.Thread(name=name), **kwargs)

        task = self.regent.task("t", unique=True, supplied=["thread"])(wrapper)
        self.assertEqual([task.enqueue("a").duplicate, task.enqueue(name="a").duplicate], [False, True])
        self.assertEqual(self.jobs.of(task)[0].payload, "a")

    def test_the_hook_receives_either_form(self) -> None:
        def run(day: date, language: str = "en") -> None:
            raise OSError

        failures = list[Any]()
        task = self.regent.task("t", retry_limit=0, on_failure=failures.append)(run)
        for _ in task.enqueue(date.min), task.enqueue(date.min, "de"):
            self.assertRaises(OSError, self.jobs.run)
        self.jobs.run()
        self.assertEqual([failure.payload for failure in failures], [date.min, {"day": date.min, "language": "de"}])
