"""Tests for pytest, which test_http_mocks runs in a process of their own. Sentry's patches cannot be undone."""

import asyncio
import os
from typing import Any

import httpx
import pytest
import sentry_sdk
from one_job import KINDS, ROUTES, run_one_job
from pytest_httpx import HTTPXMock
from sentry_sdk.integrations.httpx import HttpxIntegration
from sentry_sdk.transport import Transport

from regent import Regent

URL = os.environ["REGENT_URL"]
_send = httpx.HTTPTransport.handle_request


@pytest.mark.parametrize("kind", KINDS)
def test_pytest_httpx_responds_for_a_server_that_does_not_exist(httpx_mock: HTTPXMock, kind: Any) -> None:
    def forward(request: httpx.Request) -> httpx.Response:
        url = URL + request.url.raw_path.decode().replace("wait=true", "wait=false")
        copy = httpx.Request(request.method, url, headers={"Content-Type": "application/json"}, content=request.read())
        with httpx.HTTPTransport() as server:
            response = _send(server, copy)
            return httpx.Response(response.status_code, content=response.read())

    async def forward_async(request: httpx.Request) -> httpx.Response:
        return await asyncio.to_thread(forward, request)

    httpx_mock.add_callback(forward if kind is Regent else forward_async, is_reusable=True)
    run_one_job(kind("http://regent.invalid"))
    for route in ROUTES:
        assert route in str(httpx_mock.get_requests())


class Nowhere(Transport):
    def capture_envelope(self, envelope: Any) -> None: ...


@pytest.mark.parametrize("kind", KINDS)
def test_sentry_records_the_requests(kind: Any) -> None:
    client, crumbs = kind(URL), list[Any]()
    options: Any = {"default_integrations": False, "integrations": [HttpxIntegration()], "transport": Nowhere}
    sentry_sdk.init("http://key@127.0.0.1/1", before_breadcrumb=lambda crumb, _: crumbs.append(crumb), **options)
    run_one_job(client)
    for route in ROUTES:
        assert route in str(crumbs)
