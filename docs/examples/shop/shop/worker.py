"""The worker process. Any number of them can run, and they share the partitions."""

import logging
import os
import signal
import threading
from concurrent.futures import FIRST_EXCEPTION, ThreadPoolExecutor, wait

from regent import Regent

from .database import connect
from .events import DEADLINES, ORDERS, REPORTS
from .handlers import Handlers


def set_schedules(regent: Regent) -> None:
    """Setting the same schedule again changes nothing, so every worker does it when it starts."""
    regent.schedules(REPORTS).set("daily", "0 6 * * *", None, timezone="America/New_York")


def run(regent: Regent, handlers: Handlers, stop: threading.Event) -> None:
    """Consume until stop is set or a loop fails. Each group receives every message of its queue."""
    with ThreadPoolExecutor(4) as pool:
        loops = [
            pool.submit(regent.consume, ORDERS, handlers.notify_customer, group="mail", concurrency=4, stop=stop),
            pool.submit(regent.consume, ORDERS, handlers.award_points, group="points", concurrency=4, stop=stop),
            pool.submit(regent.consume, DEADLINES, handlers.cancel_unpaid, group="cancel", stop=stop),
            pool.submit(regent.consume, REPORTS, handlers.report_sales, group="report", stop=stop),
        ]
        wait(loops, return_when=FIRST_EXCEPTION)
        stop.set()
    for loop in loops:
        loop.result()


def log_mail(recipient: str, text: str) -> None:
    logging.getLogger("shop").info("mail to %s: %s", recipient, text)


def main() -> None:
    logging.basicConfig(format="%(message)s")
    logging.getLogger("shop").setLevel(logging.INFO)
    stop = threading.Event()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: stop.set())
    with Regent(os.environ["REGENT_URL"]) as regent:
        set_schedules(regent)
        run(regent, Handlers(regent, connect(os.environ["DATABASE_URL"]), log_mail), stop)


if __name__ == "__main__":
    main()
