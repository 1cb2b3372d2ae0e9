from http import HTTPStatus
from typing import Any
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.stream_state_page import StreamStatePage
from ...types import UNSET, Response, Unset


def _get_kwargs(
    name: str,
    partition_id: str,
    *,
    start: str | Unset = UNSET,
    limit: int | Unset = 100,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["start"] = start

    params["limit"] = limit

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/streams/v1/queries/{name}/partitions/{partition_id}/state".format(
            name=quote(str(name), safe=""),
            partition_id=quote(str(partition_id), safe=""),
        ),
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | StreamStatePage | None:
    if response.status_code == 200:
        response_200 = StreamStatePage.from_dict(response.json())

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
) -> Response[Error | StreamStatePage]:
    return Response(
        status_code=HTTPStatus(response.status_code),
        content=response.content,
        headers=response.headers,
        parsed=_parse_response(client=client, response=response),
    )


def sync_detailed(
    name: str,
    partition_id: str,
    *,
    client: AuthenticatedClient,
    start: str | Unset = UNSET,
    limit: int | Unset = 100,
) -> Response[Error | StreamStatePage]:
    """Page through the state of a stream query in one partition

     A page ends after about 4 MiB of values. An unknown query or partition returns 404.

    Args:
        name (str): Percent-encoded.
        partition_id (str): Id of the source partition.
        start (str | Unset): The lowest key to return, such as the nextStart of the previous page.
        limit (int | Unset): Keys per page. Default: 100.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | StreamStatePage]
    """

    kwargs = _get_kwargs(
        name=name,
        partition_id=partition_id,
        start=start,
        limit=limit,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    name: str,
    partition_id: str,
    *,
    client: AuthenticatedClient,
    start: str | Unset = UNSET,
    limit: int | Unset = 100,
) -> Error | StreamStatePage | None:
    """Page through the state of a stream query in one partition

     A page ends after about 4 MiB of values. An unknown query or partition returns 404.

    Args:
        name (str): Percent-encoded.
        partition_id (str): Id of the source partition.
        start (str | Unset): The lowest key to return, such as the nextStart of the previous page.
        limit (int | Unset): Keys per page. Default: 100.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | StreamStatePage
    """

    return sync_detailed(
        name=name,
        partition_id=partition_id,
        client=client,
        start=start,
        limit=limit,
    ).parsed


async def asyncio_detailed(
    name: str,
    partition_id: str,
    *,
    client: AuthenticatedClient,
    start: str | Unset = UNSET,
    limit: int | Unset = 100,
) -> Response[Error | StreamStatePage]:
    """Page through the state of a stream query in one partition

     A page ends after about 4 MiB of values. An unknown query or partition returns 404.

    Args:
        name (str): Percent-encoded.
        partition_id (str): Id of the source partition.
        start (str | Unset): The lowest key to return, such as the nextStart of the previous page.
        limit (int | Unset): Keys per page. Default: 100.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | StreamStatePage]
    """

    kwargs = _get_kwargs(
        name=name,
        partition_id=partition_id,
        start=start,
        limit=limit,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    name: str,
    partition_id: str,
    *,
    client: AuthenticatedClient,
    start: str | Unset = UNSET,
    limit: int | Unset = 100,
) -> Error | StreamStatePage | None:
    """Page through the state of a stream query in one partition

     A page ends after about 4 MiB of values. An unknown query or partition returns 404.

    Args:
        name (str): Percent-encoded.
        partition_id (str): Id of the source partition.
        start (str | Unset): The lowest key to return, such as the nextStart of the previous page.
        limit (int | Unset): Keys per page. Default: 100.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | StreamStatePage
    """

    return (
        await asyncio_detailed(
            name=name,
            partition_id=partition_id,
            client=client,
            start=start,
            limit=limit,
        )
    ).parsed
