"""Stores the output of a job."""

import contextlib
import math
from collections.abc import Iterator
from typing import Any

from .._core import _http
from .._core._exchange import Caller, Exchange, Request
from .._core._numbers import check_numbers
from .._core._types import Message, RegentError
from ..rest.models.popped_message import PoppedMessage


class JobResult:
    """What one attempt of a task leaves for its worker to store."""

    may_have_value = True  # the function is not declared to return None
    is_set = False  # it has called set_output
    is_reserved = False  # it has acknowledged the job itself, and announced that the output follows

    def __init__(self) -> None:
        self.members: dict[str, Any] = {}  # output and outputError, as in an ack


# By lease and offset. A context variable would not reach the threads that a function starts.
_results: dict[tuple[str, object], JobResult] = {}


@contextlib.contextmanager
def collecting_result(lease: str, offset: object) -> Iterator[JobResult]:
    """Surround an attempt of a task."""
    try:
        yield _results.setdefault((lease, offset), JobResult())
    finally:
        _results.pop((lease, offset), None)


def result_of(info: PoppedMessage) -> JobResult:
    """Return the result of a message's attempt. If no task is running it, nothing reads that result."""
    return _results.get((info.lease_id, info.offset)) or JobResult()


def reserve_output(info: PoppedMessage) -> bool:
    """Report whether a handler's own ack must reserve the output, and tell its worker."""
    if result := _results.get((info.lease_id, info.offset)):
        result.is_reserved = result.may_have_value and not result.is_set
    return bool(result and result.is_reserved)


def request_reservation(info: PoppedMessage) -> Exchange[None]:
    """Precede a handler's own ack in a transaction of the server."""
    try:
        if reserve_output(info):
            yield Request("/api/v1/outputs/reserve", leased_members(info), repeatable=True)
    except RegentError as error:
        if not _http.rejected(error):  # without a reservation, the worker warns of the lost output
            raise


def leased_members(info: PoppedMessage) -> dict[str, Any]:
    """Return the members of a request that name a leased message."""
    return {
        "partitionId": str(info.partition_id),
        "offset": info.offset,
        "leaseId": info.lease_id,
        "consumerGroup": info.consumer_group,
    }


def output_members(message: Message, ttl: float | None) -> dict[str, Any]:
    """Return the members of a handler's own set_output other than the value, and tell its worker."""
    check_numbers(ttl=ttl)
    result_of(message.info).is_set = True
    return leased_members(message.info) | {"ttlSeconds": None if ttl is None else math.ceil(ttl)}


def set_output(self: Caller, message: Message, value: Any, *, ttl: float | None = None) -> Exchange[None]:
    """Store up to 64 KiB of JSON as the output of a delivered message, in place of any earlier one.

    The job's status has it for ttl seconds, by default a day. It is durable when this returns. If the lease is lost or
    the message is already acknowledged, RegentError has the status 409.
    """
    body = output_members(message, ttl) | {"output": value}
    yield Request("/api/v1/outputs", body, repeatable=True)
