"""The reports of a task's dead letters, and the jobs that a worker does not understand."""

import asyncio
import contextlib
import contextvars
import sys
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, field
from typing import Any, Generic, TypeVar

import httpx

from .._core import _http
from .._core._outcome import Postpone
from .._core._types import DeadLetter, RegentError
from .._operations._output import leased_members
from ..rest.models.popped_message import PoppedMessage
from ._lease import error_text
from ._proxy import send_optional

V = TypeVar("V", covariant=True)

HOOKS = ("on_failure", "on_cancel")
"""Each is the option of a task, and after a period ends the name of the task to which the server reports its jobs."""

_REFUSAL_TIMEOUT = 5
REFUSAL_RETRY_MS = 1000
"""The delay of a job that the worker does not understand, if the server cannot be asked."""

NO_STEPS_ERROR = "the job has recorded steps, but this version of the task has none"

current_rollout = contextvars.ContextVar("regent.rollout", default=0)
"""The option rollout of the task that a worker is running, for a function that refuses jobs itself."""


@dataclass(frozen=True)
class Failure(Generic[V]):
    """A job that has become a dead letter; see the option on_failure of Regent.task."""

    payload: V | None
    """None if data does not match the task's type. For a task with arguments, it is a dict of them by name."""
    data: Any
    """The payload as it was decoded from JSON."""
    error: str
    """The first 2000 characters of the last error."""
    reference: str
    """That of the job, for the task's method job."""
    dead_letter_id: str
    """It is the same if the hook runs again for the same failure."""
    headers: dict[str, str] = field(default_factory=dict, compare=False)
    """Those of the job, except for Regent's own."""


@dataclass(frozen=True)
class Cancellation(Generic[V]):
    """A job with steps that is being canceled; see the option on_cancel of Regent.task."""

    payload: V | None
    """As in a Failure, like data, reference and headers."""
    data: Any
    reference: str
    job: Any = field(compare=False)
    """Its JobHandle or AsyncJobHandle, whose journal and children show what has run."""
    headers: dict[str, str] = field(default_factory=dict, compare=False)


def application_headers(headers: Mapping[str, str]) -> dict[str, str]:
    """Return the headers that a failed job passes on to its hook."""
    return {name: value for name, value in headers.items() if not name.startswith("regent-")}


REPORTED = "_regent_reported"
"""The attribute of an error that Django has logged, so that an error tracker does not count it twice."""


def capture(error: BaseException) -> None:
    """Give a job's last error to Sentry if the application uses it.

    From version 3 on, Sentry ignores the log by default. If it does read the log, it drops an exception that it has
    just received in the same thread.
    """
    if sentry := sys.modules.get("sentry_sdk"):
        with contextlib.suppress(Exception):
            sentry.capture_exception(error)


class Undecodable(DeadLetter):
    """The payload of a job does not match its task's type, or the job has steps and its task has none."""


class Refused(Postpone):
    """Leaves a job to another worker. It has done no work, so it returns its token to a rate limit."""


def refusal_members(info: PoppedMessage, error: BaseException, rollout: int) -> dict[str, Any]:
    return leased_members(info) | {"error": error_text(error), "rolloutSeconds": rollout}


async def refusal_delay_ms(request: Callable[..., Awaitable[httpx.Response]], members: dict[str, Any]) -> int:
    """Return for how long a job waits for a newer worker, or 0 if it fails."""
    try:
        async with asyncio.timeout(_REFUSAL_TIMEOUT):
            response = await send_optional(request, "/api/v1/refusals", members)
        return int(response.json()["postponeMs"])
    except RegentError as error:
        # After a conflict, the ack reports the lost lease.
        return 0 if _http.rejected(error) and error.status != 409 else REFUSAL_RETRY_MS
    except httpx.TransportError, TimeoutError:
        return REFUSAL_RETRY_MS
