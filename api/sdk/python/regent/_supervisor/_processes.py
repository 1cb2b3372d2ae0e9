"""Runs the current command again in several child processes, and replaces those that end.

The children are not forks, so they share no thread, lock or connection with the parent. _lifetime is their side.
"""

import argparse
import logging
import math
import os
import socket
import subprocess
import sys
import time

from .._worker._lifetime import ALIVE, CHANNEL, FORCE, RETIRING, STOP, Channel
from ._signals import Signals

_POLL_INTERVAL = 0.05
_FIRST_DELAY = 0.1
_MAX_DELAY = 10  # of a replacement; after a process that has run for as long, the delay is the first again
_KILL_AFTER = 4  # seconds after the second signal, which is just before the parent itself must end
# Retiring processes delay their replacements once there are twice as many processes as wanted. Their jobs may be
# waiting for others, so one is started anyway when none has taken jobs for this long.
_MAX_PAUSE = 60

_log = logging.getLogger("regent")


def add_arguments(parser: argparse.ArgumentParser) -> None:
    """Add the options that the worker commands with and without Django share."""
    for name, text in (
        ("--max-running", "how many jobs of all tasks run at once in each process; by default 20"),
        ("--processes", "run this many worker processes, and replace one that dies or has a handler that does not end"),
        ("--max-jobs", "replace a process after this many jobs"),
    ):
        parser.add_argument(name, type=positive, help=text)


def positive(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"must be a whole number of at least 1, not {text!r}")
    return int(text)


class _Process:
    is_ready = False  # its worker has started
    is_retiring = False

    def __init__(self) -> None:
        ours, theirs = socket.socketpair()
        with theirs:
            self.process = subprocess.Popen(
                [sys.executable, *sys.orig_argv[1:]],
                env=os.environ | {CHANNEL: str(theirs.fileno())},
                pass_fds=[theirs.fileno()],
                stdin=subprocess.DEVNULL,
            )
        self.channel, self.began = Channel(ours), time.monotonic()
        # Polls are counted instead of seconds, so that a suspension of all processes is not taken for a hang.
        self._polls_left = math.inf

    def has_ended(self) -> bool:
        """Read its messages, and kill it if a handler keeps the whole interpreter or event loop from running."""
        ended = self.process.poll() is not None
        self._polls_left -= 1
        for line in self.channel.receive():
            self.is_retiring |= line == RETIRING
            if line.startswith(ALIVE):
                self.is_ready, self._polls_left = True, int(line.removeprefix(ALIVE)) / _POLL_INTERVAL
        if self._polls_left < 0 and not ended:
            _log.error("regent: killing process %d, which has been blocked for twice the lease time", self.process.pid)
            self._polls_left = math.inf
            self.process.kill()
        return ended


class Parent:
    """Keeps count processes at work."""

    def __init__(self, count: int):
        self._count, self._signals = count, Signals()
        self._processes: list[_Process] = []
        self._has_worked = False
        self._status = 0
        self._delay, self._next_start, self._last_active = _FIRST_DELAY, 0.0, time.monotonic()

    def run(self) -> int:
        """Return the exit status after SIGINT or SIGTERM, or if the first processes cannot start their workers."""
        if sys.platform == "win32":
            raise SystemExit("worker processes do not run on Windows: use WSL, or call work in a program of your own")
        with self._signals.handle():
            while not (self._signals.first or self._status):
                self._start_missing()
                self._poll()
            if self._signals.first:
                _log.warning("regent: stopping the processes; a second signal cancels the running handlers")
            self._stop()
        return self._status

    def _start_missing(self) -> None:
        now, active = time.monotonic(), sum(not process.is_retiring for process in self._processes)
        if active:
            self._last_active = now
        has_room = len(self._processes) < 2 * self._count or now - self._last_active >= _MAX_PAUSE
        if active < self._count and has_room and now >= self._next_start:
            try:
                self._processes.append(_Process())
            except OSError as error:  # such as a lack of memory
                self._failed(f"a worker process cannot be started: {error}")

    def _poll(self, stopping: bool = False) -> None:
        time.sleep(_POLL_INTERVAL)
        for child in list(self._processes):
            ended = child.has_ended()
            self._has_worked |= child.is_ready
            if not ended:
                continue
            self._processes.remove(child)
            child.channel.socket.close()
            status = child.process.returncode
            if stopping or self._signals.first:  # Ctrl-C also reaches a child that is still starting
                self._status = self._status or int(status != 0 and child.is_ready)
            elif not child.is_retiring:
                if time.monotonic() - child.began > _MAX_DELAY and child.is_ready:
                    self._delay = _FIRST_DELAY
                how = f"signal {-status}" if status < 0 else f"status {status}"
                self._failed(f"process {child.process.pid} has ended with {how}")

    def _failed(self, reason: str) -> None:
        if self._has_worked:
            _log.error("regent: %s; starting another", reason)
            self._next_start, self._delay = time.monotonic() + self._delay, min(2 * self._delay, _MAX_DELAY)
        else:
            _log.error("regent: %s before any worker had started", reason)
            self._status = 1

    def _stop(self) -> None:
        """A message stops the children, because a signal that they have also received would count as a second one."""
        for child in self._processes:
            child.channel.send(STOP)
        while self._processes:
            if second := self._signals.second:
                self._status = 1
                for child in self._processes:
                    child.channel.send(FORCE)
                    if time.monotonic() > second + _KILL_AFTER:
                        child.process.kill()
            self._poll(stopping=True)
