"""Successful responses that a proxy has sent in place of Regent's."""

import unittest
from collections.abc import Callable

import httpx

from regent import AsyncRegent, Item, Regent, RegentError

URL = "http://proxy.invalid"
PAGES = b"", b"\n", b"<h1>Please log in</h1>", b"{}", b'{"status": "maintenance", "success": true}'
REFUSAL = "the response is not from Regent"


def proxy(body: bytes) -> httpx.MockTransport:
    return httpx.MockTransport(lambda _: httpx.Response(200, content=body))


class ProxyResponses(unittest.IsolatedAsyncioTestCase):
    def connect(self, body: bytes) -> Regent:
        regent = self.enterContext(Regent(URL, tries=1))
        regent.rest.set_httpx_client(httpx.Client(base_url=URL, transport=proxy(body)))
        return regent

    def writes(self, regent: Regent) -> dict[str, Callable[[], object]]:
        return {
            "push": lambda: regent.push("q", Item(1)),
            "delayed job": lambda: regent.task("t")(lambda _: None).enqueue(1, delay=60),
            "timer": lambda: regent.timers("q").schedule("k", 1, delay=0),
            "schedule": lambda: regent.schedules("q").set("daily", "@daily", 1),
            "key": lambda: regent.kv("n").put("k", 1),
            "name with a slash": lambda: regent.timers("a/b").get("k"),
            "signal": lambda: regent.job("cR9EZWZhdWx0H2EfMA").send_signal("approved"),
        }

    def test_a_page_or_other_json_is_an_error(self) -> None:
        for body in PAGES:
            regent = self.connect(body)
            for name, call in (self.writes(regent) | {"pause": regent.queue("q").pause}).items():
                with self.subTest(name, body=body), self.assertRaisesRegex(RegentError, REFUSAL):
                    call()

    async def test_the_same_with_asyncio(self) -> None:
        for body in PAGES:
            regent = await self.enterAsyncContext(AsyncRegent(URL, tries=1))
            regent.rest.set_async_httpx_client(httpx.AsyncClient(base_url=URL, transport=proxy(body)))
            with self.subTest(body=body), self.assertRaisesRegex(RegentError, REFUSAL):
                await regent.queue("q").pause()

    def test_a_page_does_not_pass_the_check_of_slashes(self) -> None:
        regent = self.connect(b"<h1>Please log in</h1>")
        self.assertRaisesRegex(RegentError, REFUSAL, regent.timers("a/b").get, "k")
        regent.rest.set_httpx_client(httpx.Client(base_url=URL, transport=proxy(b'{"found": false}')))
        self.assertRaisesRegex(RegentError, "a proxy decodes", regent.timers("a/b").get, "k")

    def test_only_a_call_that_is_safe_to_repeat_is_retried(self) -> None:
        bodies: list[object] = []
        regent = self.enterContext(Regent(URL))

        def respond(request: httpx.Request) -> httpx.Response:
            return httpx.Response(200, json={} if request.url.path.endswith("/livez") else bodies.pop(0))

        regent.rest.set_httpx_client(httpx.Client(base_url=URL + "/prefix", transport=httpx.MockTransport(respond)))
        bodies[:] = {}, {"status": "maintenance"}, {"duplicate": False}
        regent.job("cR9EZWZhdWx0H2EfMA").send_signal("approved")
        self.assertEqual(bodies, [])
        bodies[:] = {}, {}
        self.assertRaisesRegex(RegentError, REFUSAL, regent.kv("n").put, "k", 1)
        self.assertEqual(len(bodies), 1)

    def test_its_404_does_not_mean_that_a_schedule_is_missing(self) -> None:
        regent = self.enterContext(Regent(URL))
        transport = httpx.MockTransport(lambda _: httpx.Response(404, json={"message": "no route"}))
        regent.rest.set_httpx_client(httpx.Client(base_url=URL, transport=transport))
        self.assertRaises(RegentError, regent.schedules("q").get, "daily")
