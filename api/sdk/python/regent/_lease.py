"""Processes one popped batch: runs the handlers, renews the lease and sends the acks."""

import asyncio
import inspect
import random
import re
import traceback
from typing import TYPE_CHECKING

import httpx

from ._types import DeadLetter, LeaseLost, Message, RegentError
from ._waiting import Interrupted, interruptible, sleep
from .rest.models.ack_batch_request import AckBatchRequest
from .rest.models.ack_item import AckItem
from .rest.models.pop_response import PopResponse
from .rest.models.popped_message import PoppedMessage
from .rest.types import UNSET

if TYPE_CHECKING:
    from ._consumer import Consumer

_ACK_INTERVAL = 0.1  # how often completed messages are acknowledged while a batch is in progress
_FINAL_ACK_TIMEOUT = 5  # how long an ack may take once the grace period is over
_MAX_BACKOFF = 86_400  # the server takes the delay as 32 bits of milliseconds
_MAX_ERROR_LENGTH = 4000


class Lease:
    """One popped batch, which belongs to a single partition."""

    def __init__(self, consumer: "Consumer", popped: PopResponse):
        self._consumer, self._popped = consumer, popped
        self._pending: list[AckItem] = []
        self._sending = asyncio.Lock()  # held during an ack request, so that acks arrive in order
        self._finished = asyncio.Event()
        self._abandoned = False  # the lease is lost or an ack has failed; no further handler starts
        self._fatal: Exception | None = None
        # If an id occurs twice, a retried ack of its first occurrence would complete the second.
        self._ack_early = len({m.transaction_id for m in popped.messages}) == len(popped.messages)

    async def process(self) -> None:
        """Handle and acknowledge the messages until one fails or the consumer stops."""
        background = asyncio.gather(self._keep_renewing(), self._keep_flushing())
        try:
            last = await self._handle_all()
        finally:
            self._finished.set()
            await background
        self._pending.append(last)
        await self._flush()
        if self._fatal:
            raise self._fatal

    async def _handle_all(self) -> AckItem:
        """Return the ack that ends the lease. After any status but completed the server releases the rest."""
        messages = self._popped.messages
        for m in messages:
            if self._consumer.stop_requested() or self._abandoned:
                return _new_ack(m, "retry")
            # delivery_attempt counts the attempts at the batch's first message.
            ack = await self._handle_one(m, m.delivery_attempt if m is messages[0] else 1)
            if ack.status != "completed" or m is messages[-1]:
                break
            async with self._sending:
                self._pending.append(ack)
            if self._ack_early and messages[0].delivery_attempt > 1:
                await self._flush()  # the next message may have crashed the previous consumer
            await asyncio.sleep(0)  # handlers that never suspend would otherwise block the other tasks
        return ack

    async def _handle_one(self, m: PoppedMessage, attempt: int) -> AckItem:
        consumer = self._consumer
        try:
            if isinstance(m.data, Exception):  # see decode_pop
                raise m.data
            result = await consumer.call_handler(Message(m.data, m))
            if inspect.isawaitable(result):
                await interruptible(result, consumer.canceled)
        except (Exception, asyncio.CancelledError) as error:  # a handler may await a task that was canceled
            if (task := asyncio.current_task()) and task.cancelling() and isinstance(error, asyncio.CancelledError):
                consumer.cancel()  # the event loop is shutting down
            if consumer.canceled.is_set():
                await consumer.report("handler canceled", error, m)
                return _new_ack(m, "retry")
            await consumer.report("handler failed", error, m)
            ack = _new_ack(m, "dlq" if isinstance(error, DeadLetter) else "failed")
            ack.error = _error_text(error)
            if ack.status == "failed":
                ack.default_retry_after_ms = _backoff_ms(consumer.options.backoff, attempt)
            return ack
        return _new_ack(m, "completed")

    async def _keep_flushing(self) -> None:
        while self._ack_early and await sleep(_ACK_INTERVAL, self._finished):
            await self._flush()

    async def _flush(self) -> None:
        """Send the pending acks. Retry until the grace period is over, and always make one attempt."""
        consumer = self._consumer
        async with self._sending:
            if not self._pending or self._abandoned:
                return
            body = AckBatchRequest(acknowledgments=self._pending, consumer_group=consumer.options.group or UNSET)
            self._pending = []
            try:
                response = await consumer.retry(
                    lambda: consumer.request("POST", "/api/v1/ack/batch", json=body.to_dict()),
                    consumer.canceled,
                    _FINAL_ACK_TIMEOUT,
                )
            except (RegentError, httpx.TransportError, Interrupted) as error:
                await self._abandon("ack failed", error)
                self._fatal = None if consumer.canceled.is_set() else error
                return
            for result in response.json():
                if not result["success"]:
                    await self._lost(result["error"])

    async def _keep_renewing(self) -> None:
        seconds = self._consumer.lease_seconds
        path = f"/api/v1/lease/{self._popped.lease_id}/extend"
        while await sleep(seconds / 3, self._finished) and not self._abandoned:
            try:
                request = self._consumer.request("POST", path, json={"seconds": seconds}, timeout=max(seconds / 4, 1))
                if not (await interruptible(request, self._finished)).json()["success"]:
                    await self._lost("it could not be renewed")
            except Interrupted:
                return
            except (RegentError, httpx.TransportError) as error:
                await self._consumer.report("lease renewal failed", error)

    async def _lost(self, reason: str) -> None:
        await self._abandon("lease lost", LeaseLost(f"lease lost on partition {self._popped.partition!r}: {reason}"))

    async def _abandon(self, what: str, error: Exception) -> None:
        if not self._abandoned:
            self._abandoned = True
            await self._consumer.report(what, error)


def _new_ack(m: PoppedMessage, status: str) -> AckItem:
    return AckItem(
        transaction_id=m.transaction_id, partition_id=str(m.partition_id), lease_id=m.lease_id, status=status
    )


def _backoff_ms(first: float, attempt: int) -> int:
    """Return 1, 4, 16 or 64 times first, plus up to 25% of jitter."""
    return int(1000 * min(first * 4 ** min(attempt - 1, 3) * random.uniform(1, 1.25), _MAX_BACKOFF))


def _error_text(error: BaseException) -> str:
    """Return an exception's type and message in a form that PostgreSQL can store."""
    text = str(error) if isinstance(error, DeadLetter) else "".join(traceback.format_exception_only(error)).strip()
    return re.sub("[\0\ud800-\udfff]", "\ufffd", text[:_MAX_ERROR_LENGTH])
