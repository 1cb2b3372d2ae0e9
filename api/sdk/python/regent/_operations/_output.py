"""Stores the output of a job."""

import math
from typing import Any

from .._core._numbers import check_numbers
from .._core._steps import Caller, Request, Steps
from .._core._types import Message, RegentError
from ..rest.models.popped_message import PoppedMessage


def leased_members(info: PoppedMessage) -> dict[str, Any]:
    """Return the members of a request that name a leased message."""
    if not isinstance(info.offset, int):
        raise ValueError("the message has no offset, because its server is too old to store an output")
    return {
        "partitionId": str(info.partition_id),
        "offset": info.offset,
        "leaseId": info.lease_id,
        "consumerGroup": info.consumer_group,
    }


def output_members(message: Message, ttl: float | None) -> dict[str, Any]:
    """Return the members of a request other than the value."""
    check_numbers(ttl=ttl)
    return leased_members(message.info) | {"ttlSeconds": None if ttl is None else math.ceil(ttl)}


def explain_no_output(message: Message, reason: str) -> Steps[None]:
    """Store why a task's result cannot be stored."""
    yield Request("/api/v1/outputs", leased_members(message.info) | {"output": None, "error": reason}, repeatable=True)


def set_output(self: Caller, message: Message, value: Any, *, ttl: float | None = None) -> Steps[None]:
    """Store up to 64 KiB of JSON as the output of a delivered message, in place of any earlier one.

    The job's status has it for ttl seconds, by default a day. It is durable when this returns. If the lease is lost or
    the message is already acknowledged, RegentError has the status 409.
    """
    try:
        yield Request("/api/v1/outputs", output_members(message, ttl) | {"output": value}, repeatable=True)
    except RegentError as error:
        if error.status == 404:
            raise RegentError("the server does not support outputs; upgrade it", 501, "unsupported") from None
        raise
