"""Written against the Python client of release 9."""

import contextlib
import os
import sys
import threading
from collections.abc import Iterator
from datetime import timedelta
from queue import SimpleQueue
from typing import Any

import psycopg

from regent import DeadLetter, Failure, Message, Regent

url, token, queue, *arguments = sys.argv[1:]
regent = Regent(url, token=token)
DSN = os.environ["DATABASE_URL"]
DAY = timedelta(days=1)
failures: SimpleQueue[Failure[int]] = SimpleQueue()


def give_up(failure: Failure[int]) -> None:
    failures.put(failure)


@regent.task(f"{queue}-reindex")
def reindex(number: int) -> int:
    return 2 * number


@regent.task(f"{queue}-report", unique=True, priority="high", expires=DAY)
def report(number: int) -> int:
    return 2 * number


@regent.task(f"{queue}-invoice", on_failure=give_up)
def invoice(number: int, message: Message) -> int:
    if number < 0:
        raise DeadLetter("out of stock")
    with psycopg.connect(DSN) as connection:
        regent.within(connection).ack(message)
    return 2 * number


@contextlib.contextmanager
def working() -> Iterator[None]:
    stop = threading.Event()
    thread = threading.Thread(target=lambda: regent.work(stop=stop, no_signals=True))
    thread.start()
    try:
        yield
    finally:
        stop.set()
        thread.join()


def on_report(query: str) -> Any:
    with psycopg.connect(DSN) as connection:
        return connection.execute(query, [report.name]).fetchall()[0]


def store() -> list[str]:
    running = report.enqueue(0)
    on_report("SELECT lease_id FROM queen.pop_v1(%s, p_lease_seconds => 3600)")
    running.cancel()
    invoiced = invoice.enqueue(4)
    with working():
        report.enqueue(1).wait()
        invoiced.wait()
    report.set_schedule("leap", "0 6 29 2 *", args=[3], timezone="Europe/Berlin")
    first = reindex.using(delay=DAY).debounce("clé", 1)
    with psycopg.connect(DSN) as connection:
        second = reindex.using(delay=DAY, within=connection).debounce("clé", 2)
    return [job.reference for job in (first, second, invoiced)]


def finish(references: list[str]) -> None:
    first, second, invoiced = references
    regent.schedules(report.name).fire("leap")
    fired, duplicate = on_report("SELECT reference, duplicate FROM queen.enqueue_v2(%s, '3')")
    last = reindex.using(delay=0.001).debounce("clé", 5)
    print(f"duplicates {duplicate} {last.duplicate}".lower())
    print(f"canceling {report.enqueue(0).canceling}".lower())
    print(f"output pending {invoice.job(invoiced).status().output_pending}".lower())
    invoice.enqueue(-1, headers={"shop": "Köln"})
    jobs = [reindex.job(first), reindex.job(second), report.job(fired), invoice.job(invoiced), invoice.enqueue(6)]
    with working():
        print("outputs", *(job.wait() for job in jobs))
        print("failure", failures.get().headers["shop"])


if arguments == ["store"]:
    print(*store())
else:
    finish(arguments or store())
