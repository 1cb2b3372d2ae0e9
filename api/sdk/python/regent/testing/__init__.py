"""Helpers for an application's tests, which work with any test framework.

They use a real server, so a test sees the same order, retries and transactions as production does.
"""

from ._drain import DrainOptions, drain, drain_batch
from ._message import message
from ._pushed import StoredMessage, assert_not_pushed, assert_pushed, pushed
from ._server import Server

__all__ = [
    "DrainOptions",
    "Server",
    "StoredMessage",
    "assert_not_pushed",
    "assert_pushed",
    "drain",
    "drain_batch",
    "message",
    "pushed",
]
