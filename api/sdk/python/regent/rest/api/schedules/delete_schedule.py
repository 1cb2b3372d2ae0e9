from http import HTTPStatus
from typing import Any
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.schedule_deletion import ScheduleDeletion
from ...types import Response


def _get_kwargs(
    queue: str,
    name: str,
) -> dict[str, Any]:

    _kwargs: dict[str, Any] = {
        "method": "delete",
        "url": "/api/v1/schedules/{queue}/{name}".format(
            queue=quote(str(queue), safe=""),
            name=quote(str(name), safe=""),
        ),
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | ScheduleDeletion | None:
    if response.status_code == 200:
        response_200 = ScheduleDeletion.from_dict(response.json())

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
) -> Response[Error | ScheduleDeletion]:
    return Response(
        status_code=HTTPStatus(response.status_code),
        content=response.content,
        headers=response.headers,
        parsed=_parse_response(client=client, response=response),
    )


def sync_detailed(
    queue: str,
    name: str,
    *,
    client: AuthenticatedClient,
) -> Response[Error | ScheduleDeletion]:
    """Delete a schedule

     Messages for times that have already fired are still delivered. A schedule from the definition of a
    task returns while the task has workers; pause it instead.

    Args:
        queue (str): Name of the queue, which need not exist.
        name (str): Name of the schedule within its queue, percent-encoded.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | ScheduleDeletion]
    """

    kwargs = _get_kwargs(
        queue=queue,
        name=name,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    queue: str,
    name: str,
    *,
    client: AuthenticatedClient,
) -> Error | ScheduleDeletion | None:
    """Delete a schedule

     Messages for times that have already fired are still delivered. A schedule from the definition of a
    task returns while the task has workers; pause it instead.

    Args:
        queue (str): Name of the queue, which need not exist.
        name (str): Name of the schedule within its queue, percent-encoded.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | ScheduleDeletion
    """

    return sync_detailed(
        queue=queue,
        name=name,
        client=client,
    ).parsed


async def asyncio_detailed(
    queue: str,
    name: str,
    *,
    client: AuthenticatedClient,
) -> Response[Error | ScheduleDeletion]:
    """Delete a schedule

     Messages for times that have already fired are still delivered. A schedule from the definition of a
    task returns while the task has workers; pause it instead.

    Args:
        queue (str): Name of the queue, which need not exist.
        name (str): Name of the schedule within its queue, percent-encoded.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | ScheduleDeletion]
    """

    kwargs = _get_kwargs(
        queue=queue,
        name=name,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    queue: str,
    name: str,
    *,
    client: AuthenticatedClient,
) -> Error | ScheduleDeletion | None:
    """Delete a schedule

     Messages for times that have already fired are still delivered. A schedule from the definition of a
    task returns while the task has workers; pause it instead.

    Args:
        queue (str): Name of the queue, which need not exist.
        name (str): Name of the schedule within its queue, percent-encoded.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | ScheduleDeletion
    """

    return (
        await asyncio_detailed(
            queue=queue,
            name=name,
            client=client,
        )
    ).parsed
