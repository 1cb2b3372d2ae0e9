"""Leaves the jobs of django.tasks that this code does not understand to a newer worker."""

import inspect
import logging
import traceback
from typing import Any

from django.db import Error

from .._core._annotations import read_signature
from .._core._statement import query
from .._core._types import Message
from .._worker._task_failure import REFUSAL_RETRY_MS, Refused, current_rollout, refusal_members
from ._database import execute

_REFUSE = """
SELECT queen.refuse_job_v1(i."partitionId", i."offset", i."leaseId", i.error, i."rolloutSeconds",
                           i."consumerGroup")::text
FROM json_to_record(CAST($1 AS text)::json)
         AS i ("partitionId" uuid, "offset" bigint, "leaseId" text, error text, "rolloutSeconds" integer,
               "consumerGroup" text)"""

_log = logging.getLogger("regent")


def refuse(message: Message, error: BaseException) -> None:
    """Raise Refused, unless the job has waited for long enough."""
    if not (rollout := current_rollout.get()):
        return
    try:
        delay_ms = execute(query(_REFUSE, **refusal_members(message.info, error, rollout)))
    except Error as failure:
        _log.warning("regent: the refusal of a job cannot be stored: %s", failure)
        delay_ms = REFUSAL_RETRY_MS
    if delay_ms:
        raise Refused(delay_ms / 1000, str(error)) from error


def is_mismatch(error: BaseException, function: Any, args: list[Any], kwargs: dict[str, Any]) -> bool:
    """Report whether a call has failed because the function does not take these arguments.

    That is asked only after the call, because a decorator can add or remove arguments.
    """
    code = getattr(inspect.unwrap(function), "__code__", None)
    if not isinstance(error, TypeError) or any(f.f_code is code for f, _ in traceback.walk_tb(error.__traceback__)):
        return False
    try:
        read_signature(function).bind(*args, **kwargs)
    except TypeError:
        return True
    return False
