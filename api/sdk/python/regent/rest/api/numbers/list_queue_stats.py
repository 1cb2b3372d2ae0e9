from http import HTTPStatus
from typing import Any

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.queue_stats_page import QueueStatsPage
from ...types import UNSET, Response, Unset


def _get_kwargs(
    *,
    queue: str | Unset = UNSET,
    search: str | Unset = UNSET,
    sort: str | Unset = "name",
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["queue"] = queue

    params["search"] = search

    params["sort"] = sort

    params["limit"] = limit

    params["after"] = after

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/stats/queues",
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | QueueStatsPage | None:
    if response.status_code == 200:
        response_200 = QueueStatsPage.from_dict(response.json())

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
) -> Response[Error | QueueStatsPage]:
    return Response(
        status_code=HTTPStatus(response.status_code),
        content=response.content,
        headers=response.headers,
        parsed=_parse_response(client=client, response=response),
    )


def sync_detailed(
    *,
    client: AuthenticatedClient,
    queue: str | Unset = UNSET,
    search: str | Unset = UNSET,
    sort: str | Unset = "name",
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> Response[Error | QueueStatsPage]:
    """Search and sort queues by their stored counts

     The counts are refreshed every STATS_INTERVAL_MS. A new queue is listed at once.

    Args:
        queue (str | Unset): Only this queue.
        search (str | Unset): Only names that contain this text, in any case.
        sort (str | Unset): name, or largest first by pending, age (the lag), deadLetters, size or
            bytes (the stored size). Default: 'name'.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | QueueStatsPage]
    """

    kwargs = _get_kwargs(
        queue=queue,
        search=search,
        sort=sort,
        limit=limit,
        after=after,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    *,
    client: AuthenticatedClient,
    queue: str | Unset = UNSET,
    search: str | Unset = UNSET,
    sort: str | Unset = "name",
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> Error | QueueStatsPage | None:
    """Search and sort queues by their stored counts

     The counts are refreshed every STATS_INTERVAL_MS. A new queue is listed at once.

    Args:
        queue (str | Unset): Only this queue.
        search (str | Unset): Only names that contain this text, in any case.
        sort (str | Unset): name, or largest first by pending, age (the lag), deadLetters, size or
            bytes (the stored size). Default: 'name'.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | QueueStatsPage
    """

    return sync_detailed(
        client=client,
        queue=queue,
        search=search,
        sort=sort,
        limit=limit,
        after=after,
    ).parsed


async def asyncio_detailed(
    *,
    client: AuthenticatedClient,
    queue: str | Unset = UNSET,
    search: str | Unset = UNSET,
    sort: str | Unset = "name",
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> Response[Error | QueueStatsPage]:
    """Search and sort queues by their stored counts

     The counts are refreshed every STATS_INTERVAL_MS. A new queue is listed at once.

    Args:
        queue (str | Unset): Only this queue.
        search (str | Unset): Only names that contain this text, in any case.
        sort (str | Unset): name, or largest first by pending, age (the lag), deadLetters, size or
            bytes (the stored size). Default: 'name'.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | QueueStatsPage]
    """

    kwargs = _get_kwargs(
        queue=queue,
        search=search,
        sort=sort,
        limit=limit,
        after=after,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    *,
    client: AuthenticatedClient,
    queue: str | Unset = UNSET,
    search: str | Unset = UNSET,
    sort: str | Unset = "name",
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> Error | QueueStatsPage | None:
    """Search and sort queues by their stored counts

     The counts are refreshed every STATS_INTERVAL_MS. A new queue is listed at once.

    Args:
        queue (str | Unset): Only this queue.
        search (str | Unset): Only names that contain this text, in any case.
        sort (str | Unset): name, or largest first by pending, age (the lag), deadLetters, size or
            bytes (the stored size). Default: 'name'.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | QueueStatsPage
    """

    return (
        await asyncio_detailed(
            client=client,
            queue=queue,
            search=search,
            sort=sort,
            limit=limit,
            after=after,
        )
    ).parsed
