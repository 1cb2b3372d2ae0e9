"""Jobs that a worker does not understand, the last failure, and values that would not arrive as they are."""

import asyncio
import dataclasses
import decimal
import enum
import functools
import logging
import operator
import queue
import random
import sys
import uuid
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any, Literal, TypedDict
from unittest import mock

import msgspec
import pydantic
import sentry_sdk
from job_details import details
from patience import PATIENCE, eventually
from sentry_sdk.envelope import Envelope
from sentry_sdk.integrations.asyncio import patch_asyncio
from sentry_sdk.integrations.dedupe import DedupeIntegration
from sentry_sdk.integrations.logging import LoggingIntegration
from sentry_sdk.transport import Transport
from test_tasks import URL, Case, Email, ignore

from regent import Failure, Item, JobFailed, Message, NoOutput, Postpone, Regent, RetryAfter, canceled
from regent.testing import drain


class Rollouts(Case):
    def test_a_job_waits_for_a_worker_that_understands_it(self) -> None:
        @self.regent.task(self.name, rate_limit=(2, 86400))
        def old(_: Literal["mail"]) -> None: ...

        newer = self.enterContext(Regent(URL))

        @newer.task(self.name, rate_limit=(2, 86400))
        def new(_: Literal["mail", "fax"], message: Message) -> int:
            return message.attempt

        with self.working(), self.assertNoLogs("regent", "WARNING"):
            job = new.enqueue("fax")
            eventually(lambda: job.status().state == "retrying")
            self.assertRegex(job.status().last_error or "", "^waiting for a worker .*: the payload cannot be decoded")
            with self.working(newer):
                self.assertEqual(job.wait(PATIENCE), 1)
            job = new.enqueue("fax")  # it gets a token only if the refusals have returned theirs
            eventually(lambda: job.status().state == "retrying")
        self.database.execute("UPDATE queen.log_open_messages SET refused_at = refused_at - interval '10 minutes'")
        with self.working(), self.assertLogs("regent", "ERROR"):
            self.assertRaisesRegex(JobFailed, "dead_letter.* is the payload cannot be decoded", job.wait, PATIENCE)

    def test_a_delay_of_months(self) -> None:
        @self.regent.task(self.name)
        def later(fails: bool) -> None:
            raise (RetryAfter if fails else Postpone)(timedelta(days=90))

        jobs = [later.enqueue(False), later.enqueue(True)]
        with self.working():
            eventually(lambda: all(job.status().run_at for job in jobs))
        self.assertEqual([((job.status().run_at or datetime.min) - datetime.now(UTC)).days for job in jobs], [89, 89])


class Generators(Case):
    def test_a_function_that_has_not_run_does_not_complete_its_job(self) -> None:
        def decorated(finish: Any) -> Any:
            def steps(user: int) -> Any:
                yield user

            return functools.wraps(steps)(lambda user: finish(steps(user)))

        forgotten = self.regent.task(self.name, retry_limit=0)(decorated(lambda steps: steps)).enqueue(7)
        consumed = self.regent.task(f"{self.name}-consumed")(decorated(list)).enqueue(7)
        with self.working(), self.assertLogs("regent", "ERROR"):
            self.assertRaisesRegex(JobFailed, "has not run, because it is a generator", forgotten.wait, PATIENCE)
            self.assertEqual(consumed.wait(PATIENCE), [7])


class StackTraces(Case):
    def test_the_first_frame_is_that_of_the_application(self) -> None:
        def plain(user: int) -> None:
            raise OSError

        async def awaited(user: int) -> None:
            raise OSError

        functions: list[Any] = [plain, awaited]
        jobs = {f.__name__: self.regent.task(self.name + f.__name__, retry_limit=0)(f).enqueue(7) for f in functions}
        with self.assertLogs("regent"), self.working():
            for name, job in jobs.items():
                self.assertRaises(JobFailed, job.wait, PATIENCE)
                letter = details(self.regent, job.reference).dead_letter_id
                row: Any = self.database.execute("SELECT queen.get_dead_letter_stack_v1(%s)", [letter]).fetchone()
                self.assertRegex(row[0], rf"^Traceback .*\n.*, in {name}\n +raise OSError\nOSError")

    def test_a_timeout_shows_where_the_application_was_waiting(self) -> None:
        async def slow(user: int) -> None:
            await asyncio.Event().wait()

        job = self.regent.task(self.name, retry_limit=0, timeout=0.01)(slow).enqueue(7)
        with self.assertLogs("regent"), self.working():
            self.assertRaises(JobFailed, job.wait, PATIENCE)
        letter = details(self.regent, job.reference).dead_letter_id
        row: Any = self.database.execute("SELECT queen.get_dead_letter_stack_v1(%s)", [letter]).fetchone()
        self.assertRegex(row[0], r"^Traceback .*\n.*, in slow\n")
        self.assertRegex(row[0], r"exception:\n\nregent.HandlerTimeout: .*\n$")


class Local(Transport):
    def __init__(self, events: list[Any]):
        super().__init__()
        self.events = events

    def capture_envelope(self, envelope: Envelope) -> None:
        self.events.extend(filter(None, [envelope.get_event()]))


class LastFailures(Case):
    def test_sentry_receives_only_the_last_without_any_settings(self) -> None:
        events: list[Any] = []

        @self.regent.task(self.name, retry_limit=2)
        def send(_: None, message: Message) -> None:
            raise OSError(f"attempt {message.attempt}, last: {message.last_attempt}")

        self.addCleanup(sentry_sdk.get_global_scope().set_client, None)
        errors: list[str] = []
        # The second is the default of version 2. The other defaults would patch the modules of the remaining tests.
        for integrations in [], [DedupeIntegration(), LoggingIntegration(level=None, event_level=logging.ERROR)]:
            options: Any = {"default_integrations": False, "integrations": integrations, "transport": Local(events)}
            sentry_sdk.init("http://key@127.0.0.1/1", **options)
            send.enqueue(None)
            drain(self.regent, send, on_error=lambda error, _: errors.append(str(error)))
        self.assertEqual(errors, ["attempt 1, last: False", "attempt 2, last: False", "attempt 3, last: True"] * 2)
        found = [event["exception"]["values"][0] for event in events]
        found = [(e["type"], e["value"], e["stacktrace"]["frames"][-1]["function"]) for e in found]
        self.assertEqual(found, [("OSError", "attempt 3, last: True", "send")] * 2)

    def test_version_1_of_sentry_causes_one_warning(self) -> None:
        @self.regent.task(self.name, retry_limit=1)
        def send(_: None) -> None:
            raise OSError

        send.enqueue(None)
        old = mock.Mock(spec=["VERSION", "capture_exception"], VERSION="1.45.1")
        self.addCleanup(sys.modules.update, sentry_sdk=sentry_sdk)
        sys.modules["sentry_sdk"] = old
        with self.assertLogs("regent", "WARNING") as logs:
            drain(self.regent, send, on_error=lambda *_: None)
        self.assertEqual(sum("sentry-sdk 1.45.1 is not supported" in line for line in logs.output), 1)
        old.capture_exception.assert_called_once()

    def test_each_attempt_has_its_own_scope(self) -> None:
        events: list[Any] = []
        self.addCleanup(sentry_sdk.get_global_scope().set_client, None)
        sentry_sdk.init("http://key@127.0.0.1/1", default_integrations=False, transport=Local(events))
        sentry_sdk.set_user(None)  # the main thread now has a scope, which every context inherits
        precision, users = decimal.getcontext().prec, ["a", "b", "c", "d", "nobody"]

        def fail(user: str) -> None:
            if user != "nobody":
                sentry_sdk.set_user({"id": user})
            decimal.getcontext().prec += 1
            raise OSError(decimal.getcontext().prec - precision)

        async def fail_async(user: str) -> None:
            patch_asyncio()  # as AsyncioIntegration does
            await asyncio.sleep(0)
            fail(user)

        kinds: list[tuple[Any, float | None]] = [(fail, None), (fail_async, None), (fail_async, PATIENCE)]
        for number, (function, timeout) in enumerate(kinds):
            task = self.regent.task(f"{self.name}{number}", retry_limit=1, timeout=timeout)(function)
            for user in users:
                task.enqueue(user, id=user)
            drain(self.regent, task, on_error=lambda *_: None)
            found = [(e["tags"]["regent.job"], e["tags"]["regent.task"], e.get("user", {}).get("id")) for e in events]
            self.assertCountEqual(found, [(user, task.name, None if user == "nobody" else user) for user in users])
            for event in events:
                self.assertEqual(task.job(event["contexts"]["regent"]["reference"]).status().last_error, "OSError: 1")
            events.clear()

    def test_the_hook_runs_after_a_timeout_a_crash_and_its_own_failure(self) -> None:
        failures: queue.Queue[Failure[Email]] = queue.Queue()
        errors = [RetryAfter(0)]

        async def on_failure(failure: Failure[Email]) -> object:
            if errors:
                raise errors.pop()
            failures.put(failure)
            return failures

        @self.regent.task(self.name, timeout=0.01, retry_limit=0, rollout=0, on_failure=on_failure)
        def send(_: Email) -> None:
            eventually(canceled)

        with self.working():
            job, failure = send.enqueue(Email("slow"), headers={"tenant": "acme"}), failures.get(timeout=PATIENCE)
            self.assertEqual(failure.headers, {"tenant": "acme"})
            self.assertEqual(failure.payload, Email("slow"))
            self.assertIn("timed out", failure.error)
            self.assertEqual(send.job(failure.reference).status(), job.status())
            self.regent.push(self.name, Item(7))
            failure = failures.get(timeout=PATIENCE)
            self.assertEqual((failure.payload, failure.data), (None, 7))
        job = send.enqueue(Email("crash"))
        partition = [details(self.regent, job.reference).partition_id]
        for _ in range(4):  # no worker of this client sees the leases expire
            self.database.execute("SELECT queen.pop_v1(%s)", [self.name])
            for table, column in ("log_consumers", "next_due"), ("log_open_messages", "due_at"):
                self.database.execute(f"UPDATE queen.{table} SET {column} = now() WHERE partition_id = %s", partition)
        with self.working():
            failure = failures.get(timeout=PATIENCE)
        self.assertEqual((failure.payload, failure.error[:13]), (Email("crash"), "maxDeliveries"))


@dataclass
class FullRefund:
    order: int


@dataclass
class PartialRefund:
    order: int
    cents: int


@dataclass
class Chargeback(FullRefund):
    reason: str


class Color(enum.Enum):
    RED = "red"


class Aliased(pydantic.BaseModel):
    user: int = pydantic.Field(0, alias="userId")


class EnumValues(pydantic.BaseModel, use_enum_values=True):
    color: Color = Color.RED


class OneWay(pydantic.BaseModel):
    user: int = pydantic.Field(0, serialization_alias="userId")


class OtherWay(pydantic.BaseModel):
    user: int = pydantic.Field(0, validation_alias="userId")


class Secret(pydantic.BaseModel):
    token: pydantic.SecretStr


class Parcel(msgspec.Struct, rename="camel"):
    weight_kg: int


class Row(TypedDict):
    order: int


ORDINARY: list[tuple[Any, Any]] = [
    *((type(value), value) for value in (7, 2**70, 0.5, "7", "red", "2030-01-02", True, None, Color.RED)),
    *((type(value), value) for value in (Decimal("1.10"), uuid.UUID(int=7), date(2030, 1, 2), datetime.now(UTC))),
    *((type(value), value) for value in (FullRefund(7), PartialRefund(7, 500), Aliased(userId=7), Parcel(7))),
    (Row, {"order": 7}),
    *(
        (timedelta, timedelta(**value))
        for value in ({}, {"days": -2, "microseconds": 10}, {"days": 999_999, "seconds": 10})
    ),
    (Path, Path("/tmp/é")),
    (bytes, b"red!"),
    (set[int], {10, 9}),
    (frozenset[date], frozenset([date(2030, 1, 2)])),
]
TREACHEROUS: list[tuple[Any, Any]] = [
    *((type(value), value) for value in (OneWay(user=7), OtherWay.model_validate({"userId": 7}))),
    (Secret, Secret(token=pydantic.SecretStr("x"))),
    (FullRefund, Chargeback(7, "fraud")),
    (FullRefund | Row, {"order": 7}),
    (float, 2**53 + 1),
    (bytes, "AAAA"),
    (str, b"red"),
    (list[str], {b"red"}),
    (set[str | Color], {Color.RED, "blue"}),
    (Row, {"order": 7, "cents": 500}),
]


def draw(r: random.Random, depth: int) -> tuple[Any, Any, bool]:
    """Return a type, a value, and whether enqueue must accept it."""
    if not depth:
        return (*r.choice(ORDINARY), True) if r.random() < 0.8 else (*r.choice(TREACHEROUS), False)
    kind, value, ordinary = draw(r, r.randrange(depth))
    match r.randrange(7):
        case 0:
            return list[kind], [value], ordinary  # type: ignore[valid-type]
        case 1:
            return tuple[kind, int], (value, 1), ordinary  # type: ignore[valid-type]
        case 2:
            return dict[int, kind], {1: value}, ordinary  # type: ignore[valid-type]
        case 3:
            record = dataclasses.make_dataclass("Record", [("member", kind)])
            return record, record(value), ordinary
        case 4 if depth == 1 and kind not in (Parcel, Row, FullRefund | Row, list[str]):  # pydantic does not take these
            model = pydantic.create_model("Model", member=(kind, ...))
            return model, model.model_construct(member=value), ordinary
    members = [kind, *(draw(r, r.randrange(depth))[0] for _ in range(2))]
    return functools.reduce(operator.or_, r.sample(members, 3)), value, False


class Values(Case):
    def echo(self, kind: Any, returns: Any = Any) -> Any:
        def echo(payload: Any) -> Any:
            return payload

        echo.__annotations__ = {"payload": kind, "return": returns}
        return self.enterContext(Regent(URL)).task(self.name)(echo)

    def test_a_handler_receives_what_was_enqueued_unless_that_is_refused(self) -> None:
        r, sent, records = random.Random(1), {}, []
        for i in range(200):
            kind, value, ordinary = draw(r, r.randrange(4))
            # With a field for each type, one task can take them all.
            records.append(dataclasses.make_dataclass(f"Case{i}", [(f"case{i}", kind)]))
            sent[i] = records[i](value), ordinary
        received: list[Any] = []

        def handle(payload: Any) -> None:
            received.append(payload)

        handle.__annotations__["payload"] = functools.reduce(operator.or_, records)
        task, accepted = self.regent.task(self.name)(handle), []
        with self.database.transaction():
            for value, ordinary in sent.values():
                try:
                    task.enqueue(value, within=self.database)
                    accepted.append(value)
                except TypeError as error:
                    self.assertFalse(ordinary, f"{value}: {error}")
        drain(self.regent, task, give_up_after=PATIENCE)
        by_type = {type(value): value for value in received}
        for value in accepted:
            self.assertEqual(by_type[type(value)], value)

    def test_the_conversions_of_json_stay(self) -> None:
        for kind, value in [
            (list[int], (1, 2)),
            (list[int] | tuple[int, ...], (1, 2)),
            (float, 1),
            (str | None, uuid.uuid4()),
            (Decimal, "1.10"),
            (Email, {"to": "a"}),
            (FullRefund, type("Subclass", (FullRefund,), {})(7)),
            (Any, {"a": (1, [None])}),
            (dict[str, Any], Email("a")),
            (list[FullRefund | PartialRefund], [PartialRefund(7, 500)]),
            (EnumValues, EnumValues()),
            (bytes, b"\xff\0"),
            (set[int], [1, 2]),
            (list[Path], {Path("a")}),
            (Path, "a"),
            (timedelta, 1.5),
        ]:
            self.echo(kind).enqueue(value)
        for changed in {1: "a", "1": "b"}, {None: 1}, [Color.RED], Aliased(userId=7):
            self.assertRaisesRegex(TypeError, "would", self.echo(Any).enqueue, changed)
        self.assertRaisesRegex(TypeError, r"payload\[0\].user would", self.echo(list[OneWay]).enqueue, [OneWay(user=7)])

    def test_a_job_completes_without_an_output_that_cannot_be_stored(self) -> None:
        outputs = {"type object": object(), "64 KiB": "x" * 70_000, "float": float("nan"), "user": OneWay(user=7)}

        @self.regent.task(self.name)
        def run(what: str) -> OneWay | str:
            return outputs.pop(what)  # type: ignore[return-value]

        jobs = {what: run.enqueue(what) for what in outputs}
        with self.assertLogs("regent", "WARNING") as logs:
            self.assertEqual(drain(self.regent, run, on_error=ignore), 4)
        self.assertEqual(sum("its output cannot be stored" in line for line in logs.output), 4)
        for what, job in jobs.items():
            self.assertEqual((job.status().state, job.status().output), ("completed", None))
            self.assertRaisesRegex(NoOutput, f"has completed, but its result cannot be stored: .*{what}", job.wait, 0)
