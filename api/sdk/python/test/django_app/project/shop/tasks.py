import functools
import importlib
import os
import time
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

import django
from django.db import connection, transaction

from regent import DeadLetter, Failure, Message, Postpone, current_job
from regent.django import options, regent

from .models import Note

FRAMEWORK = "django.tasks" if django.VERSION >= (6,) else "django_tasks"
task = importlib.import_module(FRAMEWORK).task


@task
def note(text: str) -> str:
    Note.objects.create(text=text)
    return text.upper()


@task
async def note_async(text: str) -> str:
    await Note.objects.acreate(text=text)
    return text.upper()


def plain_decorator(function: Any) -> Any:
    return functools.wraps(function)(lambda *args: function(*args))


@task
@plain_decorator
async def note_under_a_plain_decorator(text: str) -> str:
    await Note.objects.acreate(text=text)
    return text.upper()


@task
def generate() -> Any:
    yield


@task
def echo(*args: object, **kwargs: object) -> object:
    return args, kwargs


@task
def change(argument: dict[str, object]) -> None:
    argument["loaded"] = object()


@task
def note_once(text: str) -> str:
    with transaction.atomic():
        Note.objects.create(text=text)
        regent.within(connection).ack(current_job().message)
    return text.upper()


@task
def fail_as(user: str) -> None:
    importlib.import_module("sentry_sdk").set_user({"id": user})
    time.sleep(0.1)
    raise KeyError(user)


@task
def chain(text: str) -> None:
    note.enqueue(text)


@task(queue_name="retried", takes_context=True)
def flaky(context: Any, failures: int) -> list[Any]:
    if context.attempt <= failures:
        raise KeyError(f"attempt {context.attempt}")
    return [context.task_result.id, context.task_result.status, context.attempt]


@task(queue_name="retried")
def special(how: str) -> object:
    if how == "postpone":
        raise Postpone(3600)
    if how == "hold":
        raise Postpone(3600, hold="task")
    if how == "exit":
        raise SystemExit(3)
    if how == "dead":
        raise DeadLetter("no use")
    return {"object": object(), "large": "x" * 70_000}[how]


@task
def hold(text: str) -> None:
    """Runs until there is a note "release"."""
    Note.objects.create(text=text)
    while not Note.objects.filter(text="release").exists():
        time.sleep(0.02)


@task(queue_name="limited")
def overrun(asks: bool) -> bool:
    time.sleep(0.02)
    return asks and regent.canceled()


@task
@options(backoff=0)
def disconnect() -> None:
    connection.cursor().execute("SELECT pg_terminate_backend(pg_backend_pid())")


@task
def query(statement: str) -> None:
    connection.cursor().execute(statement)


@task
@options(retry_on=OSError, retry_limit=1)
def retried_query(statement: str) -> None:
    query.call(statement)


failures: list[Failure[Any]] = []


def failed(failure: Failure[Any]) -> None:
    failures.append(failure)


@task(queue_name="retried", takes_context=True)
def hopeless(context: Any) -> None:
    raise OSError(f"last: {context.last_attempt}")


def error_key(error: str) -> str:
    return error


@task(takes_context=True)
@options(retry_on=OSError, retry_limit=1, backoff=0, unique=True, on_failure=failed)
def export(context: Any, user: int, error: str = "") -> Any:
    current_job().set_progress({"attempt": context.attempt})
    if error:
        raise {"busy": OSError, "bug": KeyError, "exit": SystemExit, "interrupt": KeyboardInterrupt}[error](error)
    return context.task_result.id


@options(order_by=lambda customer: customer)
@task
def book(customer: str, amount: int) -> None:
    Note.objects.create(text=f"{customer[:3]} {amount}")


@task
@options(one_run_per=lambda page: page, expires=3600)
def reindex(page: int, version: int) -> int:
    return version


@task(priority=5)
@options(cron="0 6 1 1 *", timezone="Europe/Berlin")
def clean_up() -> None:
    Note.objects.create(text="cleaned up")


@regent.task("reminders", retry_on=OSError)
def remind(user: int, after: timedelta) -> str:
    regent.current_job().set_progress(50)
    return f"{user} {after.days}"


@task
@transaction.atomic
def greet(name: Any) -> str:
    return "Hello, " + str.strip(name)


@regent.task("sockets")
def connect(_: None) -> Any:
    return object()


def undeclared() -> None:
    os._exit(3)


@dataclass
class Invoice:
    customer: str
    amount: int


@regent.task("invoices", order_by=lambda invoice: invoice.customer)
def bill(invoice: Invoice) -> Invoice:
    Note.objects.create(text=f"{invoice.customer} {invoice.amount}")
    return invoice


@regent.task("refresh", one_run_per=str)
async def refresh(page: int) -> None:
    await Note.objects.acreate(text=f"page {page}")


@regent.task("once")
def once(text: str, message: Message) -> str:
    with transaction.atomic():
        Note.objects.create(text=text)
        regent.within(connection).ack(message)
    return text


@regent.task("reports", timeout=timedelta(minutes=5), backoff=timedelta(0), rate_limit=(100, timedelta(minutes=1)))
def report(pages: int, message: Message) -> None:
    regent.set_output(message, pages)
    reported.append(message)


reported: list[Message] = []
