"""Written against the Python client of release 9."""

import sys
import threading

from regent import DeadLetter, Message, Regent

url, token, queue = sys.argv[1:]
resumed, stop = threading.Event(), threading.Event()


def read_input() -> None:
    for event in (resumed, stop):
        sys.stdin.readline()
        event.set()


def failure(message: Message) -> Exception | None:
    if message.value == "a2" and message.attempt == 1:
        return RuntimeError("fails once")
    return {"b2": RuntimeError("fails always"), "c2": DeadLetter("rejected")}.get(message.value)


def handle(messages: list[Message]) -> None:
    for message in messages:
        if error := failure(message):
            if len(messages) == 1:
                sys.stdout.write(message.value + "\n")
            raise error
    for message in messages:
        sys.stdout.write(message.value + "\n")
        if message.value == "a1":
            resumed.wait()
        if message.value == "a3":
            stop.wait()


threading.Thread(target=read_input, daemon=True).start()
Regent(url, token).consume_batch(queue, handle, group="app", lease=9, stop=stop, concurrency=3, batch=5, backoff=0.05)
