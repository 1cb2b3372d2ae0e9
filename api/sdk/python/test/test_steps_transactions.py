"""Steps that commit with the application's writes. Runs against the server at REGENT_URL and its database."""

import asyncio
import contextlib
import functools
import os
from collections.abc import AsyncIterator, Callable, Iterator
from typing import Any, assert_type
from unittest import mock

import asyncpg  # type: ignore[import-untyped]
import django.db  # type: ignore[import-untyped]
import psycopg
import psycopg2  # type: ignore[import-untyped]
import psycopg_pool
import sqlalchemy
from libraries import DSN, engine
from patience import PATIENCE
from sqlalchemy import orm
from sqlalchemy.ext import asyncio as aio
from test_steps import StepsCase

from regent import Item, Regent, astep, current_job, step, wait_for_signal
from regent._tasks._journal_link import WorkerLink
from regent.testing import Server

Way = tuple[Any, Callable[..., Any]]
"""The argument transaction, and a function that takes SQL and what the step's function receives."""


def in_sqlalchemy(sql: str, handle: Any) -> Any:
    return handle.execute(sqlalchemy.text(sql))


def in_django(sql: str) -> None:
    django.db.connection.cursor().execute(sql)


def directly(sql: str, connection: Any) -> Any:
    return connection.execute(sql)


def recording(dsn: str, sent: list[object]) -> psycopg.Connection[Any]:
    """Return a connection that appends the parameters of its statements to sent."""

    class Recording(psycopg.Cursor[Any]):
        def execute(self, query, params=None, **options):  # type: ignore[no-untyped-def]
            sent.append(params)
            return super().execute(query, params, **options)

    return psycopg.connect(dsn, cursor_factory=Recording)


class Transactions(StepsCase):
    def setUp(self) -> None:
        super().setUp()
        self.database.execute("CREATE TABLE IF NOT EXISTS step_effects (test text, way text)")
        self.engine = engine("psycopg", False)
        self.sessions = orm.sessionmaker(self.engine)

    def insert(self, way: str) -> str:
        return f"INSERT INTO step_effects VALUES ('{self.name}', '{way}')"

    def effects(self) -> list[str]:
        return [row[0] for row in self.database.execute("SELECT way FROM step_effects WHERE test = %s", [self.name])]

    def check_ways(self, body: Callable[[str], Any], ways: list[str]) -> None:
        """In each job, the first attempt fails inside the step, and the second after it."""
        jobs = self.task(body, retry_limit=1, concurrency=1).enqueue_many(ways)
        with self.assertLogs("regent", "WARNING"), self.working():
            self.assertEqual([job.wait(PATIENCE) for job in jobs], [2] * len(ways))
        self.assertCountEqual(self.effects(), ways)

    def test_each_library_commits_once(self) -> None:
        @contextlib.contextmanager
        def own_scope() -> Iterator[orm.Session]:
            with self.sessions() as session:
                yield session
                session.commit()

        pool = self.enterContext(psycopg_pool.ConnectionPool(DSN, min_size=1))
        connection, old = self.enterContext(psycopg.connect(DSN)), psycopg2.connect(DSN)
        self.addCleanup(old.close)
        session, scoped = self.enterContext(self.sessions()), orm.scoped_session(self.sessions)
        ways: dict[str, Way] = {
            "sessionmaker": (self.sessions.begin, in_sqlalchemy),
            "engine": (self.engine.begin, in_sqlalchemy),
            "session": (session.begin, lambda sql, _: in_sqlalchemy(sql, session)),
            "scoped_session": (scoped.begin, lambda sql, _: in_sqlalchemy(sql, scoped)),
            "own": (own_scope, in_sqlalchemy),
            "pool": (pool.connection, directly),
            "connect": (functools.partial(psycopg.connect, DSN), directly),
            "psycopg": (connection.transaction, lambda sql, tx: directly(sql, tx.connection)),
            "psycopg2": (lambda: old, lambda sql, c: c.cursor().execute(sql)),
            "Django": (django.db.transaction.atomic, in_django),
            "Django alias": (lambda: django.db.transaction.atomic("default"), in_django),
        }

        def body(way: str) -> int:
            def write(*handle: object) -> int:
                ways[way][1](self.insert(way), *handle)
                self.fails_once(way)
                return 2

            result = step("write", write, transaction=ways[way][0])
            self.fails_once(f"after {way}")
            return result

        self.check_ways(body, list(ways))

    def test_each_async_library_commits_once(self) -> None:
        @contextlib.asynccontextmanager
        async def opened(way: str) -> AsyncIterator[Way]:
            if way == "asyncpg":
                c = await asyncpg.connect(DSN)
                try:
                    yield c.transaction, c.execute
                finally:
                    await c.close()
            elif way == "psycopg":
                async with await psycopg.AsyncConnection.connect(DSN) as connection:
                    yield connection.transaction, lambda sql, tx: directly(sql, tx.connection)
            elif way == "pool":
                async with psycopg_pool.AsyncConnectionPool(DSN, min_size=1, open=False) as pool:
                    yield pool.connection, directly
            elif way == "session":
                async with aio.AsyncSession(engine("psycopg", True)) as session:
                    yield session.begin, lambda sql, _: in_sqlalchemy(sql, session)
            else:
                source = engine("asyncpg", True)
                yield (source if way == "engine" else aio.async_sessionmaker(source)).begin, in_sqlalchemy

        async def body(way: str) -> int:
            async def write(*handle: object) -> int:
                await execute(self.insert(way), *handle)
                self.fails_once(way)
                return 2

            async with opened(way) as (transaction, execute):
                result = await astep("write", write, transaction=transaction)
            self.fails_once(f"after {way}")
            return result

        self.check_ways(body, ["asyncpg", "psycopg", "pool", "session", "engine", "sessionmaker"])

    def test_the_server_confirms_a_commit_only_if_it_is_in_doubt_or_follows_an_error(self) -> None:
        class Sessions(orm.sessionmaker[orm.Session]):
            def begin(self) -> Any:
                return super().begin()

        def body(_: int) -> None:
            pool = self.enterContext(psycopg_pool.ConnectionPool(DSN, min_size=1))
            for i, transaction in enumerate([self.sessions.begin, self.engine.begin, pool.connection, atomic]):
                step(f"known {i}", lambda *_: None, transaction=transaction)
            step("subclass", lambda _: None, transaction=Sessions(self.engine).begin)
            step("retried", lambda _: self.fails_once("a"), transaction=self.sessions.begin)
            step("next", lambda _: None, transaction=self.sessions.begin)

        atomic, job = django.db.transaction.atomic, self.task(body).enqueue(1)
        with (
            mock.patch.object(WorkerLink, "send", autospec=True, side_effect=WorkerLink.send) as send,
            self.assertLogs("regent", "WARNING"),
            self.working(),
        ):
            job.wait(PATIENCE)
        confirmed = [call.args[1].body.get("step") for call in send.call_args_list]
        self.assertEqual(list(filter(None, confirmed)), ["subclass", "retried"])

    def test_an_async_function_runs_synchronous_transactions_in_threads(self) -> None:
        def write(way: str) -> None:
            step(
                way, lambda session: in_sqlalchemy(self.insert(way), session).rowcount, transaction=self.sessions.begin
            )

        async def body(_: int) -> float:
            await asyncio.gather(*(asyncio.to_thread(write, way) for way in "abcd"))
            return len(self.fails_once("function"))

        job = self.task(body).enqueue(1)
        with self.assertLogs("regent", "WARNING"), self.working():
            job.wait(PATIENCE)
        self.assertCountEqual(self.effects(), "abcd")

    def test_the_types_of_a_step_outside_a_job(self) -> None:
        def write(session: orm.Session) -> str:
            session.execute(sqlalchemy.text(self.insert("a")))
            return "done"

        task = self.task(lambda _: assert_type(self.regent.step("a", write, transaction=self.sessions.begin), str))
        self.assertEqual(task(1), "done")
        self.assertEqual(self.effects(), ["a"])

    def test_an_error_after_the_commit_is_logged_and_the_step_counts(self) -> None:
        def write() -> str:
            in_django(self.insert("a"))
            django.db.transaction.on_commit(lambda: 1 / 0)
            return "done"

        job = self.task(lambda _: step("a", write, transaction=django.db.transaction.atomic), retry_limit=0).enqueue(1)
        with self.assertLogs("regent", "ERROR") as logs, self.working():
            self.assertEqual((job.wait(PATIENCE), self.effects()), ("done", ["a"]))
        self.assertRegex(logs.output[0], "(?s)step 'a' has committed.*ZeroDivisionError")

    def test_a_serialization_failure_repeats_the_transaction_without_an_attempt(self) -> None:
        def write(conflicts: int, session: orm.Session) -> None:
            in_sqlalchemy(self.insert(str(conflicts)), session)
            self.ran.append(conflicts)
            if self.ran.count(conflicts) <= conflicts:
                in_sqlalchemy("DO $$ BEGIN RAISE serialization_failure; END $$", session)

        sessions = orm.sessionmaker(self.engine.execution_options(isolation_level="SERIALIZABLE"))
        task = self.task(lambda n: step("a", functools.partial(write, n), transaction=sessions.begin), retry_limit=0)
        *passing, endless = task.enqueue_many([*range(8), 100])
        with self.assertLogs("regent", "ERROR"), self.working():
            for job in passing:
                job.wait(PATIENCE)
            self.dead_letter(endless, "StepFailed.*serialization_failure")
        self.assertCountEqual(self.effects(), "01234567")
        self.assertLessEqual(self.ran.count(100), 21)

    def test_the_function_chooses_the_schema_and_the_isolation_level_of_a_session(self) -> None:
        self.database.execute("CREATE SCHEMA IF NOT EXISTS customer")
        self.database.execute("CREATE TABLE IF NOT EXISTS customer.step_effects (test text, way text)")
        table = sqlalchemy.Table("step_effects", sqlalchemy.MetaData(), *map(sqlalchemy.Column, ["test", "way"]))
        options: Any = {"schema_translate_map": {None: "customer"}, "isolation_level": "SERIALIZABLE"}

        def write(way: str, session: orm.Session) -> str:
            session.connection(execution_options=options)
            session.execute(table.insert().values(test=self.name, way=way))
            return str(in_sqlalchemy("SHOW transaction_isolation", session).scalar())

        async def body(way: str) -> str:
            function = functools.partial(write, way)
            if way == "async":
                sessions = aio.async_sessionmaker(engine("asyncpg", True))
                return await astep("a", lambda session: session.run_sync(function), transaction=sessions.begin)
            source = self.sessions if way == "plain" else orm.sessionmaker(binds={table: self.engine})
            if way == "binds":
                function = functools.partial(write_with_bind, way)
            return await asyncio.to_thread(lambda: step("a", function, transaction=source.begin))

        def write_with_bind(way: str, session: orm.Session) -> str:
            connection = session.connection(bind_arguments={"bind": self.engine}, execution_options=options)
            session.execute(table.insert().values(test=self.name, way=way))
            return connection.get_isolation_level().lower()

        jobs = self.task(body, retry_limit=0).enqueue_many(ways := ["plain", "async", "binds"])
        with self.working():
            self.assertEqual([job.wait(PATIENCE) for job in jobs], ["serializable"] * 3)
        rows = self.database.execute("SELECT way FROM customer.step_effects WHERE test = %s", [self.name])
        self.assertEqual((sorted(row[0] for row in rows), self.effects()), (sorted(ways), []))

    def test_a_commit_is_noticed_in_a_session_that_already_has_its_connection(self) -> None:
        @contextlib.contextmanager
        def prepared() -> Iterator[orm.Session]:
            with self.sessions.begin() as session:
                in_sqlalchemy("SET LOCAL statement_timeout = 0", session)
                yield session

        def write(session: orm.Session) -> None:
            in_sqlalchemy(self.insert("a"), session)
            in_sqlalchemy("COMMIT", session)

        job = self.task(lambda _: step("a", write, transaction=prepared)).enqueue(1)
        with self.assertLogs("regent", "ERROR"), self.working():
            self.dead_letter(job, "commit")
        self.assertEqual(self.effects(), ["a"])

    def test_other_libraries_apply_a_setting_of_the_function_or_refuse_it(self) -> None:
        old = psycopg2.connect(DSN)
        self.addCleanup(old.close)
        ways: dict[str, Way] = {
            "engine": (self.engine.begin, lambda c: c.execution_options(isolation_level="SERIALIZABLE")),
            "psycopg": (lambda: psycopg.connect(DSN), lambda c: c.set_isolation_level(4)),
            "psycopg2": (lambda: old, lambda c: c.set_session(isolation_level="SERIALIZABLE")),
            "Django": (django.db.transaction.atomic, lambda: in_django("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE")),
        }
        task = self.task(lambda way: step("a", ways[way][1], transaction=ways[way][0]), retry_limit=0)
        with self.assertLogs("regent", "ERROR"), self.working():
            for job in task.enqueue_many(list(ways)):
                self.dead_letter(job, "(?i)StepFailed.*transaction")

    def test_the_function_can_set_a_role(self) -> None:
        self.database.execute("GRANT INSERT ON step_effects TO pg_monitor")

        def write(connection: psycopg.Connection) -> None:
            connection.execute("SET LOCAL ROLE pg_monitor")
            connection.execute(self.insert("a"))

        @contextlib.contextmanager
        def transaction() -> Iterator[psycopg.Connection]:
            with psycopg.connect(DSN) as connection:
                yield connection
                self.ran.append(connection.execute("SELECT current_user").fetchone())  # as for an ORM's last flush

        job = self.task(lambda _: step("a", write, transaction=transaction), retry_limit=0).enqueue(1)
        with self.working():
            job.wait(PATIENCE)
        self.assertEqual((self.effects(), self.ran), (["a"], [("pg_monitor",)]))

    def test_a_transaction_that_would_not_commit_the_step_is_refused(self) -> None:
        def write(*handle: Any, result: object = None) -> object:
            in_sqlalchemy(self.insert("a"), *handle) if handle else in_django(self.insert("a"))
            return result

        def inside(outer: Any, transaction: Any) -> None:
            with outer():
                step("a", lambda *_: self.ran.append(outer), transaction=transaction)

        def savepoint() -> None:
            with self.sessions.begin() as session:
                step("a", lambda _: write(session), transaction=lambda: session.begin_nested())

        def joined() -> None:
            with self.engine.begin() as outer:
                step("a", write, transaction=orm.sessionmaker(outer).begin)

        def using(transaction: Any, **result: object) -> Callable[[], object]:
            return lambda: step("a", functools.partial(write, **result), transaction=transaction)

        atomic, session = django.db.transaction.atomic, self.enterContext(self.sessions())
        connection, nested = self.enterContext(psycopg.connect(DSN)), "inside another transaction"
        cases: list[tuple[str, Callable[[], object]]] = [
            (nested, lambda: inside(atomic, atomic)),
            (nested, lambda: inside(connection.transaction, connection.transaction)),
            (nested, lambda: inside(session.begin, session.begin)),
            ("has not been committed", savepoint),
            ("has not been committed", joined),
            ("has not been committed", using(self.sessions)),
            ("has not been committed", using(self.engine.connect)),
            ("has not begun a transaction", using(lambda: psycopg.connect(DSN, autocommit=True))),
            ("transaction must be a function", using(session)),
            ("not the result of calling one", using(atomic())),
            (
                "must not commit or roll back",
                lambda: step("a", lambda c: c.commit(), transaction=lambda: psycopg.connect(DSN)),
            ),
            ("must return a context manager", using(int)),
            ("must yield its session or connection", using(contextlib.nullcontext)),
            ("use await astep", using(aio.async_sessionmaker(engine("psycopg", True)).begin)),
            ("cannot be encoded", using(atomic, result=object())),
            ("^step 'a': [^\n]*1 MiB[^\n]*$", using(self.sessions.begin, result="x" * 2**20)),
        ]
        jobs = self.task(lambda i: cases[i][1](), concurrency=1).enqueue_many(range(len(cases)))
        with self.assertLogs("regent", "ERROR"), self.working():
            for i, job in enumerate(jobs):
                with self.subTest(i):
                    self.dead_letter(job, cases[i][0])
        self.assertEqual((self.ran, self.effects()), ([], []))

    def test_a_function_that_commits_by_itself_is_not_repeated(self) -> None:
        def write(way: str, session: orm.Session) -> None:
            in_sqlalchemy(self.insert(way), session)
            in_sqlalchemy("COMMIT", session) if way.startswith("SQL") else session.commit()
            if way.endswith("raises"):
                raise OSError
            if way == "continues":
                in_sqlalchemy("SELECT 1", session)

        task = self.task(lambda way: step("a", functools.partial(write, way), transaction=self.sessions.begin))
        with self.assertLogs("regent", "ERROR"), self.working():
            for job in task.enqueue_many(ways := ["returns", "continues", "raises", "SQL", "SQL raises"]):
                self.dead_letter(job, "commit")
        self.assertCountEqual(self.effects(), ways)

    def test_a_transaction_block_of_psycopg_does_not_commit_the_step_early(self) -> None:
        def write(connection: psycopg.Connection) -> float:
            with connection.transaction():
                connection.execute(self.insert("a"))
            return 1 / (current_job().attempt - 1)

        job = self.task(lambda _: step("a", write, transaction=lambda: psycopg.connect(DSN))).enqueue(1)
        with self.assertLogs("regent", "WARNING"), self.working():
            self.assertEqual((job.wait(PATIENCE), self.effects()), (1, ["a"]))

    def test_a_suppressed_error_does_not_complete_the_step(self) -> None:
        def write(tx: Any) -> None:
            tx.connection.execute(self.insert("a"))
            raise psycopg.Rollback

        connection = self.enterContext(psycopg.connect(DSN))
        job = self.task(lambda _: step("a", write, transaction=connection.transaction), retry_limit=1).enqueue(1)
        with self.assertLogs("regent", "ERROR"), self.working():
            self.dead_letter(job, "has suppressed an error")
        self.assertEqual((self.effects(), self.entries(job)), ([], [("step", "a", "failed")]))

    def test_an_encrypted_task(self) -> None:
        dsn = self.enterContext(Server()).dsn  # encrypted jobs would make other tests' queries of all tasks fail
        self.enterContext(mock.patch.dict(os.environ, QUEEN_ENCRYPTION_KEY="ab" * 32))
        sent = list[object]()
        self.regent, connect = self.enterContext(Regent.start(dsn)), functools.partial(recording, dsn, sent)

        def body(result: str | None) -> object:
            step("in SQL", lambda _: result, transaction=connect)
            return child.spawn("child", step("plain", self.note("secret")) + wait_for_signal("go")).result()

        child, task = self.task(lambda text: text, "child"), self.task(body)
        for each in child, task:
            each.enqueue(None).cancel()
            self.regent.queue(each.name).configure(encryption_enabled=True)
        job, with_value = task.enqueue_many([None, "secret"])
        with self.assertLogs("regent", "ERROR"), self.working():
            self.dead_letter(with_value, "step 'in SQL'.*encrypted")
            self.await_postponement(job)
            job.send_signal("go", " secret")
            self.assertEqual((job.wait(PATIENCE), self.ran), ("secret secret", ["secret"]))
        self.assertEqual([entry.value for entry in job.journal()[:2]], [None, "secret"])
        with connect() as connection:
            rows = connection.execute("SELECT queen.get_journal_v1(%s)::text", [job.reference]).fetchall()
        self.assertNotIn("secret", str(rows) + str(sent))

    def test_a_transaction_sends_no_value_to_an_encrypted_task(self) -> None:
        dsn, sent = self.enterContext(Server()).dsn, list[object]()
        self.regent = self.enterContext(Regent.start(dsn))
        task = self.task(lambda text: text)
        connection = self.enterContext(recording(dsn, sent))
        job, _ = task.enqueue("a", within=connection), task.enqueue("b", within=connection)
        connection.commit()
        self.assertEqual(len(sent), 3, "the answer is remembered")
        self.regent.queue(task.name).configure(encryption_enabled=True)
        within = self.regent.within(connection)
        calls: list[Callable[[], object]] = [
            lambda: task.enqueue("just after the change", within=connection),
            lambda: task.enqueue("secret", within=connection),
            lambda: task.using(within=connection).enqueue_many(["secret", "secret"]),
            lambda: within.push(task.name, Item("secret")),
            lambda: within.schedule(task.name, "key", "secret", delay=1),
            lambda: job.send_signal("go", "secret", within=connection),
        ]
        for call in calls:
            self.assertRaisesRegex(psycopg.Error, "encrypted", call)
            connection.rollback()
        self.assertNotIn("secret", str(sent))
