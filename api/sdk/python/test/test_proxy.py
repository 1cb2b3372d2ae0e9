"""A worker behind a proxy that responds with status 200 in place of the server."""

from typing import Any
from unittest import mock

import httpx
from patience import PATIENCE, eventually
from test_tasks import URL, Case

from regent import Regent

ROUTES = "/definition", "/workers/", "/pop/", "/cancellations", "/controls", "/ack/", "/refusals"


class Successes(Case):
    def check(self, page: bytes) -> None:
        """The first request of each route gets the page."""
        left = set(ROUTES)

        def respond(request: httpx.Request) -> httpx.Response | None:
            if found := {route for route in left if route in request.url.path}:
                left.difference_update(found)
                return httpx.Response(200, content=page)
            return None

        def echo(number: int) -> int:
            eventually(lambda: "/cancellations" not in left)
            return number

        def accept(payload: Any) -> None: ...

        self.intercept(respond)
        self.enterContext(mock.patch.multiple("regent._worker._cancel", _INTERVAL=0.01, _AGE=0))
        self.enterContext(mock.patch("regent._worker._controls.HOLD_TIME", 0))
        task = self.regent.task(self.name, retry_limit=0)(echo)
        newer = self.enterContext(Regent(URL)).task(self.name, retry_limit=0)(accept)
        with self.assertLogs("regent"), self.working():
            self.assertEqual(task.enqueue(1).wait(PATIENCE), 1)
            unknown = newer.enqueue("for a newer worker")
            eventually(lambda: not left)
            self.assertEqual(task.enqueue(2).wait(PATIENCE), 2)
        self.assertNotEqual(unknown.status().state, "dead_letter")

    def test_an_empty_body(self) -> None:
        self.check(b"")

    def test_text_without_a_type(self) -> None:
        self.check(b"We will be back soon")

    def test_json_of_its_own(self) -> None:
        self.check(b'{"status": "maintenance"}')
