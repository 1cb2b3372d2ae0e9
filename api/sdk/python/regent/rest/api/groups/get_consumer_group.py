from http import HTTPStatus
from typing import Any
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.get_consumer_group_response_200 import GetConsumerGroupResponse200
from ...types import UNSET, Response, Unset


def _get_kwargs(
    group: str,
    *,
    max_partitions: int | Unset = UNSET,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["maxPartitions"] = max_partitions

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/consumer-groups/{group}".format(
            group=quote(str(group), safe=""),
        ),
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | GetConsumerGroupResponse200 | None:
    if response.status_code == 200:
        response_200 = GetConsumerGroupResponse200.from_dict(response.json())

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
) -> Response[Error | GetConsumerGroupResponse200]:
    return Response(
        status_code=HTTPStatus(response.status_code),
        content=response.content,
        headers=response.headers,
        parsed=_parse_response(client=client, response=response),
    )


def sync_detailed(
    group: str,
    *,
    client: AuthenticatedClient,
    max_partitions: int | Unset = UNSET,
) -> Response[Error | GetConsumerGroupResponse200]:
    """Get a consumer group

     Returns the group's position and lease for each partition in which it has a cursor. An unknown group
    returns an empty object.

    Args:
        group (str): Name of the consumer group, percent-encoded.
        max_partitions (int | Unset): In a queue with more partitions, list only those with
            pending messages, and at most this many.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | GetConsumerGroupResponse200]
    """

    kwargs = _get_kwargs(
        group=group,
        max_partitions=max_partitions,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    group: str,
    *,
    client: AuthenticatedClient,
    max_partitions: int | Unset = UNSET,
) -> Error | GetConsumerGroupResponse200 | None:
    """Get a consumer group

     Returns the group's position and lease for each partition in which it has a cursor. An unknown group
    returns an empty object.

    Args:
        group (str): Name of the consumer group, percent-encoded.
        max_partitions (int | Unset): In a queue with more partitions, list only those with
            pending messages, and at most this many.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | GetConsumerGroupResponse200
    """

    return sync_detailed(
        group=group,
        client=client,
        max_partitions=max_partitions,
    ).parsed


async def asyncio_detailed(
    group: str,
    *,
    client: AuthenticatedClient,
    max_partitions: int | Unset = UNSET,
) -> Response[Error | GetConsumerGroupResponse200]:
    """Get a consumer group

     Returns the group's position and lease for each partition in which it has a cursor. An unknown group
    returns an empty object.

    Args:
        group (str): Name of the consumer group, percent-encoded.
        max_partitions (int | Unset): In a queue with more partitions, list only those with
            pending messages, and at most this many.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | GetConsumerGroupResponse200]
    """

    kwargs = _get_kwargs(
        group=group,
        max_partitions=max_partitions,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    group: str,
    *,
    client: AuthenticatedClient,
    max_partitions: int | Unset = UNSET,
) -> Error | GetConsumerGroupResponse200 | None:
    """Get a consumer group

     Returns the group's position and lease for each partition in which it has a cursor. An unknown group
    returns an empty object.

    Args:
        group (str): Name of the consumer group, percent-encoded.
        max_partitions (int | Unset): In a queue with more partitions, list only those with
            pending messages, and at most this many.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | GetConsumerGroupResponse200
    """

    return (
        await asyncio_detailed(
            group=group,
            client=client,
            max_partitions=max_partitions,
        )
    ).parsed
