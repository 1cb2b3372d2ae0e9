"""Gives up the handlers that have outlived the grace period after their timeout or their cancellation."""

import asyncio
import json
import logging
import sys
import threading
import traceback
import types
from collections.abc import Coroutine, Generator
from typing import Any

from .._core._outcome import HandlerTimeout, JobCanceled
from .._django_support import _django_slots
from ..rest.models.popped_message import PoppedMessage
from ._base import WorkerBase
from ._dispatch import Dispatcher
from ._lease import RunningCall
from ._renew import Renewer

_log = logging.getLogger("regent")


class HandlersAbandoned(Exception):
    """Raised by consume if it ends while abandoned handlers are still running.

    Nothing can stop them, and their messages will be delivered again, so end the process. messages has the message of
    each handler, or the first one of its batch.
    """

    __module__ = "regent"

    def __init__(self, messages: list[PoppedMessage]):
        super().__init__(messages)
        self.messages = messages

    def __str__(self) -> str:
        names = (f"message {_quote(m.transaction_id)} of partition {_quote(m.partition)}" for m in self.messages)
        return "abandoned handlers are still running, so end the process: " + ", ".join(names)


def _quote(name: str) -> str:
    return json.dumps(name, ensure_ascii=False)


class Abandoned:
    """The abandoned calls of a worker."""

    def __init__(self, worker: WorkerBase, dispatcher: Dispatcher, renewer: Renewer):
        self._worker = worker
        self._dispatcher = dispatcher
        self._renewer = renewer
        self._calls: list[RunningCall] = []  # they may still be running
        self._too_many: list[RunningCall] = []  # those that reached max_abandoned

    async def add(self, call: RunningCall) -> Exception:
        """Give up a call and return its failure.

        With release_abandoned this returns at once. Otherwise it frees the slot and keeps the lease, until the handler
        returns or the dispatcher lets the partition go.
        """
        worker, lease, options = self._worker, call.lease, self._worker.options
        failure: Exception = HandlerTimeout(f"the handler timed out after {options.timeout:g} s, and was abandoned")
        if call.cancellation.interrupts:
            failure = JobCanceled("the handler went on after the job was canceled, and was abandoned")
        failure.__traceback__ = _waiting_place(call)
        self._calls = [*self.running(), call]
        if len(self._calls) >= (options.max_abandoned or options.concurrency + 10):
            self._too_many = self._calls
            worker.stopping.set()
        lease.call = "abandoned"
        _django_slots.replace_connection(call)
        call.ended.add_done_callback(lambda _: _django_slots.forget(call))
        if worker.lifetime:
            worker.lifetime.note_abandoned()
        await worker.report("handler abandoned", failure, about=call.info)
        if lease.has_turn:
            await self._renewer.confirm(lease)  # from now on, another handler can crash the process
        worker.gate.leave(lease)
        if not options.release_abandoned:
            await asyncio.wait([call.ended, self._dispatcher.set_aside(lease)], return_when=asyncio.FIRST_COMPLETED)
            if not call.ended.done():
                lease.call = "outlived"
        return failure

    def running(self) -> list[RunningCall]:
        return [call for call in self._calls if not call.ended.done()]

    def close(self, canceled: bool) -> HandlersAbandoned | None:
        """Keep the calls from delaying the end of the process, and return the error for consume, if any."""
        running = self.running()
        for call in running:
            call.orphaned = True
            if canceled and call.task:  # if asyncio.run is ending, it does not cancel the task a second time
                call.task.cancel()
        if any(call.task for call in running):
            # When Python exits it closes every coroutine, and one that catches everything in a loop then spins forever.
            # The objects of a daemon thread are spared.
            keeper = threading.Thread(target=lambda _: threading.Event().wait(), args=[running], daemon=True)
            keeper.start()
        if not (calls := running or self._too_many):
            return None
        error = HandlersAbandoned([call.info for call in calls])
        # Tasks and threads that a handler has started can keep the error from being printed, or Python from exiting.
        if not self._worker.lifetime:
            _log.error("regent: %s. If it does not exit, catch HandlersAbandoned and call os._exit.", error)
        return error


@types.coroutine
def until_orphaned(coroutine: Coroutine[Any, Any, None], call: RunningCall) -> Generator[Any]:
    """Await a call's coroutine, but leave it suspended forever if it ignores a cancellation after consume has ended.

    Before asyncio.run returns or raises, it cancels all tasks and waits for them without a limit.
    """
    thrown: BaseException | None = None
    while True:
        try:
            awaited = coroutine.send(None) if thrown is None else coroutine.throw(thrown)
        except StopIteration:
            return
        if call.orphaned and isinstance(thrown, asyncio.CancelledError):
            return
        try:
            thrown = yield awaited
        except BaseException as error:
            thrown = error


def _waiting_place(call: RunningCall) -> types.TracebackType | None:
    """Return a traceback of the call's chain of awaits, followed by the frames of its thread."""
    frames = []
    link: Any = call.coroutine
    while frame := getattr(link, "cr_frame", None) or getattr(link, "gi_frame", None):
        frames.append(frame)
        link = getattr(link, "cr_await", None) or getattr(link, "gi_yieldfrom", None)
    if innermost := sys._current_frames().get(call.thread or 0):
        frames += reversed([frame for frame, _ in traceback.walk_stack(innermost)])
    result = None
    for frame in reversed(frames):
        result = types.TracebackType(result, frame, frame.f_lasti, frame.f_lineno or 0)
    return result
