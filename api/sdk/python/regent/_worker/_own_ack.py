"""Tells a worker that a handler has acknowledged a message itself, in a transaction that may or may not commit."""

from collections.abc import Iterator

from ..rest.models.popped_message import PoppedMessage
from ._dispatch import Dispatcher
from ._lease import Lease

CAPTURED_LEASE = "regent-captured-job"
"""The lease of every captured job. No database knows such a job, which completes when its function returns."""

dispatchers: set[Dispatcher] = set()
"""Those of the running workers. A context variable would not reach the threads that a handler starts."""


def note_own_ack(message: PoppedMessage) -> None:
    """Record the ack in the message's lease, if a worker of this process is running it."""
    for lease, i in _positions(message):
        lease.own_acks = max(lease.own_acks, i + 1)


def _positions(message: PoppedMessage) -> Iterator[tuple[Lease, int]]:
    for dispatcher in dispatchers.copy():
        for lease in dispatcher.running.copy().values():
            if lease.id == message.lease_id:
                yield lease, [m["id"] for m in lease.messages].index(str(message.id))
