"""Stores the output of a job."""

import math
from typing import Any

from ._numbers import check_numbers
from ._steps import Caller, Request, Steps
from ._types import Message, RegentError


def output_members(message: Message, ttl: float | None) -> dict[str, Any]:
    """Return the members of a request other than the value."""
    info = message.info
    if not isinstance(info.offset, int):
        raise ValueError("the message has no offset, because its server is too old to store an output")
    check_numbers(ttl=ttl)
    return {
        "partitionId": str(info.partition_id),
        "offset": info.offset,
        "leaseId": info.lease_id,
        "consumerGroup": info.consumer_group,
        "ttlSeconds": None if ttl is None else math.ceil(ttl),
    }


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
