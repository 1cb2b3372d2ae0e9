"""Written against the synchronous Python client of release 9."""

import sys
import threading

from regent import DeadLetter, Item, Message, PoppedMessage, Regent

url, token, queue = sys.argv[1:]
resumed, stop, failed = threading.Event(), threading.Event(), threading.Event()


def read_input() -> None:
    for event in (resumed, stop):
        sys.stdin.readline()
        event.set()


def handle(message: Message) -> None:
    value = message.value
    sys.stdout.write(value + "\n")
    if value.endswith("1"):
        resumed.wait()
    if value.endswith("3"):
        stop.wait()
    if value == "a2" and not failed.is_set():
        failed.set()
        raise RuntimeError("fails once")
    if value == "b2":
        raise RuntimeError("fails always")
    if value == "c2":
        raise DeadLetter("rejected")


def print_unexpected(error: BaseException, message: PoppedMessage | None) -> None:
    if message is None:
        print("unexpected:", error)


regent = Regent(url, token)
regent.push(queue, *(Item(partition + step, partition) for step in "1234" for partition in "abc"))
threading.Thread(target=read_input, daemon=True).start()
regent.consume(
    queue, handle, group="app", lease=9, stop=stop, concurrency=3, backoff=0.05, grace=60, on_error=print_unexpected
)
