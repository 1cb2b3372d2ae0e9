"""The worker process. Any number of them can run, and they share the partitions."""

import logging
import os

from regent import Regent

from .database import connect
from .events import ORDERS, REPORTS
from .fulfillment import define_fulfill
from .handlers import Handlers
from .mail import log_mail


def main() -> None:
    logging.basicConfig(format="%(message)s")
    logging.getLogger("shop").setLevel(logging.INFO)
    with Regent(os.environ["REGENT_URL"]) as regent:
        engine = connect(os.environ["DATABASE_URL"])
        handlers = Handlers(regent, engine, log_mail)
        worker = regent.worker()
        worker.add(define_fulfill(regent, engine, log_mail))
        # Each group receives every message of its queue.
        worker.handle(ORDERS, handlers.notify_customer, group="mail", concurrency=4)
        worker.handle(ORDERS, handlers.award_points, group="points", concurrency=4)
        worker.handle(REPORTS, handlers.report_sales, group="report")
        worker.schedule(REPORTS, "daily", "0 6 * * *", None, timezone="America/New_York")
        worker.run()  # until SIGINT or SIGTERM


if __name__ == "__main__":
    main()
