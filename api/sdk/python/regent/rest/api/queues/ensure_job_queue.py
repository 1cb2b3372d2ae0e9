from http import HTTPStatus
from typing import Any
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.ensure_job_queue_response import EnsureJobQueueResponse
from ...models.error import Error
from ...models.queue_definition import QueueDefinition
from ...types import Response


def _get_kwargs(
    queue: str,
    *,
    body: QueueDefinition,
) -> dict[str, Any]:
    headers: dict[str, Any] = {}

    _kwargs: dict[str, Any] = {
        "method": "post",
        "url": "/api/v1/resources/queues/{queue}/definition".format(
            queue=quote(str(queue), safe=""),
        ),
    }

    _kwargs["json"] = body.to_dict()

    headers["Content-Type"] = "application/json"

    _kwargs["headers"] = headers
    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> EnsureJobQueueResponse | Error | None:
    if response.status_code == 200:
        response_200 = EnsureJobQueueResponse.from_dict(response.json())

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
) -> Response[EnsureJobQueueResponse | Error]:
    return Response(
        status_code=HTTPStatus(response.status_code),
        content=response.content,
        headers=response.headers,
        parsed=_parse_response(client=client, response=response),
    )


def sync_detailed(
    queue: str,
    *,
    client: AuthenticatedClient,
    body: QueueDefinition,
) -> Response[EnsureJobQueueResponse | Error]:
    """Create a queue for jobs unless it exists

     A new queue gets retries for three hours, crash protection and a day of retention, and then the
    definition. An existing queue gets the options that nobody has set, unless a task has defined it.
    Returns 409 for a log. Limits need the role admin, and are otherwise left to a worker.

    Args:
        queue (str): Name of the queue, percent-encoded.
        body (QueueDefinition):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[EnsureJobQueueResponse | Error]
    """

    kwargs = _get_kwargs(
        queue=queue,
        body=body,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    queue: str,
    *,
    client: AuthenticatedClient,
    body: QueueDefinition,
) -> EnsureJobQueueResponse | Error | None:
    """Create a queue for jobs unless it exists

     A new queue gets retries for three hours, crash protection and a day of retention, and then the
    definition. An existing queue gets the options that nobody has set, unless a task has defined it.
    Returns 409 for a log. Limits need the role admin, and are otherwise left to a worker.

    Args:
        queue (str): Name of the queue, percent-encoded.
        body (QueueDefinition):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        EnsureJobQueueResponse | Error
    """

    return sync_detailed(
        queue=queue,
        client=client,
        body=body,
    ).parsed


async def asyncio_detailed(
    queue: str,
    *,
    client: AuthenticatedClient,
    body: QueueDefinition,
) -> Response[EnsureJobQueueResponse | Error]:
    """Create a queue for jobs unless it exists

     A new queue gets retries for three hours, crash protection and a day of retention, and then the
    definition. An existing queue gets the options that nobody has set, unless a task has defined it.
    Returns 409 for a log. Limits need the role admin, and are otherwise left to a worker.

    Args:
        queue (str): Name of the queue, percent-encoded.
        body (QueueDefinition):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[EnsureJobQueueResponse | Error]
    """

    kwargs = _get_kwargs(
        queue=queue,
        body=body,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    queue: str,
    *,
    client: AuthenticatedClient,
    body: QueueDefinition,
) -> EnsureJobQueueResponse | Error | None:
    """Create a queue for jobs unless it exists

     A new queue gets retries for three hours, crash protection and a day of retention, and then the
    definition. An existing queue gets the options that nobody has set, unless a task has defined it.
    Returns 409 for a log. Limits need the role admin, and are otherwise left to a worker.

    Args:
        queue (str): Name of the queue, percent-encoded.
        body (QueueDefinition):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        EnsureJobQueueResponse | Error
    """

    return (
        await asyncio_detailed(
            queue=queue,
            client=client,
            body=body,
        )
    ).parsed
