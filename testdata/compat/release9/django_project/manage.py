"""A project in one file, written against the Django app of release 9."""

import io
import os
import signal
import sys
import threading
import time
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from typing import Any

import django
from django.conf import settings
from django.core.management import call_command
from django.db import transaction
from django.tasks import task
from psycopg.conninfo import conninfo_to_dict

queue, *arguments = sys.argv[3:]
database = conninfo_to_dict(os.environ["DATABASE_URL"])
settings.configure(
    DATABASES={
        "default": {"ENGINE": "django.db.backends.postgresql", "NAME": database.pop("dbname"), "OPTIONS": database}
    },
    INSTALLED_APPS=["regent.django"],
    REGENT_DATABASE="default",
    REGENT_OPTIONS={"pool_size": 4},
    TASKS={
        "default": {
            "BACKEND": "regent.django.Backend",
            "QUEUES": [queue, f"{queue}-early"],
            "OPTIONS": {f"{queue}-early": {"retry_limit": 1, "backoff": 0}},
        }
    },
)
django.setup()

from regent.django import regent  # noqa: E402
from regent.django.testing import run_tasks  # noqa: E402

calls: list[str] = []


@task(queue_name=queue)
def welcome(name: str, greeting: str = "Hello") -> str:
    calls.append(name)
    return f"{greeting}, {name}"


@task(queue_name=f"{queue}-early", takes_context=True)
def divide(context: Any, divisor: int) -> list[int]:
    return [42 // divisor, context.attempt]


@dataclass
class Invoice:
    customer: int
    due: date


@regent.task(f"{queue}-invoices", order_by=lambda invoice: invoice.customer)
def bill(invoice: Invoice) -> str:
    return f"billed {invoice.customer} {invoice.due}"


def work(name: str, *results: Any) -> None:
    """Run the worker command for a queue until the results are finished."""

    def stop() -> None:
        for result in results:
            while not result.is_finished:
                time.sleep(0.2)
                result.refresh()
        os.kill(os.getpid(), signal.SIGTERM)

    threading.Thread(target=stop, daemon=True).start()
    call_command("regent_worker", name, "--concurrency=1", "--grace=60", stdout=io.StringIO())


def store() -> list[str]:
    successful, failed = divide.enqueue(2), divide.enqueue(0)
    work(f"{queue}-early", successful, failed)
    with transaction.atomic():
        low = welcome.using(priority=-10).enqueue("Ada")
        high = welcome.using(priority=10).enqueue("Grace", greeting="Grüß dich")
        later = welcome.using(run_after=datetime.now(UTC) + timedelta(days=1)).enqueue("Edsger")
        billed, canceled = bill.enqueue(Invoice(7, date(2001, 2, 3))), bill.enqueue(Invoice(8, date(2001, 2, 3)))
    canceled.cancel()
    return [successful.id, failed.id, low.id, high.id, later.id, billed.reference, canceled.reference]


def finish(ids: list[str]) -> None:
    successful, failed = (divide.get_result(id) for id in ids[:2])
    low, high, later = (welcome.get_result(id) for id in ids[2:5])
    billed, canceled = (bill.job(reference) for reference in ids[5:])
    print("statuses", *(result.status for result in (successful, failed, low, high, later)))
    in_order = successful.enqueued_at <= successful.started_at <= successful.finished_at
    print("returned", successful.return_value, successful.args, in_order)
    print("failed", failed.attempts, *(error.exception_class_path for error in failed.errors))
    work(queue, low, high)
    print("priorities", low.task.priority, high.task.priority, *sorted(calls))
    print("ran", run_tasks(scheduled=True))
    later.refresh()
    print(low.return_value, high.return_value, later.return_value, billed.wait(), canceled.status().state, sep="; ")


call_command("migrate", verbosity=0)
if arguments == ["store"]:
    print(*store())
else:
    finish(arguments or store())
