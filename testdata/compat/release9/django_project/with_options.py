"""A project in one file, written against the Django app of release 9. Its queues have fixed names."""

import io
import os
import signal
import sys
import threading
import time
from typing import Any

import django
from django.conf import settings
from django.core.management import call_command
from django.db import connection
from django.tasks import task
from psycopg.conninfo import conninfo_to_dict

from regent import DeadLetter, Failure, Postpone, current_job

arguments = sys.argv[4:]
database = conninfo_to_dict(os.environ["DATABASE_URL"])
settings.configure(
    DATABASES={
        "default": {"ENGINE": "django.db.backends.postgresql", "NAME": database.pop("dbname"), "OPTIONS": database}
    },
    INSTALLED_APPS=["regent.django"],
    REGENT_OPTIONS={"pool_size": 4},
    TIME_ZONE="Europe/Berlin",
    TASKS={
        "default": {
            "BACKEND": "regent.django.Backend",
            "TASK_OPTIONS": {"__main__.remind": {"cron": "0 6 29 2 *", "args": ["Ada"], "unique": True}},
        }
    },
)
django.setup()

from regent.django import enqueue_many, job_of, options  # noqa: E402

failures: list[Any] = []


def give_up(failure: Failure[Any]) -> None:
    if arguments == ["store"]:
        raise Postpone(0.2)
    failures.append(failure.payload)


@task
@options(retry_limit=3, on_failure=give_up)
def convert(video: str) -> None:
    current_job().set_progress(50)
    raise DeadLetter(video)


@task
@options(unique=True, expires=86400)
def export(user: int, language: str = "en") -> str:
    return f"{user}-{language}"


@task
@options(order_by=lambda city: city)
def deliver(city: str) -> str:
    return city


@task
def remind(name: str) -> str:
    return name


def work(*results: Any, expected_failures: int = 0) -> None:
    """Run the worker command until the results are finished and the hook has run."""

    def stop() -> None:
        for result in results:
            while not result.is_finished or len(failures) < expected_failures:
                time.sleep(0.2)
                result.refresh()
        os.kill(os.getpid(), signal.SIGTERM)

    threading.Thread(target=stop, daemon=True).start()
    call_command("regent_worker", "default", "--grace=60", stdout=io.StringIO())


def store() -> list[str]:
    failed = convert.enqueue("intro.mov")
    work(failed, remind.enqueue("Ben"))
    with connection.cursor() as cursor:
        cursor.execute("SELECT queen.fire_schedule_v1(queue, name) FROM queen.list_schedules_v1('__main__.remind')")
    exports = [export.enqueue(7), *enqueue_many(export, [{"user": 8, "language": "de"}])]
    # The id of a result contains a short key, and the hash of any other.
    return [result.id for result in (failed, *exports, deliver.enqueue("Bonn"), deliver.enqueue("Köln/Süd"))]


def finish(ids: list[str]) -> None:
    failed = convert.get_result(ids[0])
    print(failed.status, failed.attempts, job_of(failed).status().progress, failed.errors[0].exception_class.__name__)
    repeated, fired = enqueue_many(export, [(7, "en"), (8, "de")]), remind.enqueue("Ada")
    print("duplicates", [result.id for result in repeated] == ids[1:3], job_of(fired).duplicate)
    results = [*map(export.get_result, ids[1:3]), *map(deliver.get_result, ids[3:]), fired]
    work(*results, expected_failures=1)
    print("returned", *(result.return_value for result in results))
    print("failure", failures[0].task, failures[0].args)


call_command("migrate", verbosity=0)
if arguments == ["store"]:
    print(*store())
else:
    finish(arguments)
