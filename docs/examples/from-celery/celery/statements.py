import os
from typing import Any

import services
from celery import Celery, chord
from celery.schedules import crontab
from celery_singleton import Singleton

url = os.environ.get("REDIS_URL", "redis://127.0.0.1:6379")
app = Celery("statements", broker=url, backend=url)
app.conf.timezone = "Europe/Berlin"
app.conf.beat_schedule = {"monthly": {"task": "statements", "schedule": crontab(minute=0, hour=6, day_of_month=1)}}


class Statement(Singleton):
    def retry(self, *args: Any, **options: Any) -> Any:
        self.release_lock(self.request.args, self.request.kwargs)  # or the retry is dropped as a duplicate
        return super().retry(*args, **options)

    def on_failure(self, error: Exception, task_id: str, args: Any, kwargs: Any, info: Any) -> None:
        super().on_failure(error, task_id, args, kwargs, info)
        services.alert(args[0], repr(error))


@app.task(name="statement", base=Statement, bind=True, autoretry_for=(ConnectionError,), max_retries=5, retry_backoff=5)
def send_statement(self: Statement, customer: int, language: str) -> int:
    orders, pages = services.orders(customer), []
    for order in orders:
        pages.append(services.render(order, language))
        self.update_state(state="PROGRESS", meta={"done": len(pages), "total": len(orders)})
    services.mail(customer, pages)
    return len(pages)


@app.task(name="report")
def report(pages: list[int]) -> None:
    services.report(sum(pages))


@app.task(name="statements")
def send_all() -> None:
    chord(send_statement.s(*customer) for customer in services.customers())(report.s())
