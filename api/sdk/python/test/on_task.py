"""Does what runTask in ../../internal/integration/on_task_test.go does."""

from collections.abc import Callable
from typing import Any

from regent import AsyncRegent, Message

KEY_OPTIONS = {"orderBy": "order_by", "oneRunPer": "one_run_per"}


def run_task(client: Any, kind: str, handle: Callable[[Message], Any], **options: Any) -> Any:
    """Return the result of work, which an AsyncRegent must await."""

    def run(_: Any, m: Message) -> None:
        handle(m)

    async def run_async(_: Any, m: Message) -> None:
        await handle(m)

    key = {KEY_OPTIONS[kind]: lambda _: "key"} if kind in KEY_OPTIONS else {}
    define = client.task("q", backoff=options.pop("backoff", None), **key)
    define(run_async if isinstance(client, AsyncRegent) else run)
    own = {name: value for name, value in options.items() if name not in ("group", "conflation")}
    return client.work(no_signals=True, **{"concurrency": 1} | own)
