"""Lets a terminal or a process manager treat a command and its worker processes as one process group.

Each worker process really has a group of its own, so that its subprocesses can be killed after a crash.
"""

import contextlib
import os
import signal
import subprocess
import sys
import time
from collections.abc import Iterable

_START_RELAY = "import sys; sys.path.append(sys.argv[1]); import _relay; _relay.main()"  # also works in a zip file
_FOREGROUND_TIME = 0.05


class Relay:
    """Runs the program in _relay until it is closed."""

    def __init__(self) -> None:
        reader, self._pipe = os.pipe()
        command = [sys.executable, "-ISBc", _START_RELAY, os.path.dirname(__file__)]
        subprocess.run(command, stdin=reader, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, check=False)
        os.close(reader)

    def update(self, workers: Iterable[int]) -> None:
        with contextlib.suppress(BrokenPipeError):
            os.write(self._pipe, f"{' '.join(map(str, workers))}\n".encode())

    def close(self) -> None:
        os.close(self._pipe)


def share_terminal(process: subprocess.Popen[bytes]) -> None:
    """Resume a worker process that was suspended for using the terminal, as a prompt for a password does.

    Its group stays in the foreground only briefly, because Ctrl-C must reach the command. A read that has begun by then
    continues, and any later use suspends the group again. If the command is in the background and no shell can resume
    it, the process stays suspended, and is killed after twice the lease time like any other that cannot run.
    """
    with contextlib.suppress(OSError):  # the process or the terminal is gone
        changed, status = os.waitpid(process.pid, os.WNOHANG | os.WUNTRACED)
        if changed and not os.WIFSTOPPED(status):
            process.returncode = os.waitstatus_to_exitcode(status)
        elif changed and os.WSTOPSIG(status) in (signal.SIGTTIN, signal.SIGTTOU):
            _resume_in_foreground(process.pid)


def _resume_in_foreground(group: int) -> None:
    with open("/dev/tty", "rb", buffering=0) as terminal:
        os.tcsetpgrp(terminal.fileno(), group)  # in the background, this suspends the command until fg
        mask = signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTTOU])
        try:
            os.killpg(group, signal.SIGCONT)
            time.sleep(_FOREGROUND_TIME)
        finally:
            os.tcsetpgrp(terminal.fileno(), os.getpgrp())
            signal.pthread_sigmask(signal.SIG_SETMASK, mask)
