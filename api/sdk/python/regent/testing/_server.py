"""A private server for tests."""

import json
import os
import queue
import subprocess
import tempfile
import threading
from typing import IO, Self, cast

from .. import Regent
from .._core._numbers import check_numbers
from .._embedding._program import ADVICE, find_program

_STOP_TIMEOUT = 60


class Server:
    """Runs "regent dev --temporary", which has its own PostgreSQL, and waits at most timeout seconds for it.

    The program is the first of: the argument, REGENT_BIN, the package regent-server, and regent in PATH. The server
    stops and deletes its data when it is closed, or when this process ends in any way.
    """

    url: str
    """The address of the HTTP API."""
    dsn: str
    """The connection URL of the database, in which the application can create its own tables."""
    client: Regent
    """A client of this server, which is closed with it."""

    def __init__(self, program: str | os.PathLike[str] | None = None, *, timeout: float = 120):
        check_numbers(timeout=timeout)
        program = find_program(program)
        self._log = tempfile.TemporaryFile()  # noqa: SIM115 - a pipe that nobody reads would block the server
        try:
            self._process = subprocess.Popen(
                [program, "dev", "--temporary"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=self._log
            )
        except OSError as error:
            self._log.close()
            raise RuntimeError(f"cannot run {program!r} ({error.strerror}): {ADVICE}") from error
        try:
            self.url, self.dsn = self._addresses(timeout)
        except ValueError as error:
            raise RuntimeError(f"{program} dev --temporary {error}\n{self._stop()}".strip()) from None
        except BaseException:
            self._stop()
            raise
        self.client = Regent(self.url)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Stop the server, and return when its data is deleted."""
        if not self._log.closed:
            self.client.close()
            self._stop()

    def _addresses(self, timeout: float) -> tuple[str, str]:
        lines: queue.SimpleQueue[bytes] = queue.SimpleQueue()

        def read() -> None:
            with cast(IO[bytes], self._process.stdout) as output:
                lines.put(output.readline())
                output.read()

        threading.Thread(target=read, name="regent", daemon=True).start()
        try:
            line = lines.get(timeout=timeout)
            addresses = json.loads(line)
            return addresses["url"], addresses["dsn"]
        except queue.Empty:
            raise ValueError(f"was not ready after {timeout:g} s") from None
        except ValueError, LookupError, TypeError:
            raise ValueError(f"printed {line!r} instead of its addresses" if line else "failed to start") from None

    def _stop(self) -> str:
        """End the process and return what it has logged."""
        cast(IO[bytes], self._process.stdin).close()
        self._process.terminate()  # a forked child of this process would keep the pipe open
        try:
            self._process.wait(_STOP_TIMEOUT)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait()
        with self._log:
            self._log.seek(0)
            return self._log.read().decode(errors="replace")
