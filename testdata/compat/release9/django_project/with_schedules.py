"""A project in one file, written against the Django app of release 9. Its queues have fixed names."""

import io
import os
import signal
import sys
import threading
import time

import django
from django.conf import settings
from django.core.management import call_command
from django.db import connection, transaction
from django.tasks import task
from psycopg.conninfo import conninfo_to_dict

from regent import current_job

arguments = sys.argv[4:]
database = conninfo_to_dict(os.environ["DATABASE_URL"])
settings.configure(
    DATABASES={
        "default": {"ENGINE": "django.db.backends.postgresql", "NAME": database.pop("dbname"), "OPTIONS": database}
    },
    INSTALLED_APPS=["regent.django"],
    REGENT_OPTIONS={"pool_size": 4},
    TIME_ZONE="Europe/Berlin",
    TASKS={"default": {"BACKEND": "regent.django.Backend", "QUEUES": ["letters"]}},
)
django.setup()

from regent.django import job_of, options, regent, set_schedule  # noqa: E402

sent: list[str] = []


@task(queue_name="letters")
def send(name: str, language: str = "en") -> None:
    sent.append(f"{name}-{language}")


@task(queue_name="letters")
@options(unique=True)
def charge(amount: int) -> int:
    with transaction.atomic():
        regent.within(connection).ack(current_job().message)
    return 2 * amount


def store() -> list[str]:
    schedules = [
        set_schedule(send, "leap", "0 6 29 2 *", args=["Zoë"], kwargs={"language": "fr"}),
        set_schedule(charge, "leap", "0 6 29 2 *", args=[3]),
    ]
    return [charge.enqueue(4).id, *(schedule.queue for schedule in schedules)]


def finish(result_id: str, *queues: str) -> None:
    for schedules in map(regent.schedules, queues):
        schedules.fire("leap")
        if schedule := schedules.get("leap"):
            print("fired", schedule.timezone)
    stored, fired = charge.get_result(result_id), charge.enqueue(3)
    print("duplicate", job_of(fired).duplicate)

    def stop() -> None:
        for result in (stored, fired):
            while not (result.is_finished and sent):
                time.sleep(0.2)
                result.refresh()
        os.kill(os.getpid(), signal.SIGTERM)

    threading.Thread(target=stop, daemon=True).start()
    call_command("regent_worker", "letters", "--grace=60", stdout=io.StringIO())
    print("returned", stored.return_value, fired.return_value, "sent", *sent)


call_command("migrate", verbosity=0)
call_command("migrate", "--check", verbosity=0)
if arguments == ["store"]:
    print(*store())
else:
    finish(*arguments)
