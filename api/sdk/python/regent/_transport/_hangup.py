"""Ends the wait of a request from any thread, for which httpx has no function."""

import contextlib
import socket
import threading

from ._httpx_internals import socket_of_caller


class Hangup:
    """Belongs to one request. In httpx, its extension "trace" must be the method trace.

    Only the sending half of the connection is closed. The server then ends the pop, and a response that is already
    under way still arrives, so that its leases can be released.
    """

    possible = False  # the request has revealed its socket
    requested = False

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._socket: socket.socket | None = None  # only while no other request can use it
        self._half_closed: socket.socket | None = None

    def trace(self, event: str, _: object) -> None:
        # The events of HTTP/2, whose connections are shared, have other names.
        if event.startswith("http11.receive_response_headers."):
            self.watch(socket_of_caller() if event.endswith(".started") else None)
        elif event == "http11.response_closed.started" and self._half_closed:
            # The pool would reuse the connection until the server has closed it too. It drops one that is at its end.
            shut_down(self._half_closed, socket.SHUT_RD)

    def watch(self, connection: socket.socket | None) -> None:
        """Take the socket on which the request has been sent, or None when it no longer waits."""
        with self._lock:
            self._socket = connection
            self.possible |= connection is not None
        if self.requested:
            self.request()

    def request(self) -> None:
        """Hang up now, or as soon as the request has been sent."""
        with self._lock:
            self.requested = True
            if self._socket:
                self._half_closed = self._socket
                shut_down(self._socket, socket.SHUT_WR)


def shut_down(connection: socket.socket, how: int) -> None:
    """Use a copy of the socket, because the method shutdown of a TLS socket would also end its decryption."""
    with contextlib.suppress(OSError), socket.fromfd(connection.fileno(), connection.family, connection.type) as plain:
        plain.shutdown(how)
