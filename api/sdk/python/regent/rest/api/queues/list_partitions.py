from http import HTTPStatus
from typing import Any
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.partition_page import PartitionPage
from ...types import UNSET, Response, Unset


def _get_kwargs(
    queue: str,
    *,
    consumer_group: str | Unset = UNSET,
    partition: str | Unset = UNSET,
    prefix: str | Unset = UNSET,
    sort: str | Unset = "name",
    max_partitions: int | Unset = UNSET,
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["consumerGroup"] = consumer_group

    params["partition"] = partition

    params["prefix"] = prefix

    params["sort"] = sort

    params["maxPartitions"] = max_partitions

    params["limit"] = limit

    params["after"] = after

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/resources/queues/{queue}/partitions".format(
            queue=quote(str(queue), safe=""),
        ),
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | PartitionPage | None:
    if response.status_code == 200:
        response_200 = PartitionPage.from_dict(response.json())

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
) -> Response[Error | PartitionPage]:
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
    consumer_group: str | Unset = UNSET,
    partition: str | Unset = UNSET,
    prefix: str | Unset = UNSET,
    sort: str | Unset = "name",
    max_partitions: int | Unset = UNSET,
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> Response[Error | PartitionPage]:
    """List partitions with a group's position

     The counts are current. Any order but name reads all matching partitions and returns only those with
    pending messages.

    Args:
        queue (str): Name of the queue, percent-encoded.
        consumer_group (str | Unset): The group to describe. The default is the slowest group of
            each partition.
        partition (str | Unset): Only this partition.
        prefix (str | Unset): Only names that start with this text.
        sort (str | Unset): name, or largest first by pending or age (the lag). lag is the same as
            pending. With a group, leased lists the partitions that its consumers hold, oldest lease
            first. Default: 'name'.
        max_partitions (int | Unset): For the orders pending and age, stop after more partitions
            than this, and set partial.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | PartitionPage]
    """

    kwargs = _get_kwargs(
        queue=queue,
        consumer_group=consumer_group,
        partition=partition,
        prefix=prefix,
        sort=sort,
        max_partitions=max_partitions,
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
    consumer_group: str | Unset = UNSET,
    partition: str | Unset = UNSET,
    prefix: str | Unset = UNSET,
    sort: str | Unset = "name",
    max_partitions: int | Unset = UNSET,
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> Error | PartitionPage | None:
    """List partitions with a group's position

     The counts are current. Any order but name reads all matching partitions and returns only those with
    pending messages.

    Args:
        queue (str): Name of the queue, percent-encoded.
        consumer_group (str | Unset): The group to describe. The default is the slowest group of
            each partition.
        partition (str | Unset): Only this partition.
        prefix (str | Unset): Only names that start with this text.
        sort (str | Unset): name, or largest first by pending or age (the lag). lag is the same as
            pending. With a group, leased lists the partitions that its consumers hold, oldest lease
            first. Default: 'name'.
        max_partitions (int | Unset): For the orders pending and age, stop after more partitions
            than this, and set partial.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | PartitionPage
    """

    return sync_detailed(
        queue=queue,
        client=client,
        consumer_group=consumer_group,
        partition=partition,
        prefix=prefix,
        sort=sort,
        max_partitions=max_partitions,
        limit=limit,
        after=after,
    ).parsed


async def asyncio_detailed(
    queue: str,
    *,
    client: AuthenticatedClient,
    consumer_group: str | Unset = UNSET,
    partition: str | Unset = UNSET,
    prefix: str | Unset = UNSET,
    sort: str | Unset = "name",
    max_partitions: int | Unset = UNSET,
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> Response[Error | PartitionPage]:
    """List partitions with a group's position

     The counts are current. Any order but name reads all matching partitions and returns only those with
    pending messages.

    Args:
        queue (str): Name of the queue, percent-encoded.
        consumer_group (str | Unset): The group to describe. The default is the slowest group of
            each partition.
        partition (str | Unset): Only this partition.
        prefix (str | Unset): Only names that start with this text.
        sort (str | Unset): name, or largest first by pending or age (the lag). lag is the same as
            pending. With a group, leased lists the partitions that its consumers hold, oldest lease
            first. Default: 'name'.
        max_partitions (int | Unset): For the orders pending and age, stop after more partitions
            than this, and set partial.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | PartitionPage]
    """

    kwargs = _get_kwargs(
        queue=queue,
        consumer_group=consumer_group,
        partition=partition,
        prefix=prefix,
        sort=sort,
        max_partitions=max_partitions,
        limit=limit,
        after=after,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    queue: str,
    *,
    client: AuthenticatedClient,
    consumer_group: str | Unset = UNSET,
    partition: str | Unset = UNSET,
    prefix: str | Unset = UNSET,
    sort: str | Unset = "name",
    max_partitions: int | Unset = UNSET,
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> Error | PartitionPage | None:
    """List partitions with a group's position

     The counts are current. Any order but name reads all matching partitions and returns only those with
    pending messages.

    Args:
        queue (str): Name of the queue, percent-encoded.
        consumer_group (str | Unset): The group to describe. The default is the slowest group of
            each partition.
        partition (str | Unset): Only this partition.
        prefix (str | Unset): Only names that start with this text.
        sort (str | Unset): name, or largest first by pending or age (the lag). lag is the same as
            pending. With a group, leased lists the partitions that its consumers hold, oldest lease
            first. Default: 'name'.
        max_partitions (int | Unset): For the orders pending and age, stop after more partitions
            than this, and set partial.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | PartitionPage
    """

    return (
        await asyncio_detailed(
            queue=queue,
            client=client,
            consumer_group=consumer_group,
            partition=partition,
            prefix=prefix,
            sort=sort,
            max_partitions=max_partitions,
            limit=limit,
            after=after,
        )
    ).parsed
