"""Ends the wait of a worker's request at the server, for which httpx has no function."""

import contextlib
import socket
import threading
from typing import Any

WORKER = "regent.worker"
"""The extension that marks a worker's request. Its value is the request's Hangup."""


class Hangup:
    """Belongs to one request, and has an effect only if one of the client's own pools sends that.

    Only the sending half of the connection is closed. The server then ends the pop, and a response that is already
    under way still arrives, so that its leases can be released.
    """

    possible = False  # the request has revealed its socket
    requested = False
    stream: Any = None
    """The request's network stream. A pool sets it to the one that will be used unless httpx opens another."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._socket: socket.socket | None = None  # only while the request waits for its response

    def trace(self, event: str, details: dict[str, Any]) -> None:
        """Follow a request as its extension "trace"."""
        if event.endswith((".connect_tcp.complete", ".connect_unix_socket.complete", ".start_tls.complete")):
            self.stream = details["return_value"]
        elif self.stream and event.startswith("http11.receive_response_headers."):
            with self._lock:
                self._socket = self.stream.get_extra_info("socket") if event.endswith(".started") else None
                self.possible |= self._socket is not None
            if self.requested:
                self.request()

    async def trace_async(self, event: str, details: dict[str, Any]) -> None:
        """Also hang up after a cancellation. httpx only closes the socket, which a handler's fork would keep open."""
        if self.stream and event.startswith("http11.") and event.endswith(".failed"):
            _stop_sending(self.stream.get_extra_info("socket"))
        self.trace(event, details)

    def request(self) -> None:
        """Hang up now, or as soon as the request has been sent."""
        with self._lock:
            self.requested = True
            _stop_sending(self._socket)


def _stop_sending(own: socket.socket | None) -> None:
    """Use a copy of the socket, because the method shutdown of a TLS socket would also end its decryption."""
    if own:
        with contextlib.suppress(OSError), socket.fromfd(own.fileno(), own.family, own.type) as plain:
            plain.shutdown(socket.SHUT_WR)
