from http import HTTPStatus
from typing import Any
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.job_counts import JobCounts
from ...types import UNSET, Response, Unset


def _get_kwargs(
    group: str,
    queue: str,
    *,
    max_partitions: int | Unset = UNSET,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["maxPartitions"] = max_partitions

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/consumer-groups/{group}/queues/{queue}/job-counts".format(
            group=quote(str(group), safe=""),
            queue=quote(str(queue), safe=""),
        ),
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | JobCounts | None:
    if response.status_code == 200:
        response_200 = JobCounts.from_dict(response.json())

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
) -> Response[Error | JobCounts]:
    return Response(
        status_code=HTTPStatus(response.status_code),
        content=response.content,
        headers=response.headers,
        parsed=_parse_response(client=client, response=response),
    )


def sync_detailed(
    group: str,
    queue: str,
    *,
    client: AuthenticatedClient,
    max_partitions: int | Unset = UNSET,
) -> Response[Error | JobCounts]:
    """Count a group's jobs by state

     The counts are exact unless partial is set. Their cost grows with the partitions, but not with the
    pending or completed messages.

    Args:
        group (str): Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers
            without a group.
        queue (str): Name of the queue, percent-encoded.
        max_partitions (int | Unset): Stop after more partitions than this, and set partial. For a
            queue that is too large to count, the default is 10000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | JobCounts]
    """

    kwargs = _get_kwargs(
        group=group,
        queue=queue,
        max_partitions=max_partitions,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    group: str,
    queue: str,
    *,
    client: AuthenticatedClient,
    max_partitions: int | Unset = UNSET,
) -> Error | JobCounts | None:
    """Count a group's jobs by state

     The counts are exact unless partial is set. Their cost grows with the partitions, but not with the
    pending or completed messages.

    Args:
        group (str): Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers
            without a group.
        queue (str): Name of the queue, percent-encoded.
        max_partitions (int | Unset): Stop after more partitions than this, and set partial. For a
            queue that is too large to count, the default is 10000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | JobCounts
    """

    return sync_detailed(
        group=group,
        queue=queue,
        client=client,
        max_partitions=max_partitions,
    ).parsed


async def asyncio_detailed(
    group: str,
    queue: str,
    *,
    client: AuthenticatedClient,
    max_partitions: int | Unset = UNSET,
) -> Response[Error | JobCounts]:
    """Count a group's jobs by state

     The counts are exact unless partial is set. Their cost grows with the partitions, but not with the
    pending or completed messages.

    Args:
        group (str): Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers
            without a group.
        queue (str): Name of the queue, percent-encoded.
        max_partitions (int | Unset): Stop after more partitions than this, and set partial. For a
            queue that is too large to count, the default is 10000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | JobCounts]
    """

    kwargs = _get_kwargs(
        group=group,
        queue=queue,
        max_partitions=max_partitions,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    group: str,
    queue: str,
    *,
    client: AuthenticatedClient,
    max_partitions: int | Unset = UNSET,
) -> Error | JobCounts | None:
    """Count a group's jobs by state

     The counts are exact unless partial is set. Their cost grows with the partitions, but not with the
    pending or completed messages.

    Args:
        group (str): Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers
            without a group.
        queue (str): Name of the queue, percent-encoded.
        max_partitions (int | Unset): Stop after more partitions than this, and set partial. For a
            queue that is too large to count, the default is 10000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | JobCounts
    """

    return (
        await asyncio_detailed(
            group=group,
            queue=queue,
            client=client,
            max_partitions=max_partitions,
        )
    ).parsed
