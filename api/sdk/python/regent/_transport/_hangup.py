"""Ends the wait of a blocking request from another thread, for which httpx has no function."""

import contextlib
import socket
import threading
from typing import Any


class Hangup:
    """Belongs to one request, as its extension "trace". It has an effect only if a BlockingPool sends the request.

    Only the sending half of the connection is closed. The server then ends the pop, and a response that is already
    under way still arrives, so that its leases can be released.
    """

    possible = False  # the request has revealed its socket
    requested = False

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._has_begun = self._is_waiting = False
        self._socket: socket.socket | None = None

    def begin(self, reused: socket.socket | None) -> None:
        """Take the socket that the request will use unless it opens another. No other request may share it."""
        self._has_begun, self._socket = True, reused

    def __call__(self, event: str, details: dict[str, Any]) -> None:
        if event.endswith((".connect_tcp.complete", ".connect_unix_socket.complete", ".start_tls.complete")):
            self._socket = socket_of(details["return_value"])
        elif self._has_begun and self._socket and event.startswith("http11.receive_response_headers."):
            with self._lock:
                self.possible, self._is_waiting = True, event.endswith(".started")
            if self.requested:
                self.request()

    def request(self) -> None:
        """Hang up now, or as soon as the request has been sent."""
        with self._lock, contextlib.suppress(OSError):
            self.requested = True
            if self._is_waiting and self._socket:
                socket.socket.shutdown(self._socket, socket.SHUT_WR)  # that of a TLS socket would end its decryption


def socket_of(network_stream: Any) -> socket.socket | None:
    """A mock may have no network stream, or one without a socket."""
    found = network_stream and network_stream.get_extra_info("socket")
    return found if isinstance(found, socket.socket) else None
