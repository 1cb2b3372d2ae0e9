"""Message headers, and the check that a server stores them."""

from ._items import Encoded
from ._steps import Caller, Request, Steps, T
from ._types import RegentError


def sending(caller: Caller, messages: list[Encoded], send: Steps[T]) -> Steps[T]:
    """Run send, unless the server would lose the headers of the messages that it sends."""
    if not caller._checks.headers and any("headers" in message for message in messages):
        yield from require_support(caller, "headers")
    return (yield from send)


def require_support(caller: Caller, feature: str) -> Steps[None]:
    """Raise RegentError if the server is older than headers and onlyGroup, which were added together.

    It sends a push that every server rejects, and that only a newer one rejects for its headers. Unlike a read, this
    works with a key that may only push, and while the database is unavailable.
    """
    try:
        yield Request("/api/v1/push", {"items": [{"headers": 0}]}, repeatable=True)
    except RegentError as error:
        if error.status != 400:
            raise
        caller._checks.headers = "headers" in error.text
        if caller._checks.headers:
            return
    raise RegentError(f"the server does not support {feature}, so nothing was sent; upgrade it", 501, "unsupported")
