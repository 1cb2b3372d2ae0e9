"""Written against the Python client of release 9."""

import contextlib
import os
import sys
import threading
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from queue import SimpleQueue
from typing import Any

import psycopg

from regent import Failure, JobFailed, Postpone, Regent

url, token, queue, *arguments = sys.argv[1:]
regent = Regent(url, token=token)
schedules = regent.schedules(f"{queue}-periodic")
DAY = timedelta(days=1)


@dataclass
class Order:
    number: int
    city: str = "Köln/Süd <&>"
    price: float = 1.5


finishing = threading.Event()
failures: SimpleQueue[Failure[Order]] = SimpleQueue()


def give_up(failure: Failure[Order]) -> None:
    if not finishing.is_set():
        raise Postpone(0.2)
    failures.put(failure)


@regent.task(f"{queue}-convert", on_failure=give_up, retry_on=(OSError,), max_backoff=60, rollout=60)
def convert(order: Order) -> None:
    regent.current_job().set_progress(order.number)
    if order.number < 0:
        raise ValueError("out of stock")


@regent.task(f"{queue}-unique", unique=True, expires=DAY)
def unique(order: Order) -> int:
    return 2 * order.number


@regent.task(f"{queue}-by-city", unique=lambda order: order.city)
def by_city(order: Order) -> int:
    return 2 * order.number


@regent.task(f"{queue}-periodic", cron="0 6 29 2 *", timezone="Europe/Berlin", unique=True)
def periodic() -> None:
    pass


@contextlib.contextmanager
def working(*tasks: Any) -> Iterator[None]:
    worker, stop = regent.worker(), threading.Event()
    for task in tasks:
        worker.add(task)
    thread = threading.Thread(target=lambda: worker.run(stop=stop, no_signals=True))
    thread.start()
    try:
        yield
    finally:
        stop.set()
        thread.join()


def store() -> list[str]:
    completed, dead = convert.enqueue_many([Order(21), Order(-1)])
    with working(convert, periodic), contextlib.suppress(JobFailed):
        periodic.enqueue().wait()
        completed.wait()
        dead.wait()
    schedules.pause("cron")
    schedules.fire("cron")
    expired = unique.enqueue(Order(0), expires_at=datetime(2001, 2, 3, tzinfo=UTC))
    first = unique.enqueue(Order(1))
    with psycopg.connect(os.environ["DATABASE_URL"]) as connection:
        second = unique.enqueue(Order(2), within=connection)
        third, _ = unique.using(within=connection).enqueue_many([Order(3), unique.prepare(Order(4), delay=DAY)])
    keyed = unique.enqueue(Order(5), unique_key="clé")
    by_city.enqueue(Order(6))
    return [job.reference for job in (completed, dead, expired, first, second, third, keyed)]


def finish(references: list[str]) -> None:
    completed, dead, expired, *waiting = references
    for ended in (convert.job(completed).status(), convert.job(dead).status()):
        if ended.worker and ended.started_at and ended.finished_at:
            print("ended", ended.state, ended.attempts, ended.progress)
    if (status := unique.job(expired).status()).expired and unique.job(waiting[0]).status().expires_at:
        print("expired", status.state)

    with psycopg.connect(os.environ["DATABASE_URL"]) as connection:
        repeated = [unique.enqueue(Order(1), within=connection)]
    repeated += unique.enqueue_many(map(Order, (2, 3, 4, 7)))
    repeated.append(unique.enqueue(Order(0), unique_key="clé"))
    of_city, fired = by_city.enqueue(Order(0)), periodic.enqueue()
    print("duplicates", *(str(job.duplicate).lower() for job in (*repeated, of_city, fired)))

    finishing.set()
    with working(convert, unique, by_city, periodic):
        print("outputs", *(unique.job(reference).wait() for reference in waiting), of_city.wait())
        fired.wait()
        failure = failures.get()
    if failure.payload == Order(-1) and "out of stock" in failure.error and failure.dead_letter_id:
        print("failure", convert.job(failure.reference).status().state)
    if (schedule := schedules.get("cron")) and schedule.paused:
        print("paused", schedule.cron, schedule.timezone)
    # Order 1 was repeated in a transaction, so it can have a second run.
    print("duplicate", str(unique.enqueue(Order(2)).duplicate).lower())


if arguments == ["store"]:
    print(*store())
else:
    finish(arguments or store())
