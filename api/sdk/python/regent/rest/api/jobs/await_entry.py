from http import HTTPStatus
from typing import Any

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.await_request import AwaitRequest
from ...models.await_response import AwaitResponse
from ...models.error import Error
from ...types import Response


def _get_kwargs(
    *,
    body: AwaitRequest,
) -> dict[str, Any]:
    headers: dict[str, Any] = {}

    _kwargs: dict[str, Any] = {
        "method": "post",
        "url": "/api/v1/journal/await",
    }

    _kwargs["json"] = body.to_dict()

    headers["Content-Type"] = "application/json"

    _kwargs["headers"] = headers
    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> AwaitResponse | Error | None:
    if response.status_code == 200:
        response_200 = AwaitResponse.from_dict(response.json())

        return response_200

    if response.status_code == 400:
        response_400 = Error.from_dict(response.json())

        return response_400

    if response.status_code == 401:
        response_401 = Error.from_dict(response.json())

        return response_401

    if response.status_code == 403:
        response_403 = Error.from_dict(response.json())

        return response_403

    if response.status_code == 408:
        response_408 = Error.from_dict(response.json())

        return response_408

    if response.status_code == 409:
        response_409 = Error.from_dict(response.json())

        return response_409

    if response.status_code == 413:
        response_413 = Error.from_dict(response.json())

        return response_413

    if response.status_code == 429:
        response_429 = Error.from_dict(response.json())

        return response_429

    if response.status_code == 500:
        response_500 = Error.from_dict(response.json())

        return response_500

    if response.status_code == 503:
        response_503 = Error.from_dict(response.json())

        return response_503

    if client.raise_on_unexpected_status:
        raise errors.UnexpectedStatus(response.status_code, response.content)
    else:
        return None


def _build_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Response[AwaitResponse | Error]:
    return Response(
        status_code=HTTPStatus(response.status_code),
        content=response.content,
        headers=response.headers,
        parsed=_parse_response(client=client, response=response),
    )


def sync_detailed(
    *,
    client: AuthenticatedClient,
    body: AwaitRequest,
) -> Response[AwaitResponse | Error]:
    """Wait for a time, a signal, a value or children, record a patch, or close the mailbox

     It returns at once. While the wait has not ended, acknowledge the job as unstarted, with postponeMs
    as its delay. A patch completes at once. Its value is false if the job already had a step, wait or
    spawn from call on when it first asked, and otherwise true. A mailbox_wait receives the next value
    of the mailbox. A mailbox_close completes at once, and returns the unread values. Returns 409
    without the lease. The request is safe to retry.

    Args:
        body (AwaitRequest):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[AwaitResponse | Error]
    """

    kwargs = _get_kwargs(
        body=body,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    *,
    client: AuthenticatedClient,
    body: AwaitRequest,
) -> AwaitResponse | Error | None:
    """Wait for a time, a signal, a value or children, record a patch, or close the mailbox

     It returns at once. While the wait has not ended, acknowledge the job as unstarted, with postponeMs
    as its delay. A patch completes at once. Its value is false if the job already had a step, wait or
    spawn from call on when it first asked, and otherwise true. A mailbox_wait receives the next value
    of the mailbox. A mailbox_close completes at once, and returns the unread values. Returns 409
    without the lease. The request is safe to retry.

    Args:
        body (AwaitRequest):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        AwaitResponse | Error
    """

    return sync_detailed(
        client=client,
        body=body,
    ).parsed


async def asyncio_detailed(
    *,
    client: AuthenticatedClient,
    body: AwaitRequest,
) -> Response[AwaitResponse | Error]:
    """Wait for a time, a signal, a value or children, record a patch, or close the mailbox

     It returns at once. While the wait has not ended, acknowledge the job as unstarted, with postponeMs
    as its delay. A patch completes at once. Its value is false if the job already had a step, wait or
    spawn from call on when it first asked, and otherwise true. A mailbox_wait receives the next value
    of the mailbox. A mailbox_close completes at once, and returns the unread values. Returns 409
    without the lease. The request is safe to retry.

    Args:
        body (AwaitRequest):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[AwaitResponse | Error]
    """

    kwargs = _get_kwargs(
        body=body,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    *,
    client: AuthenticatedClient,
    body: AwaitRequest,
) -> AwaitResponse | Error | None:
    """Wait for a time, a signal, a value or children, record a patch, or close the mailbox

     It returns at once. While the wait has not ended, acknowledge the job as unstarted, with postponeMs
    as its delay. A patch completes at once. Its value is false if the job already had a step, wait or
    spawn from call on when it first asked, and otherwise true. A mailbox_wait receives the next value
    of the mailbox. A mailbox_close completes at once, and returns the unread values. Returns 409
    without the lease. The request is safe to retry.

    Args:
        body (AwaitRequest):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        AwaitResponse | Error
    """

    return (
        await asyncio_detailed(
            client=client,
            body=body,
        )
    ).parsed
