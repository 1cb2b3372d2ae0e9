from http import HTTPStatus
from typing import Any
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.message_state import MessageState
from ...types import Response


def _get_kwargs(
    partition_id: str,
    offset: int,
) -> dict[str, Any]:

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/partitions/{partition_id}/messages/{offset}".format(
            partition_id=quote(str(partition_id), safe=""),
            offset=quote(str(offset), safe=""),
        ),
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | MessageState | None:
    if response.status_code == 200:
        response_200 = MessageState.from_dict(response.json())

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
) -> Response[Error | MessageState]:
    return Response(
        status_code=HTTPStatus(response.status_code),
        content=response.content,
        headers=response.headers,
        parsed=_parse_response(client=client, response=response),
    )


def sync_detailed(
    partition_id: str,
    offset: int,
    *,
    client: AuthenticatedClient,
) -> Response[Error | MessageState]:
    """Get a message and its status in every group

     Returns 404 if retention or compaction has deleted the message.

    Args:
        partition_id (str): Id of the partition.
        offset (int): Offset of the message.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | MessageState]
    """

    kwargs = _get_kwargs(
        partition_id=partition_id,
        offset=offset,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    partition_id: str,
    offset: int,
    *,
    client: AuthenticatedClient,
) -> Error | MessageState | None:
    """Get a message and its status in every group

     Returns 404 if retention or compaction has deleted the message.

    Args:
        partition_id (str): Id of the partition.
        offset (int): Offset of the message.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | MessageState
    """

    return sync_detailed(
        partition_id=partition_id,
        offset=offset,
        client=client,
    ).parsed


async def asyncio_detailed(
    partition_id: str,
    offset: int,
    *,
    client: AuthenticatedClient,
) -> Response[Error | MessageState]:
    """Get a message and its status in every group

     Returns 404 if retention or compaction has deleted the message.

    Args:
        partition_id (str): Id of the partition.
        offset (int): Offset of the message.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | MessageState]
    """

    kwargs = _get_kwargs(
        partition_id=partition_id,
        offset=offset,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    partition_id: str,
    offset: int,
    *,
    client: AuthenticatedClient,
) -> Error | MessageState | None:
    """Get a message and its status in every group

     Returns 404 if retention or compaction has deleted the message.

    Args:
        partition_id (str): Id of the partition.
        offset (int): Offset of the message.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | MessageState
    """

    return (
        await asyncio_detailed(
            partition_id=partition_id,
            offset=offset,
            client=client,
        )
    ).parsed
