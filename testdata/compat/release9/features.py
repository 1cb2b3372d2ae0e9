"""Written against the Python client of release 9."""

import contextlib
import os
import sys
import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass

import psycopg

from regent import (
    Batcher,
    ConfigureOptions,
    Cycle,
    Delivery,
    HandlerTimeout,
    Item,
    Message,
    Outgoing,
    PoppedMessage,
    Postpone,
    Regent,
    RetryAfter,
    canceled,
)

url, token, queue = sys.argv[1:]
second, third = f"{queue}-second", f"{queue}-third"
stop = threading.Event()


@dataclass
class Job:
    name: str


@contextlib.contextmanager
def add_tenant(messages: list[Outgoing]) -> Iterator[None]:
    for message in messages:
        message.headers["tenant"] = "acme"
    yield


@contextlib.contextmanager
def print_call(delivery: Delivery) -> Iterator[None]:
    print("attempt", delivery.attempt, *(message.headers["tenant"] for message in delivery.messages))
    yield


regent = Regent(url, token, push_middleware=[add_tenant], handler_middleware=[print_call])

regent.queue(queue).configure(ConfigureOptions(spread_partitions=4))
group = regent.queue(queue).group("app")
group.set_controls(paused=True, max_concurrency=2, rate_limit=(100, 1))
regent.queue(queue).pause()
controls = group.controls()
if controls.paused and controls.queue_paused and controls.rate_limit:
    print("paused", controls.max_concurrency, controls.rate_limit.messages)
regent.queue(queue).resume()
group.set_controls(paused=False, rate_limit=None)

with Batcher(regent, queue) as batcher:
    batcher.push(Item(Job("first"), key="k", headers={"color": "grün"}))
outcomes = [Postpone(0.01), RetryAfter(0.01, "busy")]


def handle(message: Message[Job]) -> None:
    if outcomes:
        raise outcomes.pop(0)
    print(message.value.name, message.info.partition, message.headers["color"])
    with psycopg.connect(os.environ["DATABASE_URL"]) as connection:
        transaction = regent.within(connection)
        print("pushed", transaction.push(second, Item(Job("slow")))[0].status)
        transaction.schedule(second, "later", 0, delay=3600)
        if transaction.cancel(second, "later"):
            transaction.ack(message)
    stop.set()


regent.consume(queue, handle, group="app", backoff=3600, stop=stop, on_error=lambda _error, _message: None)


def wait_for_timeout(_message: Message) -> None:
    while not canceled():
        time.sleep(0.01)


def print_timeout(error: BaseException, _message: PoppedMessage | None) -> None:
    if isinstance(error, HandlerTimeout):
        print("timeout")
        stop.set()


stop.clear()
regent.consume(second, wait_for_timeout, group="app", timeout=0.05, backoff=3600, stop=stop, on_error=print_timeout)
regent.queue(second).group("app").dead_letter("Default", 0, "set aside")
print("redriven", regent.queue(second).redrive(error="set aside").moved)
regent.push(second, Item(Job("next")))


def handle_batch(messages: list[Message[Job]]) -> None:
    print(*(message.value.name for message in messages), messages[0].headers["regent-only-group"])
    stop.set()


stop.clear()
regent.consume_batch(second, handle_batch, group="app", start="earliest", stop=stop)

schedules = regent.schedules(third)
schedules.set("leap", "0 6 29 2 *", 7, timezone="Europe/Berlin", headers={"tenant": "cron"}, paused=True)
schedules.resume("leap")
schedules.pause("leap")
print("schedules", *(f"{s.name} {s.timezone}" for s in schedules.list() if s.paused))
schedules.fire("leap")
if schedules.delete("leap") and not schedules.get("leap"):
    print("deleted")


def add(cycle: Cycle) -> None:
    cycle.put(cycle.messages[0].headers["regent-schedule"], cycle.messages[0].value)
    stop.set()


stop.clear()
stream = regent.stream(third, third)
stream.run(add, stop=stop)
for partition in stream.partitions():
    print("state", stream.open(partition.partition_id).state["leap"])
