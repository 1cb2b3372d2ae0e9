"""Calls a handler that has batches, typed payloads, middleware or a timeout. The runner calls a plain one itself."""

import asyncio
import contextlib
import contextvars
import inspect
import time
from collections.abc import Awaitable, Coroutine
from typing import TYPE_CHECKING, Any

from ._decoders import decoder, handler_value_type
from ._lease import Lease
from ._middleware import Delivery
from ._outcome import time_limit
from ._types import DeadLetter, Message
from .rest.models.popped_message import PoppedMessage

if TYPE_CHECKING:
    from ._options import Options
    from ._worker import Worker


class Calls:
    """Calls the handler for the messages of a lease from start to before end."""

    def __init__(self, options: "Options", *, batches: bool = False):
        self.batches = batches  # a call may have a whole lease
        value_type = handler_value_type(options.handle) if options.value_type is None else options.value_type
        self._decode = None if value_type is Any else decoder(value_type)
        self.plain = not (batches or self._decode or options.timeout or options.middleware)

    async def handle(self, worker: "Worker", lease: Lease, start: int, end: int, attempt: int) -> None:
        messages = self._messages(lease, start, end, attempt)
        await self._surround(worker, messages, messages if self.batches else messages[0])

    def _messages(self, lease: Lease, start: int, end: int, attempt: int) -> list[Message]:
        infos = map(PoppedMessage.from_dict, lease.messages[start:end])
        return [Message(self._value(info.data), info, attempt) for info in infos]

    def _value(self, data: Any) -> Any:
        if isinstance(data, Exception):  # see decode_pop
            raise data
        try:
            return self._decode(data) if self._decode else data
        except (ValueError, TypeError, ArithmeticError) as error:
            raise DeadLetter(f"the payload cannot be decoded: {error}") from error

    async def _surround(self, worker: "Worker", messages: list[Message], argument: object) -> None:
        """Call the handler inside the middleware and the timeout. It is always awaited, to keep the order."""
        options = worker.options
        delivery = Delivery(options.queue, options.group, messages, messages[0].attempt)

        async def finish(result: Awaitable[object], stack: contextlib.ExitStack, end: float | None) -> None:
            with stack:
                async with asyncio.timeout(None if end is None else end - time.monotonic()):
                    await worker.canceled.limit(result)

        def start() -> Coroutine[Any, Any, None] | None:
            with contextlib.ExitStack() as stack:
                for layer in options.middleware:
                    stack.enter_context(layer(delivery))
                end = stack.enter_context(time_limit(options.timeout)) if options.timeout else None
                if inspect.isawaitable(result := options.handle(argument)):
                    return finish(result, stack.pop_all(), end)
            return None

        # Middleware must begin and end in one context, and the handler must see the variables that it sets there.
        if inspect.iscoroutinefunction(options.handle):
            if rest := start():
                await rest
        else:  # it can still return an awaitable, as a lambda around an async function does
            context = contextvars.copy_context()
            if rest := await worker.call_handler(context.run, start):
                await asyncio.create_task(rest, context=context)
