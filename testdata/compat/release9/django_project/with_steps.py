"""A project in one file, written against the Django app of release 9. Its queues have fixed names."""

import io
import os
import signal
import sys
import threading
import time
from collections.abc import Callable, Iterator

import django
from django.conf import settings
from django.core.management import call_command
from django.db import transaction
from django.tasks import task
from psycopg.conninfo import conninfo_to_dict

from regent import step, wait_for_signal

arguments = sys.argv[4:]
database = conninfo_to_dict(os.environ["DATABASE_URL"])
settings.configure(
    DATABASES={
        "default": {"ENGINE": "django.db.backends.postgresql", "NAME": database.pop("dbname"), "OPTIONS": database}
    },
    INSTALLED_APPS=["regent.django"],
    REGENT_OPTIONS={"pool_size": 4},
    TASKS={"default": {"BACKEND": "regent.django.Backend", "QUEUES": ["onboarding"]}},
)
django.setup()

from regent.django import job_of, options, spawn_many  # noqa: E402

calls: list[str] = []


@task(queue_name="onboarding")
def greet(name: str) -> str:
    calls.append(name)
    return f"Hello, {name}"


@task(queue_name="onboarding")
@options(steps=True)
def onboard(name: str) -> list[str]:
    def people() -> Iterator[tuple[str]]:
        yield (name,)
        yield (wait_for_signal("colleague", str),)

    step("accounts", lambda: calls.append("accounts"), transaction=transaction.atomic)
    return spawn_many(greet, "greetings", people()).results()


def work(is_done: Callable[[], bool]) -> None:
    def stop() -> None:
        while not is_done():
            time.sleep(0.2)
        os.kill(os.getpid(), signal.SIGTERM)

    threading.Thread(target=stop, daemon=True).start()
    call_command("regent_worker", "onboarding", "--grace=60", stdout=io.StringIO())


def store() -> str:
    result = onboard.enqueue("Zoë")
    work(lambda: "Zoë" in calls)
    return str(result.id)


def finish(result_id: str) -> None:
    job_of(onboard.get_result(result_id)).send_signal("colleague", "Ben")
    work(lambda: onboard.get_result(result_id).is_finished)
    print("returned", *onboard.get_result(result_id).return_value, sep="; ")
    print("called", *calls)


call_command("migrate", verbosity=0)
if arguments == ["store"]:
    print(store())
else:
    finish(*arguments)
