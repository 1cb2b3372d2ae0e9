"""Tells a worker what a handler has done with its message or found out about it, such as an ack of its own."""

from collections.abc import Callable, Iterator

from ..rest.models.popped_message import PoppedMessage
from ._dispatch import Dispatcher
from ._lease import Lease

CAPTURED_LEASE = "regent-captured-job"
"""The lease of every captured job. No database knows such a job, which completes when its function returns."""

dispatchers: set[Dispatcher] = set()
"""Those of the running workers. A context variable would not reach the threads that a handler starts."""

ack_refusals: dict[tuple[str, object], Callable[[], object]] = {}
"""For each running job of a task with steps, by lease and offset, the function that stops it and raises the error."""


def check_own_ack(message: PoppedMessage) -> None:
    """Refuse the ack of a job with steps, because the rest of the job would be lost."""
    if refuse := ack_refusals.get((message.lease_id, message.offset)):
        refuse()


def note_own_ack(message: PoppedMessage) -> None:
    """Record the ack, whose transaction may not commit, in the message's lease if this process is running it."""
    for lease, i in _positions(message):
        lease.own_acks = max(lease.own_acks, i + 1)


def note_cancellation(message: PoppedMessage) -> None:
    """Record that a message has been canceled, so that the error with which its handler ends is no failure."""
    for lease, i in _positions(message):
        lease.canceled = [j == i or lease.has_canceled(j, j + 1) for j in range(len(lease.messages))]


def _positions(message: PoppedMessage) -> Iterator[tuple[Lease, int]]:
    for dispatcher in dispatchers.copy():
        for lease in dispatcher.running.copy().values():
            if lease.id == message.lease_id:
                yield lease, [m["id"] for m in lease.messages].index(str(message.id))
