from http import HTTPStatus
from typing import Any
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.stream_partition_page import StreamPartitionPage
from ...types import UNSET, Response, Unset


def _get_kwargs(
    name: str,
    *,
    ripe_at_or_before: int | Unset = UNSET,
    after: str | Unset = UNSET,
    limit: int | Unset = 100,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["ripe_at_or_before"] = ripe_at_or_before

    params["after"] = after

    params["limit"] = limit

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/streams/v1/queries/{name}/partitions".format(
            name=quote(str(name), safe=""),
        ),
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | StreamPartitionPage | None:
    if response.status_code == 200:
        response_200 = StreamPartitionPage.from_dict(response.json())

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
) -> Response[Error | StreamPartitionPage]:
    return Response(
        status_code=HTTPStatus(response.status_code),
        content=response.content,
        headers=response.headers,
        parsed=_parse_response(client=client, response=response),
    )


def sync_detailed(
    name: str,
    *,
    client: AuthenticatedClient,
    ripe_at_or_before: int | Unset = UNSET,
    after: str | Unset = UNSET,
    limit: int | Unset = 100,
) -> Response[Error | StreamPartitionPage]:
    """List the partitions in which a stream query has state

     Finds the windows of partitions that receive no more messages. An unknown query returns 404.

    Args:
        name (str): Percent-encoded.
        ripe_at_or_before (int | Unset): Considers only values whose member windowEnd is a number
            no greater than this.
        after (str | Unset): The nextAfter of the previous page.
        limit (int | Unset): Partitions per page. Default: 100.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | StreamPartitionPage]
    """

    kwargs = _get_kwargs(
        name=name,
        ripe_at_or_before=ripe_at_or_before,
        after=after,
        limit=limit,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    name: str,
    *,
    client: AuthenticatedClient,
    ripe_at_or_before: int | Unset = UNSET,
    after: str | Unset = UNSET,
    limit: int | Unset = 100,
) -> Error | StreamPartitionPage | None:
    """List the partitions in which a stream query has state

     Finds the windows of partitions that receive no more messages. An unknown query returns 404.

    Args:
        name (str): Percent-encoded.
        ripe_at_or_before (int | Unset): Considers only values whose member windowEnd is a number
            no greater than this.
        after (str | Unset): The nextAfter of the previous page.
        limit (int | Unset): Partitions per page. Default: 100.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | StreamPartitionPage
    """

    return sync_detailed(
        name=name,
        client=client,
        ripe_at_or_before=ripe_at_or_before,
        after=after,
        limit=limit,
    ).parsed


async def asyncio_detailed(
    name: str,
    *,
    client: AuthenticatedClient,
    ripe_at_or_before: int | Unset = UNSET,
    after: str | Unset = UNSET,
    limit: int | Unset = 100,
) -> Response[Error | StreamPartitionPage]:
    """List the partitions in which a stream query has state

     Finds the windows of partitions that receive no more messages. An unknown query returns 404.

    Args:
        name (str): Percent-encoded.
        ripe_at_or_before (int | Unset): Considers only values whose member windowEnd is a number
            no greater than this.
        after (str | Unset): The nextAfter of the previous page.
        limit (int | Unset): Partitions per page. Default: 100.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | StreamPartitionPage]
    """

    kwargs = _get_kwargs(
        name=name,
        ripe_at_or_before=ripe_at_or_before,
        after=after,
        limit=limit,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    name: str,
    *,
    client: AuthenticatedClient,
    ripe_at_or_before: int | Unset = UNSET,
    after: str | Unset = UNSET,
    limit: int | Unset = 100,
) -> Error | StreamPartitionPage | None:
    """List the partitions in which a stream query has state

     Finds the windows of partitions that receive no more messages. An unknown query returns 404.

    Args:
        name (str): Percent-encoded.
        ripe_at_or_before (int | Unset): Considers only values whose member windowEnd is a number
            no greater than this.
        after (str | Unset): The nextAfter of the previous page.
        limit (int | Unset): Partitions per page. Default: 100.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | StreamPartitionPage
    """

    return (
        await asyncio_detailed(
            name=name,
            client=client,
            ripe_at_or_before=ripe_at_or_before,
            after=after,
            limit=limit,
        )
    ).parsed
