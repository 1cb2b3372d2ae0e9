from http import HTTPStatus
from typing import Any

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.enqueue_request import EnqueueRequest
from ...models.enqueue_response import EnqueueResponse
from ...models.error import Error
from ...types import Response


def _get_kwargs(
    *,
    body: EnqueueRequest,
) -> dict[str, Any]:
    headers: dict[str, Any] = {}

    _kwargs: dict[str, Any] = {
        "method": "post",
        "url": "/api/v1/jobs",
    }

    _kwargs["json"] = body.to_dict()

    headers["Content-Type"] = "application/json"

    _kwargs["headers"] = headers
    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> EnqueueResponse | Error | None:
    if response.status_code == 200:
        response_200 = EnqueueResponse.from_dict(response.json())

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
) -> Response[EnqueueResponse | Error]:
    return Response(
        status_code=HTTPStatus(response.status_code),
        content=response.content,
        headers=response.headers,
        parsed=_parse_response(client=client, response=response),
    )


def sync_detailed(
    *,
    client: AuthenticatedClient,
    body: EnqueueRequest,
) -> Response[EnqueueResponse | Error]:
    """Enqueue jobs

     Each job gets the uniqueness of the task's stored definition, and its priority and expiry unless it
    has its own. If the task's code computes a key, partition or uniqueKey is required. Stores all jobs
    or none, and never spools them. A retry is safe if every job has a transactionId: those that the
    first attempt has stored are then duplicates. The quotas and switches of timers apply to delayed
    jobs. An unknown member is an error.

    Args:
        body (EnqueueRequest):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[EnqueueResponse | Error]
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
    body: EnqueueRequest,
) -> EnqueueResponse | Error | None:
    """Enqueue jobs

     Each job gets the uniqueness of the task's stored definition, and its priority and expiry unless it
    has its own. If the task's code computes a key, partition or uniqueKey is required. Stores all jobs
    or none, and never spools them. A retry is safe if every job has a transactionId: those that the
    first attempt has stored are then duplicates. The quotas and switches of timers apply to delayed
    jobs. An unknown member is an error.

    Args:
        body (EnqueueRequest):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        EnqueueResponse | Error
    """

    return sync_detailed(
        client=client,
        body=body,
    ).parsed


async def asyncio_detailed(
    *,
    client: AuthenticatedClient,
    body: EnqueueRequest,
) -> Response[EnqueueResponse | Error]:
    """Enqueue jobs

     Each job gets the uniqueness of the task's stored definition, and its priority and expiry unless it
    has its own. If the task's code computes a key, partition or uniqueKey is required. Stores all jobs
    or none, and never spools them. A retry is safe if every job has a transactionId: those that the
    first attempt has stored are then duplicates. The quotas and switches of timers apply to delayed
    jobs. An unknown member is an error.

    Args:
        body (EnqueueRequest):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[EnqueueResponse | Error]
    """

    kwargs = _get_kwargs(
        body=body,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    *,
    client: AuthenticatedClient,
    body: EnqueueRequest,
) -> EnqueueResponse | Error | None:
    """Enqueue jobs

     Each job gets the uniqueness of the task's stored definition, and its priority and expiry unless it
    has its own. If the task's code computes a key, partition or uniqueKey is required. Stores all jobs
    or none, and never spools them. A retry is safe if every job has a transactionId: those that the
    first attempt has stored are then duplicates. The quotas and switches of timers apply to delayed
    jobs. An unknown member is an error.

    Args:
        body (EnqueueRequest):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        EnqueueResponse | Error
    """

    return (
        await asyncio_detailed(
            client=client,
            body=body,
        )
    ).parsed
