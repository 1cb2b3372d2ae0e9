"""Written against the Python client of release 9."""

import contextlib
import os
import sys
import threading
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from typing import Any
from uuid import UUID

import psycopg

from regent import DeadLetter, JobFailed, Message, Regent, Task, check
from regent.rest.api.jobs import get_job
from regent.rest.models import Job

url, token, queue, *arguments = sys.argv[1:]
regent = Regent(url, token=token)
LONG_AGO = datetime(2001, 2, 3, 4, 5, 6, 789000, UTC)
calls: dict[str, list[int]] = defaultdict(list)


@dataclass
class Order:
    number: int
    city: str = "Köln/Süd"
    placed: datetime = LONG_AGO
    price: Decimal = Decimal("1.50")
    lines: tuple[UUID, ...] = (UUID(int=7),)


def record(task: str, order: Order) -> Order:
    if order != Order(order.number):
        raise DeadLetter(f"the payload has changed: {order}")
    calls[task].append(order.number)
    return Order(2 * order.number)


def city(order: Order) -> str:
    return order.city


@regent.task(f"{queue}-early", retry_limit=1, backoff=0, timeout=60)
def early(order: Order) -> Order:
    if order.number < 0:
        raise ValueError("out of stock")
    return Order(2 * order.number)


@regent.task(f"{queue}-urgent", concurrency=1, max_concurrency=1, rate_limit=(100, 1), priority="low")
def urgent(order: Order, message: Message) -> Order:
    output = record("urgent", order)
    with psycopg.connect(os.environ["DATABASE_URL"]) as connection:
        regent.within(connection).set_output(message, output)
        regent.within(connection).ack(message)
    return output


@regent.task(f"{queue}-ordered", order_by=city)
def ordered(order: Order) -> Order:
    return record("ordered", order)


@regent.task(f"{queue}-latest", one_run_per=city)
def latest(order: Order) -> None:
    record("latest", order)


@regent.task(f"{queue}-fair", partition_by=city, partition_concurrency=1, partition_rate=(100, 1))
def fair(order: Order) -> Order:
    return record("fair", order)


@contextlib.contextmanager
def working(*tasks: Task[Order, Any]) -> Iterator[None]:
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
    completed, dead = early.enqueue(Order(21)), early.enqueue(Order(-1))
    with working(early), contextlib.suppress(JobFailed):
        completed.wait()
        dead.wait()
    low, canceled = urgent.enqueue(Order(1), id="order-1"), urgent.enqueue(Order(0))
    with psycopg.connect(os.environ["DATABASE_URL"]) as connection:
        high = urgent.enqueue(Order(2), priority="high", within=connection)
        scheduled = fair.enqueue(Order(0), id="order-7", delay=timedelta(days=1), within=connection)
        regent.within(connection).cancel_job(canceled.reference)
    first, second = ordered.enqueue(Order(3)), ordered.enqueue(Order(4))
    replaced, newest = latest.enqueue(Order(5)), latest.enqueue(Order(6))
    due = fair.enqueue(Order(8), at=LONG_AGO)
    return [
        j.reference for j in (completed, dead, canceled, scheduled, low, high, first, second, replaced, newest, due)
    ]


def finish(references: list[str]) -> None:
    completed, dead, canceled, scheduled, low, high, first, second, replaced, newest, due = references
    print("states", *(regent.job(r).status().state for r in (completed, dead, canceled, scheduled, low, first)))
    for reference in (low, high):
        found = check(get_job.sync_detailed(reference, client=regent.rest))
        assert isinstance(found, Job)
        print("priority", found.partition.split("-")[1])
    status = early.job(dead).retry()
    print("failed", status.attempts, "times" if "out of stock" in (status.last_error or "") else status.last_error)
    print("canceled", urgent.job(canceled).cancel().state)
    urgent.enqueue(Order(0), id="order-1")
    replacement = fair.enqueue(Order(7), id="order-7", delay=0.001)
    jobs = [early.job(completed), urgent.job(low), urgent.job(high), ordered.job(first), ordered.job(second)]
    with working(urgent, ordered, latest, fair):
        outputs = [job.wait() for job in (*jobs, replacement, fair.job(due))]
        latest.job(newest).wait()
        latest.job(replaced).wait()
    print("outputs", *(output.number if output == Order(output.number) else output for output in outputs))
    calls["urgent"].sort()
    calls["fair"].sort()
    for task in ("urgent", "ordered", "latest", "fair"):
        print(task, *calls[task])


if arguments == ["store"]:
    print(*store())
else:
    finish(arguments or store())
