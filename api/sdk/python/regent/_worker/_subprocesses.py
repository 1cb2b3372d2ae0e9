"""Keeps the subprocesses of a job from running on beside its retry, in the processes of a command."""

import asyncio
import contextlib
import os
import signal
import traceback


def lead_group() -> None:
    """Give this process and its subprocesses a process group of their own, for kill_group."""
    if os.getpgrp() != os.getpid():
        _leave_terminal_in_background()
        os.setpgid(0, 0)


def _leave_terminal_in_background() -> None:
    """Make a job's prompt fail. It would suspend all jobs, and after a start script has ended, no fg can follow."""
    import fcntl  # Windows has neither module
    import termios

    with contextlib.suppress(OSError), open("/dev/tty", "rb", buffering=0) as terminal:  # there may be none
        if os.tcgetpgrp(terminal.fileno()) != os.getpgrp():
            fcntl.ioctl(terminal, termios.TIOCNOTTY)


def kill_group(leader: int) -> None:
    """Kill what is left of the group of a worker process."""
    with contextlib.suppress(OSError):  # nothing is left
        os.killpg(leader, signal.SIGKILL)


def kill_awaited(error: BaseException | None) -> None:
    """Kill the subprocess whose end an async handler was awaiting when it was canceled, as asyncio does not."""
    seen: set[int] = set()
    while error is not None and id(error) not in seen:
        seen.add(id(error))
        for frame, _ in traceback.walk_tb(error.__traceback__ if isinstance(error, asyncio.CancelledError) else None):
            process = frame.f_locals.get("self") if frame.f_globals is vars(asyncio.subprocess) else None
            if isinstance(process, asyncio.subprocess.Process):
                with contextlib.suppress(OSError):  # it has ended
                    process.kill()
        error = error.__context__
