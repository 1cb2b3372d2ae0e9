"""The state of one lease, and the acks for it."""

import asyncio
import re
import traceback
from typing import Any

from ._types import DeadLetter

_MAX_ERROR_LENGTH = 4000

Popped = dict[str, Any]
"""A message as the server sent it. It becomes a PoppedMessage only when its handler starts."""

Ack = dict[str, Any]
"""An item of an ack request."""


class Lease:
    """One popped batch, which belongs to a single partition. Times are those of time.monotonic."""

    def __init__(self, messages: list[Popped], separate: bool, ahead: bool, received: float):
        self.id: str = messages[0]["leaseId"]
        self.partition: str = messages[0]["partitionId"]
        self.messages, self.received = messages, received
        self.separate = separate  # the server marked the response with separateLeases, and so accepts acks by offset
        self.ahead = ahead  # the pop had leaseAhead, so the lease may wait for a slot
        # If a transaction id occurs twice, the batch cannot be acknowledged in parts, because a retried ack of the
        # first occurrence would complete the second.
        self.distinct = len({m["transactionId"] for m in messages}) == len(messages)
        # A first message that has been delivered before may have crashed a consumer.
        self.redelivered: bool = messages[0]["deliveryAttempt"] > 1

        # An expiry counts toward the queue's maxDeliveries if the lease was not taken ahead or has been extended.
        self.counts = not ahead
        self.holds_slot = False
        self.completed = 0  # the number of messages whose handler has succeeded
        self.finished = False  # no further handler will run
        self.ending: Ack | None = None  # for the first message that is not completed, if the lease ends early
        self.abandoned = False  # the lease is lost or an ack has failed; nothing more is started or sent
        self.superseded = False  # a later lease has shown all these messages to be done
        self.self_acked = False  # the handler commits the acks of the messages that it completes
        self.own_acks = 0  # the number of messages that the handler has acknowledged, perhaps without committing

        self.sent = 0  # the number of completed messages that have been put in a request
        self.due = False  # there may be more to send
        self.sending = False  # a request is in flight
        self.answered: asyncio.Event | None = None  # set when nothing is due or in flight

        self.renewed = received
        self.renewing = False
        # The message whose handler the renewer has seen, since when, and the running time of the next warning.
        self.watch = (-1, 0.0, 0.0)

    def follows(self, earlier: "Lease") -> bool:
        """Report whether this lease begins after the end of an earlier lease of its partition."""
        first, last = self.messages[0].get("offset"), earlier.messages[-1].get("offset")
        return first is not None and last is not None and first > last

    def passed_by_own_ack(self) -> bool:
        """Report whether the handler's own ack can be the reason why the server no longer accepts the lease."""
        return self.own_acks == len(self.messages) or self.own_acks > self.completed

    def ack(self, index: int, status: str, **members: object) -> Ack:
        """Return an ack for one of the messages."""
        ids = {"transactionId": self.messages[index]["transactionId"], "partitionId": self.partition}
        if self.separate:  # after a handler's own ack, a repeated id would match the wrong message
            ids["offset"] = self.messages[index]["offset"]
        return {**ids, "leaseId": self.id, "status": status, **members}

    def unstarted_ack(self) -> Ack:
        """Return the ack that releases the whole lease without counting a delivery attempt."""
        return self.ack(0, "retry", unstarted=True)


def error_text(error: BaseException) -> str:
    """Return an exception's type and message in a form that PostgreSQL can store."""
    text = str(error) if isinstance(error, DeadLetter) else "".join(traceback.format_exception_only(error)).strip()
    return re.sub("[\0\ud800-\udfff]", "\ufffd", text[:_MAX_ERROR_LENGTH])
