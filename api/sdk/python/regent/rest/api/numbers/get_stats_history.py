from http import HTTPStatus
from typing import Any

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.stats_history import StatsHistory
from ...types import UNSET, Response, Unset


def _get_kwargs(
    *,
    queue: str | Unset = UNSET,
    consumer_group: str | Unset = UNSET,
    seconds: int | Unset = 900,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["queue"] = queue

    params["consumerGroup"] = consumer_group

    params["seconds"] = seconds

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/stats/history",
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | StatsHistory | None:
    if response.status_code == 200:
        response_200 = StatsHistory.from_dict(response.json())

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
) -> Response[Error | StatsHistory]:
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
    consumer_group: str | Unset = UNSET,
    seconds: int | Unset = 900,
) -> Response[Error | StatsHistory]:
    """Get recent traffic and backlog

     Includes traffic through SQL. Steps are 10 seconds for up to 20 minutes, one minute for up to two
    hours, and otherwise 15 minutes. Rates are too low for a step in which idle partitions were deleted.

    Args:
        queue (str | Unset): Only this queue.
        consumer_group (str | Unset): The group whose consumption, pending messages and lag to
            return. Requires queue. An unknown group has no points.
        seconds (int | Unset): How far to go back. Default: 900.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | StatsHistory]
    """

    kwargs = _get_kwargs(
        queue=queue,
        consumer_group=consumer_group,
        seconds=seconds,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    *,
    client: AuthenticatedClient,
    queue: str | Unset = UNSET,
    consumer_group: str | Unset = UNSET,
    seconds: int | Unset = 900,
) -> Error | StatsHistory | None:
    """Get recent traffic and backlog

     Includes traffic through SQL. Steps are 10 seconds for up to 20 minutes, one minute for up to two
    hours, and otherwise 15 minutes. Rates are too low for a step in which idle partitions were deleted.

    Args:
        queue (str | Unset): Only this queue.
        consumer_group (str | Unset): The group whose consumption, pending messages and lag to
            return. Requires queue. An unknown group has no points.
        seconds (int | Unset): How far to go back. Default: 900.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | StatsHistory
    """

    return sync_detailed(
        client=client,
        queue=queue,
        consumer_group=consumer_group,
        seconds=seconds,
    ).parsed


async def asyncio_detailed(
    *,
    client: AuthenticatedClient,
    queue: str | Unset = UNSET,
    consumer_group: str | Unset = UNSET,
    seconds: int | Unset = 900,
) -> Response[Error | StatsHistory]:
    """Get recent traffic and backlog

     Includes traffic through SQL. Steps are 10 seconds for up to 20 minutes, one minute for up to two
    hours, and otherwise 15 minutes. Rates are too low for a step in which idle partitions were deleted.

    Args:
        queue (str | Unset): Only this queue.
        consumer_group (str | Unset): The group whose consumption, pending messages and lag to
            return. Requires queue. An unknown group has no points.
        seconds (int | Unset): How far to go back. Default: 900.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | StatsHistory]
    """

    kwargs = _get_kwargs(
        queue=queue,
        consumer_group=consumer_group,
        seconds=seconds,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    *,
    client: AuthenticatedClient,
    queue: str | Unset = UNSET,
    consumer_group: str | Unset = UNSET,
    seconds: int | Unset = 900,
) -> Error | StatsHistory | None:
    """Get recent traffic and backlog

     Includes traffic through SQL. Steps are 10 seconds for up to 20 minutes, one minute for up to two
    hours, and otherwise 15 minutes. Rates are too low for a step in which idle partitions were deleted.

    Args:
        queue (str | Unset): Only this queue.
        consumer_group (str | Unset): The group whose consumption, pending messages and lag to
            return. Requires queue. An unknown group has no points.
        seconds (int | Unset): How far to go back. Default: 900.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | StatsHistory
    """

    return (
        await asyncio_detailed(
            client=client,
            queue=queue,
            consumer_group=consumer_group,
            seconds=seconds,
        )
    ).parsed
