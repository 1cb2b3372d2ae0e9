"""What the synchronous and the asynchronous application of saga_program_test.go share."""

import contextlib
import json
import os
import uuid
from collections.abc import Iterator
from typing import Any, NotRequired, TypedDict

import httpx

from regent import emit

CONFIG: dict[str, Any] = json.loads(os.environ["REGENT_TEST_WORKER"])
WORKER_OPTIONS: dict[str, Any] = {"concurrency": CONFIG["concurrency"], "grace": CONFIG["graceMs"] / 1000}
JOB_TIMEOUTS = {"": None, "timed-": CONFIG["timeoutMs"] / 1000}
# The service holds many calls at once, and httpx is slow if it keeps many idle connections.
LIMITS = httpx.Limits(max_connections=None, max_keepalive_connections=2)
INSERT = "INSERT INTO booked_rows VALUES (%s, %s, %s)"

Part = dict[str, Any]


class Tour(TypedDict):
    trip: int
    stages: list[list[Part]]
    stepTimeoutMs: NotRequired[int]
    receivesBefore: NotRequired[list[int]]


class Leg(TypedDict):
    item: str
    order: str
    trip: int


def own_items(stages: list[list[Part]]) -> list[str]:
    return [part["name"] for stage in stages for part in stage if part["kind"] != "tour"]


def child_tours(tour: Tour) -> list[Part]:
    return [part for stage in tour["stages"] for part in stage if part["kind"] == "tour"]


def tour_of(part: Part, parent: Tour) -> Tour:
    return {**parent, "stages": part["stages"], "receivesBefore": []}


@contextlib.contextmanager
def emitting_run() -> Iterator[str]:
    run = uuid.uuid4().hex
    emit(f"{run} begins")
    try:
        yield run
    finally:
        emit(f"{run} ends")


def step_options(tour: Tour) -> dict[str, Any]:
    return {"retry_limit": 2, "timeout": tour["stepTimeoutMs"] / 1000 if "stepTimeoutMs" in tour else None}
