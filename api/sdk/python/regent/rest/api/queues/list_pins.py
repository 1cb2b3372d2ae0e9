from http import HTTPStatus
from typing import Any
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.pin_page import PinPage
from ...types import UNSET, Response, Unset


def _get_kwargs(
    queue: str,
    *,
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["limit"] = limit

    params["after"] = after

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/resources/queues/{queue}/pins".format(
            queue=quote(str(queue), safe=""),
        ),
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | PinPage | None:
    if response.status_code == 200:
        response_200 = PinPage.from_dict(response.json())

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
) -> Response[Error | PinPage]:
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
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> Response[Error | PinPage]:
    """List the groups that retention waits for

     completedRetentionSeconds deletes only messages that every group has consumed. The counts are
    refreshed every STATS_INTERVAL_MS.

    Args:
        queue (str): Name of the queue, percent-encoded.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | PinPage]
    """

    kwargs = _get_kwargs(
        queue=queue,
        limit=limit,
        after=after,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    queue: str,
    *,
    client: AuthenticatedClient,
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> Error | PinPage | None:
    """List the groups that retention waits for

     completedRetentionSeconds deletes only messages that every group has consumed. The counts are
    refreshed every STATS_INTERVAL_MS.

    Args:
        queue (str): Name of the queue, percent-encoded.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | PinPage
    """

    return sync_detailed(
        queue=queue,
        client=client,
        limit=limit,
        after=after,
    ).parsed


async def asyncio_detailed(
    queue: str,
    *,
    client: AuthenticatedClient,
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> Response[Error | PinPage]:
    """List the groups that retention waits for

     completedRetentionSeconds deletes only messages that every group has consumed. The counts are
    refreshed every STATS_INTERVAL_MS.

    Args:
        queue (str): Name of the queue, percent-encoded.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | PinPage]
    """

    kwargs = _get_kwargs(
        queue=queue,
        limit=limit,
        after=after,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    queue: str,
    *,
    client: AuthenticatedClient,
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> Error | PinPage | None:
    """List the groups that retention waits for

     completedRetentionSeconds deletes only messages that every group has consumed. The counts are
    refreshed every STATS_INTERVAL_MS.

    Args:
        queue (str): Name of the queue, percent-encoded.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | PinPage
    """

    return (
        await asyncio_detailed(
            queue=queue,
            client=client,
            limit=limit,
            after=after,
        )
    ).parsed
