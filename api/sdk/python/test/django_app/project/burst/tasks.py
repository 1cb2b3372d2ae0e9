"""Many typed tasks, for the tests of a worker's connections."""

import time

from asgiref.sync import sync_to_async
from django.db import connection

from regent.django import regent


def record(what: str) -> None:
    with connection.cursor() as cursor:
        cursor.execute("INSERT INTO events VALUES (%s, pg_backend_pid())", [what])


def hold(_: int) -> None:
    """Keeps its connection until there is an event "release"."""
    print("entered", flush=True)
    record("started")
    with connection.cursor() as cursor:
        while True:
            cursor.execute("SELECT FROM events WHERE what = 'release'")
            if cursor.rowcount:
                return record("finished")
            time.sleep(0.2)


slow = [regent.task(f"slow-{i}", retry_limit=0)(hold) for i in range(15)]
stuck = regent.task("stuck", retry_limit=0, timeout=0.1)(hold)


def meet(kind: int) -> None:
    """Keeps its connection until two jobs of its kind have one."""
    record(f"arrived {kind}")
    with connection.cursor() as cursor:
        while cursor.rowcount < 2:
            time.sleep(0.05)
            cursor.execute("SELECT FROM events WHERE what = %s", [f"arrived {kind}"])
    record("met")


async def meet_async(kind: int) -> None:
    await sync_to_async(meet)(kind)


plain, awaited = regent.task("meet-plain")(meet), regent.task("meet-async")(meet_async)
single = [regent.task(f"meet-single-{i}", concurrency=1)(meet) for i in range(2)]


@regent.task("child", retry_limit=0)
def child(n: int) -> int:
    record("child")
    return n


@regent.task("parent", retry_limit=0)
def parent(n: int) -> None:
    record(f"parent {child.enqueue(n).wait()}")


@regent.task("keeper", retry_limit=0)
def keeper(statement: str) -> None:
    """Waits for a job while it needs its session, and records whether that is still the same."""
    with connection.cursor() as cursor:
        cursor.execute(statement)
        if "cursor" not in statement:
            cursor.close()
        session = connection.connection
        later = child.enqueue(0, delay=3)  # wait leaves the connection alone if the job has already finished
        later.wait()
        record("kept" if connection.connection is session else "closed")
