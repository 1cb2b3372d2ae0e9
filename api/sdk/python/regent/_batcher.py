"""Combines the messages of many threads into few pushes."""

from typing import Self

from ._core import _exchange
from ._core._encoding import encode_json
from ._core._exchange import Caller, Exchange
from ._core._headers import with_middleware
from ._core._items import encode_items
from ._core._numbers import check_numbers
from ._core._types import Item, RegentError
from ._operations import _push
from ._operations._collector import Limits, Outcome, PerProcess

_MAX_BYTES = 4 << 20  # the size at which a batch is sent; it is far below the server's limit for a request


class Batcher:
    """Sends a batch when it has size messages or 4 MiB, or linger seconds after its first. Close it to send the rest.

    After a fork, the child sends only the messages that it adds itself.
    """

    def __init__(self, regent: Caller, queue: str, size: int = 500, linger: float = 0.005):
        check_numbers(size=size, unlimited=True)
        check_numbers(linger=linger)
        self._regent, self._queue = regent, queue
        self._collectors = PerProcess(Limits(0, max(size, 1), _MAX_BYTES, linger))
        self._closed = False

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def push(self, item: Item) -> None:
        """Add a message and return when it is durable. An invalid message does not affect the others."""
        if self._closed:
            raise ValueError("the batcher is closed")
        messages = encode_items(self._queue, [item])

        def add() -> Exchange[None]:
            yield from ()
            if self._closed:
                raise ValueError("the batcher is closed")
            message = encode_json(messages[0])
            outcome = self._collectors.get().push(None, message, self._send) or self._send([message])[0]
            if isinstance(outcome, Exception):
                raise outcome

        _exchange.run(self._regent, with_middleware(self._regent._middleware, messages, add()))

    def close(self) -> None:
        """Send the remaining messages and wait for them."""
        self._closed = True
        self._collectors.get().close()

    def _send(self, batch: list[bytes]) -> list[Outcome]:
        """Halve a request that is rejected for its content until the messages that cause this are found."""
        try:
            return list(_exchange.run(self._regent, _exchange.single(_push.request(batch))))
        except _push.ItemsFailed as error:
            return [_push.item_error(result) or result for result in error.results]
        except Exception as error:
            if isinstance(error, RegentError) and error.status in (400, 413) and (half := len(batch) // 2):
                return self._send(batch[:half]) + self._send(batch[half:])
            return [error] * len(batch)
