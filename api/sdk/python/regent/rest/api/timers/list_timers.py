from http import HTTPStatus
from typing import Any
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.timer_list import TimerList
from ...types import UNSET, Response, Unset


def _get_kwargs(
    queue: str,
    *,
    mode: str | Unset = UNSET,
    prefix: str | Unset = UNSET,
    after: str | Unset = UNSET,
    limit: int | Unset = UNSET,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["mode"] = mode

    params["prefix"] = prefix

    params["after"] = after

    params["limit"] = limit

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/timers/{queue}".format(
            queue=quote(str(queue), safe=""),
        ),
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | TimerList | None:
    if response.status_code == 200:
        response_200 = TimerList.from_dict(response.json())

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
) -> Response[Error | TimerList]:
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
    mode: str | Unset = UNSET,
    prefix: str | Unset = UNSET,
    after: str | Unset = UNSET,
    limit: int | Unset = UNSET,
) -> Response[Error | TimerList]:
    """List or count the timers of a queue

     Lists pending timers in byte order of their keys, without payloads. The queue need not exist.

    Args:
        queue (str): Name of the queue.
        mode (str | Unset): list (the default) or count.
        prefix (str | Unset): Selects keys that start with this text. A count requires 1 to 128
            bytes.
        after (str | Unset): The nextAfter of the previous page.
        limit (int | Unset): Timers per page: 100 by default, at most 1000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | TimerList]
    """

    kwargs = _get_kwargs(
        queue=queue,
        mode=mode,
        prefix=prefix,
        after=after,
        limit=limit,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    queue: str,
    *,
    client: AuthenticatedClient,
    mode: str | Unset = UNSET,
    prefix: str | Unset = UNSET,
    after: str | Unset = UNSET,
    limit: int | Unset = UNSET,
) -> Error | TimerList | None:
    """List or count the timers of a queue

     Lists pending timers in byte order of their keys, without payloads. The queue need not exist.

    Args:
        queue (str): Name of the queue.
        mode (str | Unset): list (the default) or count.
        prefix (str | Unset): Selects keys that start with this text. A count requires 1 to 128
            bytes.
        after (str | Unset): The nextAfter of the previous page.
        limit (int | Unset): Timers per page: 100 by default, at most 1000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | TimerList
    """

    return sync_detailed(
        queue=queue,
        client=client,
        mode=mode,
        prefix=prefix,
        after=after,
        limit=limit,
    ).parsed


async def asyncio_detailed(
    queue: str,
    *,
    client: AuthenticatedClient,
    mode: str | Unset = UNSET,
    prefix: str | Unset = UNSET,
    after: str | Unset = UNSET,
    limit: int | Unset = UNSET,
) -> Response[Error | TimerList]:
    """List or count the timers of a queue

     Lists pending timers in byte order of their keys, without payloads. The queue need not exist.

    Args:
        queue (str): Name of the queue.
        mode (str | Unset): list (the default) or count.
        prefix (str | Unset): Selects keys that start with this text. A count requires 1 to 128
            bytes.
        after (str | Unset): The nextAfter of the previous page.
        limit (int | Unset): Timers per page: 100 by default, at most 1000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | TimerList]
    """

    kwargs = _get_kwargs(
        queue=queue,
        mode=mode,
        prefix=prefix,
        after=after,
        limit=limit,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    queue: str,
    *,
    client: AuthenticatedClient,
    mode: str | Unset = UNSET,
    prefix: str | Unset = UNSET,
    after: str | Unset = UNSET,
    limit: int | Unset = UNSET,
) -> Error | TimerList | None:
    """List or count the timers of a queue

     Lists pending timers in byte order of their keys, without payloads. The queue need not exist.

    Args:
        queue (str): Name of the queue.
        mode (str | Unset): list (the default) or count.
        prefix (str | Unset): Selects keys that start with this text. A count requires 1 to 128
            bytes.
        after (str | Unset): The nextAfter of the previous page.
        limit (int | Unset): Timers per page: 100 by default, at most 1000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | TimerList
    """

    return (
        await asyncio_detailed(
            queue=queue,
            client=client,
            mode=mode,
            prefix=prefix,
            after=after,
            limit=limit,
        )
    ).parsed
