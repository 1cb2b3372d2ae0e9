"""The code of docs/recipes/saga.md, with a real HTTP client."""

import httpx
from saga_tours import CONFIG, LIMITS

from regent import Cancellation, Regent, StepFailed

regent = Regent(CONFIG["url"])
service = httpx.Client(base_url=CONFIG["service"], timeout=None, limits=LIMITS)


def book(item: str, trip: int, order: str) -> None:
    service.post("/book", json={"item": item, "trip": trip, "order": order}).raise_for_status()


def cancel_booking(item: str, order: str) -> None:
    service.post("/cancel", json={"item": item, "order": order}).raise_for_status()


# A step calls its function at once, so that may use the variable of a loop.
# ruff: noqa: B023
# fmt: off
ITEMS = ["hotel", "flight", "car"]

def undo(order: str, items: list[str]) -> None:
    for item in reversed(items):
        regent.step(f"undo-{item}", lambda: cancel_booking(item, order))

def release(canceled: Cancellation[int]) -> None:
    for entry in canceled.job.journal():
        if entry.name == "order" and entry.state == "completed":
            undo(entry.value, ITEMS)

@regent.task("trips", steps=True, on_cancel=release)
def book_trip(trip: int) -> None:
    order = regent.step("order", regent.step_key)
    try:
        for item in ITEMS:
            regent.step(item, lambda: book(item, trip, order), retry_limit=2, timeout=20)
    except StepFailed:
        undo(order, ITEMS)
        raise
