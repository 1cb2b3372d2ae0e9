"""Tasks with steps, of both kinds."""

import functools
from collections.abc import Iterator
from datetime import timedelta
from typing import Any

from django.db import transaction
from django.utils import timezone
from shop.models import Note
from shop.tasks import task

from regent import ChildFailed, StepFailed
from regent.django import aspawn, aspawn_many, options, regent, spawn, spawn_many

HOUR = 3600


def write(text: str) -> str:
    return str(regent.step(text, lambda: Note.objects.create(text=text).text, transaction=transaction.atomic))


@task
def invert(number: int) -> float:
    return 1 / number


@task
def oversized() -> str:
    return "x" * 70_000


@task
@options(steps=True)
def summarize(name: str, delay: float = HOUR) -> list[Any]:
    def calls() -> Iterator[Any]:
        yield (1,)
        yield {"number": regent.wait_for_signal("number", int, timeout=HOUR)}

    write(name)
    parts = spawn_many(invert, "parts", calls()).results()
    later = invert.using(run_after=timezone.now() + timedelta(seconds=delay))
    return [*parts, spawn(later, "last", number=4).result()]


@task
@options(steps=True)
async def summarize_async() -> list[Any]:
    await regent.astep("note", lambda: Note.objects.acount())
    parts = await (await aspawn_many(invert, "parts", [(1,), (2,)])).results()
    try:
        return [*parts, await (await aspawn(oversized, "large")).result()]
    except ChildFailed as error:
        return [*parts, str(error)]


@task
@options(steps=True)
def nap() -> str:
    regent.sleep("nap", HOUR)
    return str(regent.wait_for_signal("never", timeout=HOUR))


@task
def spell(word: str) -> None:
    for letter in word:
        regent.emit(letter)


@task
@options(steps=True)
async def spell_in_steps(word: str) -> None:
    for letter in word:
        await regent.astep(letter, functools.partial(regent.emit, letter))


@task
@options(steps=True, mailbox=True)
def chat(closes: bool) -> list[str]:
    first = regent.receive("first", str)
    return [first, *regent.close_mailbox(str)] if closes else [first]


IS_DEPLOYED = False


@task
@options(steps=True)
def pay() -> list[bool]:
    answers = [regent.patched("before")] if IS_DEPLOYED else []
    regent.wait_for_signal("go")
    return [*answers, regent.patched("after")]


@task(takes_context=True)
@options(steps=True, retry_limit=1)
def book(context: Any) -> list[Any]:
    def car() -> None:
        Note.objects.create(text="car")
        raise OSError("no car")

    try:
        regent.step("car", car, transaction=transaction.atomic, retry_limit=2)
    except StepFailed as error:
        return [error.error_type, write("undo"), context.last_attempt]
    return []


def release(canceled: Any) -> None:
    write(f"release {canceled.job.journal()[0].name}")


@task
@options(steps=True, on_cancel="pipeline.tasks.release")
def reserve() -> int:
    write("room")
    return regent.wait_for_signal("nights", int)


def release_parts(canceled: Any) -> None:
    write(f"release {[child.output for name in ('parts', 'later') for child in canceled.job.children(name)]}")


@task
@options(steps=True, on_cancel="pipeline.tasks.release_parts")
def assemble() -> None:
    spawn_many(invert, "parts", [(1,), (2,)]).wait()
    regent.wait_for_signal("never")


@task
def lacks_steps() -> None:
    write("never")


@regent.task("square")
def square(number: int) -> int:
    return number * number


@regent.task("sum-of-squares", steps=True)
def sum_of_squares(numbers: list[int]) -> int:
    write("typed")
    return sum(square.spawn_many("squares", numbers).results(timeout=HOUR)) + regent.wait_for_signal("more", int)
