from http import HTTPStatus
from typing import Any

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.task_history import TaskHistory
from ...types import UNSET, Response, Unset


def _get_kwargs(
    *,
    queue: str | Unset = UNSET,
    seconds: int | Unset = 900,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["queue"] = queue

    params["seconds"] = seconds

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/stats/task-history",
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | TaskHistory | None:
    if response.status_code == 200:
        response_200 = TaskHistory.from_dict(response.json())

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
) -> Response[Error | TaskHistory]:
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
    seconds: int | Unset = 900,
) -> Response[Error | TaskHistory]:
    """Get the rates, failures and durations of tasks over time

     Includes workers that use SQL. Steps are 10 seconds for up to 20 minutes, one minute for up to two
    hours, and otherwise 15 minutes. An attempt counts in the step in which it ended.

    Args:
        queue (str | Unset): Only the task with this queue.
        seconds (int | Unset): How far to go back. Default: 900.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | TaskHistory]
    """

    kwargs = _get_kwargs(
        queue=queue,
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
    seconds: int | Unset = 900,
) -> Error | TaskHistory | None:
    """Get the rates, failures and durations of tasks over time

     Includes workers that use SQL. Steps are 10 seconds for up to 20 minutes, one minute for up to two
    hours, and otherwise 15 minutes. An attempt counts in the step in which it ended.

    Args:
        queue (str | Unset): Only the task with this queue.
        seconds (int | Unset): How far to go back. Default: 900.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | TaskHistory
    """

    return sync_detailed(
        client=client,
        queue=queue,
        seconds=seconds,
    ).parsed


async def asyncio_detailed(
    *,
    client: AuthenticatedClient,
    queue: str | Unset = UNSET,
    seconds: int | Unset = 900,
) -> Response[Error | TaskHistory]:
    """Get the rates, failures and durations of tasks over time

     Includes workers that use SQL. Steps are 10 seconds for up to 20 minutes, one minute for up to two
    hours, and otherwise 15 minutes. An attempt counts in the step in which it ended.

    Args:
        queue (str | Unset): Only the task with this queue.
        seconds (int | Unset): How far to go back. Default: 900.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | TaskHistory]
    """

    kwargs = _get_kwargs(
        queue=queue,
        seconds=seconds,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    *,
    client: AuthenticatedClient,
    queue: str | Unset = UNSET,
    seconds: int | Unset = 900,
) -> Error | TaskHistory | None:
    """Get the rates, failures and durations of tasks over time

     Includes workers that use SQL. Steps are 10 seconds for up to 20 minutes, one minute for up to two
    hours, and otherwise 15 minutes. An attempt counts in the step in which it ended.

    Args:
        queue (str | Unset): Only the task with this queue.
        seconds (int | Unset): How far to go back. Default: 900.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | TaskHistory
    """

    return (
        await asyncio_detailed(
            client=client,
            queue=queue,
            seconds=seconds,
        )
    ).parsed
