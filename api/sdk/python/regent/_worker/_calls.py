"""Turns the messages of a lease into the argument of a handler."""

from typing import Any

from .._core._decoders import decoder, handler_value_type
from .._core._types import DeadLetter, Message, as_job
from .._operations._output import collecting_result
from ..rest.models.popped_message import PoppedMessage
from ._call import Call, CallingWorker, Outcome, Result
from ._controls import HOLD_TIME
from ._lease import Lease
from ._options import Options
from ._output import deliver
from ._task_failure import NO_STEPS_ERROR, Undecodable


class Calls:
    """Calls the handler for the messages of a lease from start to before end."""

    def __init__(self, options: Options, *, batches: bool = False):
        self.batches = batches  # a call may have a whole lease
        self._queue, self._read = options.queue, options.read
        if not self._read:
            value_type = handler_value_type(options.handle) if options.value_type is None else options.value_type
            decode = None if value_type is Any else decoder(value_type)
            self._read = (lambda data, _: decode(data)) if decode else None
        self._mismatch = Undecodable if options.rollout else DeadLetter

    async def handle(self, worker: CallingWorker, lease: Lease, start: int, end: int, attempt: int) -> Result:
        messages = self._messages(lease, start, end, attempt)
        if not worker.options.retries:  # it is no task
            return await self._call(worker, lease, start, messages, messages if self.batches else messages[0])
        if worker.options.refuses_journals and lease.messages[start].get("hasJournal"):
            raise self._mismatch(NO_STEPS_ERROR)
        with collecting_result(lease.id, messages[0].info.offset) as result:
            failure = await self._call(worker, lease, start, messages, as_job(messages[0]))
        if failure is None:
            await deliver(worker, lease, start, result)
        return failure

    def _messages(self, lease: Lease, start: int, end: int, attempt: int) -> list[Message]:
        infos = map(PoppedMessage.from_dict, lease.messages[start:end])
        return [Message(self._value(info), info, attempt, self._queue) for info in infos]

    def _value(self, info: PoppedMessage) -> Any:
        if isinstance(data := info.data, Exception):  # see decode_pop
            raise data
        try:
            return self._read(data, info.headers or {}) if self._read else data
        except (ValueError, TypeError, ArithmeticError) as error:
            raise self._mismatch(f"the payload cannot be decoded: {error}") from error

    async def _call(
        self, worker: CallingWorker, lease: Lease, start: int, messages: list[Message], argument: object
    ) -> Result:
        lease.reads = 0
        while True:
            result = await Call(worker, lease, start, messages, argument).run()
            if result is Outcome.STALE:
                await worker.controls.refresh(HOLD_TIME)
                lease.reads += 1
            elif result is not Outcome.EXPIRING:
                return result
            elif not await worker.renewer.confirm(lease):
                return Outcome.REFUSED
