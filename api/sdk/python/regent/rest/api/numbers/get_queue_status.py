from http import HTTPStatus
from typing import Any
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.queue_status import QueueStatus
from ...types import UNSET, Response, Unset


def _get_kwargs(
    queue: str,
    *,
    max_partitions: int | Unset = UNSET,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["maxPartitions"] = max_partitions

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/status/queues/{queue}".format(
            queue=quote(str(queue), safe=""),
        ),
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | QueueStatus | None:
    if response.status_code == 200:
        response_200 = QueueStatus.from_dict(response.json())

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

    if response.status_code == 404:
        response_404 = Error.from_dict(response.json())

        return response_404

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
) -> Response[Error | QueueStatus]:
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
    max_partitions: int | Unset = UNSET,
) -> Response[Error | QueueStatus]:
    """Get the consumption progress of a queue

     Returns current counts. With many partitions, set maxPartitions.

    Args:
        queue (str): Name of the queue, percent-encoded.
        max_partitions (int | Unset): If the queue has more partitions, list none, and take the
            totals from the last refresh if there has been one. The default is 500000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | QueueStatus]
    """

    kwargs = _get_kwargs(
        queue=queue,
        max_partitions=max_partitions,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    queue: str,
    *,
    client: AuthenticatedClient,
    max_partitions: int | Unset = UNSET,
) -> Error | QueueStatus | None:
    """Get the consumption progress of a queue

     Returns current counts. With many partitions, set maxPartitions.

    Args:
        queue (str): Name of the queue, percent-encoded.
        max_partitions (int | Unset): If the queue has more partitions, list none, and take the
            totals from the last refresh if there has been one. The default is 500000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | QueueStatus
    """

    return sync_detailed(
        queue=queue,
        client=client,
        max_partitions=max_partitions,
    ).parsed


async def asyncio_detailed(
    queue: str,
    *,
    client: AuthenticatedClient,
    max_partitions: int | Unset = UNSET,
) -> Response[Error | QueueStatus]:
    """Get the consumption progress of a queue

     Returns current counts. With many partitions, set maxPartitions.

    Args:
        queue (str): Name of the queue, percent-encoded.
        max_partitions (int | Unset): If the queue has more partitions, list none, and take the
            totals from the last refresh if there has been one. The default is 500000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | QueueStatus]
    """

    kwargs = _get_kwargs(
        queue=queue,
        max_partitions=max_partitions,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    queue: str,
    *,
    client: AuthenticatedClient,
    max_partitions: int | Unset = UNSET,
) -> Error | QueueStatus | None:
    """Get the consumption progress of a queue

     Returns current counts. With many partitions, set maxPartitions.

    Args:
        queue (str): Name of the queue, percent-encoded.
        max_partitions (int | Unset): If the queue has more partitions, list none, and take the
            totals from the last refresh if there has been one. The default is 500000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | QueueStatus
    """

    return (
        await asyncio_detailed(
            queue=queue,
            client=client,
            max_partitions=max_partitions,
        )
    ).parsed
