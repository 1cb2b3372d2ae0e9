import os
from typing import Any

import services

from regent import Failure, Regent, current_job

regent = Regent(os.environ.get("REGENT_URL", "http://127.0.0.1:6632"))


def alert(failure: Failure[Any]) -> None:
    services.alert(failure.data["customer"], failure.error)


@regent.task("statement", unique=True, retry_on=ConnectionError, retry_limit=5, max_backoff=600, on_failure=alert)
def send_statement(customer: int, language: str) -> int:
    orders, pages = services.orders(customer), []
    for order in orders:
        pages.append(services.render(order, language))
        current_job().set_progress({"done": len(pages), "total": len(orders)})
    services.mail(customer, pages)
    return len(pages)


@regent.task("statements", cron="0 6 1 * *", timezone="Europe/Berlin", steps=True)
def send_all() -> None:
    calls = (send_statement.prepare(*customer) for customer in services.customers())
    pages = send_statement.spawn_many("statements", calls).results()
    regent.step("report", lambda: services.report(sum(pages)))
