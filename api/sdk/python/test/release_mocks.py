"""An application's tests under the mocks of httpx that the manual names. test_release runs them with pytest."""

import asyncio
import os
from pathlib import Path

import httpx
import respx
import vcr  # type: ignore[import-untyped]
from pytest_httpx import HTTPXMock

from regent import AsyncRegent, Item, Regent

URL = "http://regent.invalid"
PUSH = f"{URL}/api/v1/push"
RESULTS = [
    {
        "index": 0,
        "message_id": "0190a6c0-0000-7000-8000-000000000000",
        "transaction_id": "a",
        "queueName": "orders",
        "status": "queued",
    }
]


def push_with_both_clients(url: str = URL) -> None:
    async def push() -> None:
        async with AsyncRegent(url) as regent:
            assert (await regent.push("orders", Item(1)))[0].status == "queued"

    with Regent(url) as regent:
        assert regent.push("orders", Item(1))[0].status == "queued"
    asyncio.run(push())


def test_a_transport_that_knows_only_the_push() -> None:
    def respond(request: httpx.Request) -> httpx.Response:
        assert request.url == PUSH
        return httpx.Response(201, json=RESULTS)

    with Regent(URL) as regent:
        regent.rest.set_httpx_client(httpx.Client(base_url=URL, transport=httpx.MockTransport(respond)))
        assert regent.push("orders", Item(1))[0].status == "queued"


def test_respx_with_only_the_push() -> None:
    with respx.mock() as router:
        route = router.post(PUSH).respond(201, json=RESULTS)
        push_with_both_clients()
        assert route.call_count == len(router.calls) == 2


def test_a_cassette_with_only_the_push(tmp_path: Path) -> None:
    def without_the_check(request: vcr.request.Request) -> vcr.request.Request | None:
        return None if request.path == "/livez" else request

    path, url = tmp_path / "cassette.yaml", os.environ["REGENT_URL"]
    with vcr.use_cassette(path, before_record_request=without_the_check):
        push_with_both_clients(url)
    with vcr.use_cassette(path) as cassette:
        push_with_both_clients(url)
        assert cassette.play_count == len(cassette) == 2


def test_pytest_httpx_with_a_response_for_the_check(httpx_mock: HTTPXMock) -> None:
    """Without that response, pytest-httpx fails the test at its end for an unexpected request."""
    httpx_mock.add_response(url=f"{URL}/livez", is_optional=True, is_reusable=True)
    httpx_mock.add_response(url=PUSH, status_code=201, json=RESULTS, is_reusable=True)
    push_with_both_clients()
