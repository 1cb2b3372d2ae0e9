"""The application's own transaction, with each library. Runs against REGENT_URL and its database, DATABASE_URL."""

import contextlib
import enum
import os
import subprocess
import sys
import threading
import unittest
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from functools import partial
from typing import Any

import asyncpg  # type: ignore[import-untyped]
import django.db  # type: ignore[import-untyped]
import psycopg
import psycopg2.pool  # type: ignore[import-untyped]
import psycopg_pool
import sqlalchemy
import transaction  # type: ignore[import-untyped]
import zope.sqlalchemy  # type: ignore[import-untyped]
from job_details import details
from libraries import DSN, LIBRARIES, Connection, connect, engine, enter, wait
from sqlalchemy import orm
from sqlalchemy.ext import asyncio as aio

from regent import AsyncRegent, Item, Message, Outgoing, Regent, Transaction, check
from regent.rest.api.messages import pop_queue

URL = os.environ["REGENT_URL"]
regent, async_regent = Regent(URL), AsyncRegent(URL)
observer = psycopg.connect(DSN, autocommit=True)

TEXT = "? %s %(a)s % :name :argument $1 ' \" \\ \\n {a,b} NULL 😀"
VALUE = {"text": TEXT, "nul": "\0", "big": 2**70, "b": 1.0, "a": None}
ENCODED = (
    r'{"text":"? %s %(a)s % :name :argument $1 ' + "'" + r' \" \\ \\n {a,b} NULL 😀","nul":"\u0000",'
    r'"big":1180591620717411303424,"b":1.0,"a":null}'
)


class Rollback(Exception):
    pass


def query(sql: str, *parameters: object) -> list[Any]:
    cursor = observer.execute(sql, parameters)
    return [row[0] if len(row) == 1 else row for row in cursor] if cursor.description else []


def setUpModule() -> None:
    query("CREATE TABLE IF NOT EXISTS effects (queue text, n integer)")
    unittest.addModuleCleanup(observer.close)


def effects(queue: str) -> list[int]:
    return query("SELECT n FROM effects WHERE queue = %s ORDER BY n", queue)


def available(queue: str) -> list[object]:
    return query("SELECT payload FROM queen.pop_v1(%s, 100)", queue)


def timers(queue: str) -> list[str]:
    return [timer.timer_key for timer in regent.timers(queue).list()]


def pop(queue: str) -> list[Message]:
    response = check(pop_queue.sync_detailed(queue, client=regent.rest, batch=10, wait=True, timeout=20_000))
    return [Message(m.data, m) for m in response.messages]


def sqlstate(error: Any) -> object:
    cause = error.__cause__ and sqlstate(error.__cause__)
    return getattr(error, "sqlstate", None) or getattr(error, "pgcode", None) or cause


def within(c: Connection) -> Any:
    return (async_regent if c.asynchronous else regent).within(c.handle)


def for_each_library(test: Callable[[Any, Connection, str], None], autocommit: bool = False) -> Callable[[Any], None]:
    def run(self: unittest.TestCase) -> None:
        for library in LIBRARIES:
            with self.subTest(library), connect(library, autocommit) as c:
                test(self, c, f"{self.id()} {library}")

    return run


class Libraries(unittest.TestCase):
    @for_each_library
    def test_commit_rollback_and_savepoint(self, c: Connection, queue: str) -> None:
        def work(n: int) -> None:
            wait(within(c).push(queue, Item(n)))  # first, so that it must begin a lazy transaction or savepoint
            wait(within(c).schedule(queue, f"k{n}", n, delay=3600))
            wait(c.execute(f"INSERT INTO effects VALUES ('{queue}', {n})"))

        with contextlib.suppress(Rollback), enter(c.transaction()):
            work(1)
            raise Rollback
        with enter(c.transaction()):
            work(2)
            with contextlib.suppress(Rollback), enter(c.savepoint()):
                work(3)
                raise Rollback
            with enter(c.savepoint()):
                work(4)
            self.assertEqual(timers(queue), [])
        self.assertEqual((effects(queue), available(queue), timers(queue)), ([2, 4], [2, 4], ["k2", "k4"]))

    @for_each_library
    def test_push_keeps_every_byte(self, c: Connection, queue: str) -> None:
        item = Item(VALUE, partition=TEXT, id=TEXT, key=TEXT, headers={TEXT: TEXT})
        with enter(c.transaction()):
            first, again = wait(within(c).push(queue, item, item))
            self.assertEqual(wait(within(c).push(queue)), [])
        self.assertEqual((first.status, first.partition, first.transaction_id, first.offset), ("queued", TEXT, TEXT, 0))
        self.assertEqual((again.status, again.message_id), ("duplicate", first.message_id))
        self.assertEqual(query("SELECT payload::text FROM queen.read_v1(%s, %s, 0)", queue, TEXT), [ENCODED])
        [m] = pop(queue)
        self.assertEqual((str(m.info.id), m.info.key, m.headers), (first.message_id, TEXT, {TEXT: TEXT}))

    @for_each_library
    def test_jobs(self, c: Connection, queue: str) -> None:
        regent.queue(queue).configure(ordered=False)
        tx, at = within(c), datetime.now(UTC).replace(microsecond=999) + timedelta(days=1)
        with enter(c.transaction()):
            [pushed] = wait(tx.push(queue, Item(1, id=TEXT, priority="high")))
            timer = wait(tx.schedule(queue, "k", 2, at=at, id="id"))
            self.assertEqual(wait(tx.job_status(timer.reference)).run_at, at)
            self.assertEqual(wait(tx.cancel_job(pushed.reference)).state, "canceled")
        self.assertRegex(details(regent, pushed.reference).partition, "^Default-high-")
        self.assertEqual([timer.reference], query("SELECT queen.reference_v1(%s, NULL, 'id', NULL, %s)", queue, at))
        self.assertEqual([regent.job(r.reference).status().state for r in (pushed, timer)], ["canceled", "scheduled"])

    @for_each_library
    def test_schedule_and_cancel(self, c: Connection, queue: str) -> None:
        tx = within(c)
        with enter(c.transaction()):
            wait(c.execute("SET LOCAL TimeZone = 'Asia/Kathmandu'"))
            wait(c.execute("SET LOCAL DateStyle = 'German'"))
            [before] = query("SELECT clock_timestamp()")
            first = wait(tx.schedule(queue, TEXT, 1, delay=3600.5))
            [after] = query("SELECT clock_timestamp()")
            second = wait(tx.schedule(queue, TEXT, VALUE, delay=60, partition=TEXT, id="i", headers={"a": TEXT}))
        self.assertTrue(before <= first.deliver_at - timedelta(seconds=3600.5) <= after)
        self.assertEqual((first.status, first.key, first.transaction_id), ("scheduled", TEXT, first.message_id))
        self.assertEqual((second.status, second.transaction_id), ("rescheduled", "i"))
        stored = "SELECT payload::text, partition, message_id::text, deliver_at FROM queen.get_timer_v1(%s, %s)"
        self.assertEqual(query(stored, queue, TEXT), [(ENCODED, TEXT, second.message_id, second.deliver_at)])
        self.assertEqual(query("SELECT headers::jsonb FROM queen.log_timers WHERE queue = %s", queue), [{"a": TEXT}])

        with contextlib.suppress(Rollback), enter(c.transaction()):
            self.assertIs(wait(tx.cancel(queue, TEXT)), True)
            raise Rollback
        self.assertEqual(timers(queue), [TEXT])
        with enter(c.transaction()):
            self.assertEqual([wait(tx.cancel(queue, TEXT)), wait(tx.cancel(queue, TEXT))], [True, False])
        self.assertEqual(timers(queue), [])

    @for_each_library
    def test_an_ack_commits_once(self, c: Connection, queue: str) -> None:
        def handle(m: Message) -> None:
            wait(c.execute(f"INSERT INTO effects VALUES ('{queue}', {m.value})"))
            wait(within(c).ack(m))

        regent.push(queue, Item(1), Item(2))
        first, second = pop(queue)
        with contextlib.suppress(Rollback), enter(c.transaction()):
            handle(first)
            raise Rollback
        with enter(c.transaction()):
            handle(first)
        with self.assertRaises(Exception) as raised, enter(c.transaction()):
            handle(first)
        self.assertEqual(sqlstate(raised.exception), "QN409")
        with enter(c.transaction()):
            handle(second)
        regent.push(queue, Item(3))
        self.assertEqual((effects(queue), available(queue)), ([1, 2], [3]))

    def _autocommit_is_refused(self, c: Connection, queue: str) -> None:
        tx = within(c)
        if "SQLAlchemy" in queue:  # its begin() does nothing in this mode
            with self.assertRaisesRegex(ValueError, "AUTOCOMMIT"), enter(c.transaction()):
                wait(tx.push(queue, Item(1)))
        else:
            with enter(c.transaction()):
                wait(tx.push(queue, Item(1)))
            self.assertEqual(available(queue), [1])
        for call in (
            partial(tx.push, queue, Item(2), Item(3, partition="other")),
            partial(tx.schedule, queue, "k", 2, delay=60),
            partial(tx.cancel, queue, "k"),
        ):
            with self.assertRaisesRegex(ValueError, "not in a transaction: "):
                wait(call())
        self.assertEqual((available(queue), timers(queue)), ([], []))

    test_autocommit_is_refused = for_each_library(_autocommit_is_refused, autocommit=True)

    @for_each_library
    def test_the_other_kind_of_client_refuses(self, c: Connection, queue: str) -> None:
        with self.assertRaisesRegex(TypeError, "an AsyncRegent," if c.asynchronous else "a Regent,"):
            (regent if c.asynchronous else async_regent).within(c.handle)


class Handles(unittest.TestCase):
    def test_an_implicit_transaction_counts(self) -> None:
        for library in (name for name in LIBRARIES if not name.startswith(("Django", "asyncpg"))):
            with self.subTest(library), connect(library) as c:
                queue, owner = f"{self.id()} {library}", c.handle.connection if "cursor" in library else c.handle
                wait(within(c).push(queue, Item(1)))
                wait(owner.rollback())
                wait(within(c).push(queue, Item(2)))
                wait(owner.commit())
                self.assertEqual(available(queue), [2])

    def test_pools_and_engines_are_refused(self) -> None:
        async def asyncpg_pool() -> list[object]:
            return [asyncpg.create_pool(DSN)]

        for handle, advice in (
            (psycopg_pool.ConnectionPool(DSN, open=False), r"pool.connection\(\)"),
            (psycopg_pool.AsyncConnectionPool(DSN, open=False), r"pool.connection\(\)"),
            (psycopg2.pool.ThreadedConnectionPool(0, 1, DSN), r"pool.getconn\(\)"),
            (wait(asyncpg_pool())[0], r"pool.acquire\(\)"),
            (django.db.connections, r"connections\[alias\]"),
            (engine("psycopg", False), r"engine.begin\(\)"),
            (engine("asyncpg", True), r"engine.begin\(\)"),
            (orm.sessionmaker(), "the Session"),
            (aio.async_sessionmaker(), "the AsyncSession"),
            (DSN, "builtins.str: pass a SQLAlchemy Session"),
            (None, "pass a SQLAlchemy Session"),
        ):
            for client in (regent, async_regent):
                with self.subTest(handle), self.assertRaisesRegex(TypeError, advice):
                    client.within(handle)

    def test_another_kind_of_database_is_refused(self) -> None:
        for handle in (orm.Session(sqlalchemy.create_engine("sqlite://")), django.db.connections["sqlite"]):
            with contextlib.closing(handle), self.assertRaisesRegex(TypeError, "not to sqlite"):
                regent.within(handle).push(self.id(), Item(1))

    def test_a_session_without_autobegin_must_have_begun(self) -> None:
        with orm.Session(engine("psycopg", False), autobegin=False) as session:
            with self.assertRaisesRegex(ValueError, r"session.begin\(\)"):
                regent.within(session).push(self.id(), Item(1))
            with session.begin():
                regent.within(session).push(self.id(), Item(2))
        self.assertEqual(available(self.id()), [2])

    def test_zope_commits_a_session_that_has_no_other_write(self) -> None:
        queue = self.id()
        for manager in (transaction.manager, transaction.TransactionManager(explicit=True)):
            sessions = orm.scoped_session(orm.sessionmaker(engine("psycopg", False)))
            zope.sqlalchemy.register(sessions, transaction_manager=manager)
            with contextlib.suppress(Rollback), manager:
                regent.within(sessions).push(queue, Item(1))
                raise Rollback
            with manager:
                regent.within(sessions).push(queue, Item(2))
            with manager:
                regent.within(sessions()).schedule(queue, f"k{len(timers(queue))}", 3, delay=3600)
        self.assertEqual((available(queue), timers(queue)), ([2, 2], ["k0", "k1"]))

    def test_zope_does_not_take_over_another_session(self) -> None:
        with orm.Session(engine("psycopg", False)) as session:
            regent.within(session).push(self.id(), Item(1))
            transaction.commit()
        self.assertEqual(available(self.id()), [])

    def test_a_session_with_binds_needs_one_database(self) -> None:
        tables = [sqlalchemy.Table(name, sqlalchemy.MetaData()) for name in "ab"]
        for client, kind in ((regent, orm.Session), (async_regent, aio.AsyncSession)):
            queue, (one, other) = f"{self.id()} {kind}", (engine("psycopg", client is async_regent) for _ in "12")
            with enter(kind(binds=dict.fromkeys(tables, one))) as session:
                wait(client.within(session).push(queue, Item(1)))
                wait(session.rollback())
                wait(client.within(session).push(queue, Item(2)))
                wait(session.commit())
            with (
                enter(kind(binds={tables[0]: one, tables[1]: other})) as session,
                self.assertRaisesRegex(TypeError, r"pass session.connection\("),
            ):
                wait(client.within(session).push(queue, Item(3)))
            self.assertEqual(available(queue), [2])

    def test_a_pipeline_with_autocommit_needs_a_transaction(self) -> None:
        for library in ("psycopg", "psycopg async"):
            with self.subTest(library), connect(library, autocommit=True) as c, enter(c.handle.pipeline()):
                queue = f"{self.id()} {library}"
                for statements in (["SELECT 1"], ["BEGIN", "COMMIT"]):
                    for statement in statements:
                        wait(c.execute(statement))
                    with self.assertRaisesRegex(ValueError, "not in a transaction: "):
                        wait(within(c).push(queue, Item(1)))
                with enter(c.transaction()):
                    wait(c.execute("SELECT 1"))
                    wait(within(c).push(queue, Item(2)))
                self.assertEqual(available(queue), [2])

    def test_invalid_arguments_leave_the_transaction_usable(self) -> None:
        with psycopg.connect(DSN) as connection:
            tx, text = regent.within(connection), "60"
            with self.assertRaisesRegex(TypeError, "delay"):
                tx.schedule(self.id(), "k", 1, delay=text)  # type: ignore[arg-type]
            with self.assertRaisesRegex(ValueError, "delay"):
                tx.schedule(self.id(), "k", 1, delay=float("nan"))
            with self.assertRaisesRegex(TypeError, "cannot be encoded"):
                tx.push(self.id(), Item(1), Item({1}))
            tx.schedule(self.id(), "k", 2, delay=0)
        self.assertEqual([m.value for m in pop(self.id())], [2])

    def test_a_member_of_an_enum_names_the_queue_by_its_value(self) -> None:
        class Queues(enum.Enum):
            ORDERS = self.id()

        queue: Any = Queues.ORDERS
        with psycopg.connect(DSN) as connection:
            [pushed] = regent.within(connection).push(queue, Item(1))
        self.assertEqual(available(self.id()), [1])
        self.assertEqual(details(regent, pushed.reference).queue, self.id())

    def test_push_middleware_runs_without_a_server(self) -> None:
        seen: list[object] = []

        @contextlib.contextmanager
        def mark(messages: list[Outgoing]) -> Iterator[None]:
            seen.extend((m.queue, m.partition, m.id) for m in messages)
            messages[0].headers["via"] = "middleware"
            try:
                yield
            except psycopg.Error as error:
                seen.append(error.sqlstate)
                raise

        queue, client = self.id(), Regent(URL, push_middleware=[mark])
        client.close()
        with psycopg.connect(DSN) as connection:
            client.within(connection).push(queue, Item(1, "p", "i"))
            client.within(connection).schedule(queue + " timer", "k", 2, delay=0)
        with self.assertRaises(psycopg.Error), psycopg.connect(DSN) as connection:
            client.within(connection).schedule(queue, "", 3, delay=0)
        self.assertEqual(seen, [(queue, "p", "i"), (queue + " timer", None, None), (queue, None, None), "QN400"])
        self.assertEqual([m.headers for m in pop(queue) + pop(queue + " timer")], [{"via": "middleware"}] * 2)

    def test_no_library_is_imported(self) -> None:
        program = """
import sys, regent
try:
    regent.Regent(sys.argv[1]).within(object())
except TypeError:
    print({"psycopg", "psycopg2", "asyncpg", "django", "sqlalchemy", "opentelemetry"} & set(sys.modules))
"""
        self.assertEqual(subprocess.check_output([sys.executable, "-c", program, URL], text=True), "set()\n")


class OwnAcks(unittest.TestCase):
    """The lease is an hour, so a test ends only if the worker releases what it does not complete."""

    def setUp(self) -> None:
        self.queue, self.stop = self.id(), threading.Event()
        self.errors: list[str] = []
        self.calls: list[object] = []
        self.options: Any = {"stop": self.stop, "lease": 3600, "backoff": 0, "group": "g"}
        self.options["on_error"] = lambda error, _: self.errors.append(type(error).__name__)
        regent.push(self.queue, Item(1), Item(2), Item(3))
        limit = threading.Timer(60, self.stop.set)
        limit.start()
        self.addCleanup(limit.cancel)
        self.enterContext(self.assertLogs("regent"))

    def commit(self, *messages: Message, rollback: bool = False) -> None:
        self.calls += [m.value for m in messages]
        with psycopg.connect(DSN) as connection:
            for m in messages:
                connection.execute("INSERT INTO effects VALUES (%s, %s)", (self.queue, m.value))
            regent.within(connection).ack(messages[-1])
            if rollback:
                raise Rollback
        if messages[-1].value == 3:
            self.stop.set()

    def test_a_failure_after_the_commit_repeats_nothing(self) -> None:
        def handle(m: Message) -> None:
            thread = threading.Thread(target=self.commit, args=(m,))
            thread.start()
            thread.join()
            raise KeyError

        regent.consume(self.queue, handle, **self.options)
        self.assertEqual((self.calls, effects(self.queue), self.errors), ([1, 2, 3], [1, 2, 3], ["KeyError"] * 3))

    def test_a_failure_after_a_commit_over_http_repeats_nothing(self) -> None:
        def handle(m: Message) -> None:
            self.calls.append(m.value)
            regent.commit(Transaction().ack(m))
            if m.value == 3:
                self.stop.set()
            raise KeyError

        regent.consume(self.queue, handle, **self.options)
        self.assertEqual((self.calls, self.errors), ([1, 2, 3], ["KeyError"] * 3))

    def test_a_rollback_after_the_ack_is_a_failed_attempt(self) -> None:
        regent.consume(self.queue, lambda m: self.commit(m, rollback=(m.value, m.attempt) == (2, 1)), **self.options)
        self.assertEqual((self.calls, effects(self.queue), self.errors), ([1, 2, 2, 3], [1, 2, 3], ["Rollback"]))

    def test_a_batch_that_fails_after_committing_a_part(self) -> None:
        def handle(messages: list[Message]) -> None:
            self.commit(*messages[:2])
            if len(messages) > 2:
                raise KeyError

        regent.consume_batch(self.queue, handle, **self.options)
        self.assertEqual(effects(self.queue), [1, 2, 3])
        self.assertNotIn("LeaseLost", self.errors)
