"""Reserves ports for servers that a test starts later. They must set SO_REUSEADDR, as servers usually do."""

import socket
import unittest


def reserve_port(test: unittest.TestCase) -> int:
    """Return a port that the kernel assigns to no other socket until the test ends, because a connection uses it."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        test.enterContext(socket.create_connection(listener.getsockname()))
        test.enterContext(listener.accept()[0])
        return int(listener.getsockname()[1])
