"""The values and errors that the clients exchange with an application."""

import contextvars
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any, Generic, Literal, TypeVar, cast

from ..rest.models.popped_message import PoppedMessage
from ._reference import build_reference

V = TypeVar("V", default=Any)

_RECORD_HEADERS = frozenset(["regent-encoding", "regent-kafka-headers", "regent-kafka-key", "regent-timestamp"])

step_attempt = contextvars.ContextVar[tuple[PoppedMessage, bool] | None]("regent.step_attempt", default=None)
"""Inside a step with its own retry_limit, the job's message and whether the step has no retry left."""


class RegentError(Exception):
    """An error response from the server.

    status is the HTTP status and code a stable identifier such as QN404. If retryable is true, the
    same request may succeed later; after is the number of seconds that the server asks to wait.
    """

    _is_proxy_refusal = False
    _invalid = ""  # the field that the server names as the cause

    @property
    def _is_log(self) -> bool:
        """Whether a definition was refused because its queue is a log."""
        return (self.status, self._invalid) == (409, "kind")

    def __init__(self, text: str, status: int, code: str = "", retryable: bool = False, after: float = 0):
        super().__init__(f"{text} ({status} {code})".strip())
        self.text, self.status, self.code, self.retryable, self.after = text, status, code, retryable, after

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (self.text, self.status, self.code, self.retryable, self.after), vars(self)


class DeadLetter(Exception):
    """Raised by a handler to dead-letter the message without further attempts."""


class LeaseLost(Exception):
    """Reported when a lease ended before its messages were acknowledged. The server redelivers them."""


class RolledBack(Exception):
    """A transaction or a stream cycle changed nothing.

    reason is duplicate, ack_rejected or kv_precondition for a transaction, and QN404 or QN409 for a cycle.
    """

    def __init__(self, text: str, reason: str = ""):
        super().__init__(text)
        self.reason = reason


Priority = Literal["high", "normal", "low"]
"""Decides which messages of an unordered queue start first. It cannot be combined with a partition."""


@dataclass
class Item:
    """One message to push. A missing id is generated, so that a retried push stores nothing twice."""

    value: Any
    partition: str | None = None
    id: str | None = None
    key: str | None = None
    headers: Mapping[str, str] | None = None
    priority: Priority | None = None


@dataclass
class Message(Generic[V]):
    """A delivered message: its decoded payload and its metadata.

    A handler whose parameter is annotated as Message[T] receives the payload as a T.

    attempt is 1 when this message is handled for the first time, and rises with each retry.
    info.delivery_attempt is that number for the first message of the batch.

    For a task, info.transaction_id is the id that the job was enqueued with, even after a redrive.
    """

    value: V
    info: PoppedMessage
    attempt: int = 1
    queue: str = field(default="", compare=False)
    _stored_id: str = field(default="", compare=False, repr=False)  # that of the message, if info has that of the job

    # The server's response to the step's error that has ended this attempt. Without an annotation, it is no field.
    _step_retry = cast("dict[str, Any] | None", None)
    _step_holds = cast("tuple[BaseException, ...]", ())  # the errors of steps whose holds have been set

    @property
    def reference(self) -> str:
        """Identifies the message as a job, for the method job of a client or a task."""
        info = self.info
        return build_reference(self.queue, info.partition, stored_id(self), str(info.offset))

    @property
    def headers(self) -> dict[str, str]:
        """The headers that the message was pushed with, which may be empty.

        Those that stand for parts of a Kafka record are only in info.headers, so that they are not passed on.
        """
        headers = self.info.headers or {}
        if _RECORD_HEADERS.isdisjoint(headers):
            return headers
        return {name: value for name, value in headers.items() if name not in _RECORD_HEADERS}

    @property
    def last_attempt(self) -> bool:
        """Whether the job has no retry left, so that an error makes it a dead letter. Only a task's queue tells.

        Inside a step with its own retry_limit, it says whether that step has none left.
        """
        step = step_attempt.get()
        return step[1] if step and step[0] is self.info else bool(self.info.last_attempt)


def job_id(transaction_id: str, headers: Mapping[str, str] | None) -> str:
    """Return the id with which a job was enqueued. A redrive gives its message another one."""
    original = (headers or {}).get("regent-original-transaction-id") if transaction_id.startswith("dlq:") else None
    return original or transaction_id


def as_job(message: Message[V]) -> Message[V]:
    """Give a task's message the id of its job."""
    info = message.info
    message._stored_id, info.transaction_id = info.transaction_id, job_id(info.transaction_id, message.headers)
    return message


def stored_id(message: Message) -> str:
    """Return the id by which the server knows a message."""
    return message._stored_id or message.info.transaction_id


Handler = Callable[[Message], object]
"""Processes one message. If it returns an awaitable, that is awaited."""

ErrorHook = Callable[[BaseException, PoppedMessage | None], object]
"""Receives an error that a consumer recovers from, with the message if its handler failed."""
