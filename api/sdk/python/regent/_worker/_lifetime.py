"""What a worker does differently as one of the processes of a command; see _processes for the other side."""

import contextlib
import logging
import math
import os
import socket
import threading
import time
from typing import Self

from ._subprocesses import kill_group, lead_group

CHANNEL = "REGENT_WORKER_CHANNEL"
"""The variable with the descriptor of the socket to the parent."""

# The lines that the two sides send. ALIVE is followed by the number of seconds within which the next one must come.
# STARTING takes its place while the worker waits for the server.
STARTING, ALIVE, RETIRING, DONE, STOP, FORCE = b"starting", b"alive ", b"retiring", b"done", b"stop", b"force"
# Precedes the first job, so that its crash is not taken for a worker that cannot start.
WORKING = b"working"

_INTERVAL = 0.5

_log = logging.getLogger("regent")


class Channel:
    """One end of the socket. It never blocks."""

    def __init__(self, end: socket.socket):
        self.socket, self.is_closed, self._rest = end, False, b""
        end.setblocking(False)

    def send(self, line: bytes) -> None:
        with contextlib.suppress(OSError):  # the other process has ended
            self.socket.send(line + b"\n")

    def receive(self) -> list[bytes]:
        try:
            data = self.socket.recv(4096)
        except BlockingIOError:
            return []
        except OSError:
            data = b""
        self.is_closed = not data
        *lines, self._rest = (self._rest + data).split(b"\n")
        return lines


class Lifetime:
    """Decides when the process retires. It then starts no job, lets the running ones finish however long that takes,
    and ends, which also ends its abandoned handlers."""

    is_retiring = False
    must_stop = False
    must_cancel = False
    max_silence = 0  # the seconds that the last ALIVE has announced
    _has_worked = False

    def __init__(self, channel: Channel, max_jobs: int | None):
        self._channel, self._jobs_left = channel, max_jobs or math.inf
        self._lock = threading.Lock()
        self._reported = -math.inf

    @classmethod
    def inherit(cls, max_jobs: int | None) -> Self | None:
        """Return the lifetime of this process, or None if no parent has started it. Its own children get none."""
        if (descriptor := os.environ.pop(CHANNEL, None)) is None:
            return None
        os.set_inheritable(int(descriptor), False)
        lead_group()
        return cls(Channel(socket.socket(fileno=int(descriptor))), max_jobs)

    def admit(self) -> bool:
        """Count a call that is about to start, or report that it must not. Any thread can call this."""
        with self._lock:
            if self.is_retiring:
                return False
            if not self._has_worked:
                self._has_worked = True
                self._channel.send(WORKING)
            self._jobs_left -= 1
            if not self._jobs_left:
                self._retire(logging.INFO, "it has run max_jobs")
            return True

    def note_abandoned(self) -> None:
        with self._lock:
            self._retire(logging.WARNING, "a handler ignores its timeout or cancellation")

    def _retire(self, level: int, reason: str) -> None:
        _log.log(level, "regent: process %d ends after its other jobs, because %s", os.getpid(), reason)
        self.is_retiring = True
        self._channel.send(RETIRING)

    def poll(self, longest_lease: float) -> None:
        """Read the parent's orders, and show it that the worker can run. longest_lease is 0 until it has started."""
        lines = self._channel.receive()
        self.must_stop |= STOP in lines or self._channel.is_closed
        self.must_cancel |= FORCE in lines
        if time.monotonic() - self._reported >= _INTERVAL or (longest_lease and not self.max_silence):
            self._reported = time.monotonic()
            # A process that cannot run for this long has lost all its leases, so killing it harms no job.
            self.max_silence = int(2 * longest_lease + 2) if longest_lease else 0
            self._channel.send(ALIVE + b"%d" % self.max_silence if longest_lease else STARTING)

    def end(self, has_handlers: bool) -> None:
        """Report that the worker has ended. Without a parent, end the subprocesses of handlers that still run."""
        self._channel.send(DONE)
        if has_handlers and self._channel.is_closed:
            kill_group(os.getpid())
