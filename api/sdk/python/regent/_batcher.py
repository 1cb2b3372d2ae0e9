"""Combines the messages of many threads into few pushes."""

import os
import threading
import time
from collections import deque
from concurrent.futures import Future
from typing import Self

from . import _push, _steps
from ._encoding import encode_json
from ._headers import sending
from ._items import encode_items
from ._numbers import check_numbers
from ._steps import Caller, Steps
from ._types import Item, RegentError

_MAX_BYTES = 4 << 20  # the size at which a batch is sent; it is far below the server's limit for a request

_Entry = tuple[bytes, Future[None]]


class Batcher:
    """Sends a batch when it has size messages or 4 MiB, or linger seconds after its first. Close it to send the rest.

    After a fork, the child sends only the messages that it adds itself.
    """

    def __init__(self, regent: Caller, queue: str, size: int = 500, linger: float = 0.005):
        check_numbers(size=size, unlimited=True)
        check_numbers(linger=linger)
        self._regent, self._queue, self._size, self._linger = regent, queue, max(size, 1), linger
        self._senders: dict[int, _Sender] = {}  # by process id, because a fork copies neither threads nor free locks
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

        def add() -> Steps[None]:
            yield from ()
            self._sender().add(encode_json(messages[0])).result()

        _steps.run(self._regent, sending(self._regent, messages, add()))

    def close(self) -> None:
        """Send the remaining messages and wait for them."""
        self._closed = True
        self._sender().close()

    def _sender(self) -> "_Sender":
        pid = os.getpid()
        return self._senders.get(pid) or self._senders.setdefault(pid, _Sender(self._regent, self._size, self._linger))


class _Sender:
    """The waiting messages of one process, and the thread that sends them."""

    def __init__(self, regent: Caller, size: int, linger: float):
        self._regent, self._size, self._linger = regent, size, linger
        self._changed = threading.Condition()
        self._waiting: deque[_Entry] = deque()
        self._closed = False
        self._thread: threading.Thread | None = None

    def add(self, message: bytes) -> Future[None]:
        outcome: Future[None] = Future()
        with self._changed:
            if self._closed:
                raise ValueError("the batcher is closed")
            if not self._thread:
                self._thread = threading.Thread(target=self._run, name="regent", daemon=True)
                self._thread.start()
            self._waiting.append((message, outcome))
            self._changed.notify()
        return outcome

    def close(self) -> None:
        with self._changed:
            self._closed = True
            self._changed.notify()
        if self._thread:
            self._thread.join()

    def _run(self) -> None:
        while batch := self._take():
            self._send(batch)

    def _take(self) -> list[_Entry]:
        """Wait for the next batch, which is empty once the sender is closed and has sent everything."""
        batch: list[_Entry] = []
        with self._changed:
            self._changed.wait_for(lambda: self._waiting or self._closed)
            deadline, size = time.monotonic() + self._linger, 0
            while len(batch) < self._size and size < _MAX_BYTES:
                self._changed.wait_for(lambda: self._waiting or self._closed, deadline - time.monotonic())
                if not self._waiting:
                    break
                batch.append(self._waiting.popleft())
                size += len(batch[-1][0])
        return batch

    def _send(self, batch: list[_Entry]) -> None:
        """Halve a request that is rejected for its content until the messages that cause this are found."""
        errors: list[Exception | None] = [None] * len(batch)
        try:
            _steps.run(self._regent, _push.send(b"[" + b",".join(message for message, _ in batch) + b"]", len(batch)))
        except _push.ItemsFailed as error:
            errors = [_push.item_error(result) for result in error.results]
        except Exception as error:
            if isinstance(error, RegentError) and error.status in (400, 413) and (half := len(batch) // 2):
                self._send(batch[:half])
                self._send(batch[half:])
                return
            errors = [error] * len(batch)
        for (_, outcome), failure in zip(batch, errors, strict=True):
            if failure:
                outcome.set_exception(failure)
            else:
                outcome.set_result(None)
