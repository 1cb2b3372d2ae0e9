from http import HTTPStatus
from typing import Any

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.located_jobs import LocatedJobs
from ...types import UNSET, Response, Unset


def _get_kwargs(
    *,
    transaction_id: str,
    queue: str | Unset = UNSET,
    after: str | Unset = UNSET,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["transactionId"] = transaction_id

    params["queue"] = queue

    params["after"] = after

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/jobs/locate",
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | LocatedJobs | None:
    if response.status_code == 200:
        response_200 = LocatedJobs.from_dict(response.json())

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
) -> Response[Error | LocatedJobs]:
    return Response(
        status_code=HTTPStatus(response.status_code),
        content=response.content,
        headers=response.headers,
        parsed=_parse_response(client=client, response=response),
    )


def sync_detailed(
    *,
    client: AuthenticatedClient,
    transaction_id: str,
    queue: str | Unset = UNSET,
    after: str | Unset = UNSET,
) -> Response[Error | LocatedJobs]:
    """Find jobs by their id alone

     Examines up to 10000 partitions of each queue, for at most five seconds. With after, it continues
    through all partitions. A program that knows the queue and the partition should use GET /api/v1/jobs
    instead.

    Args:
        transaction_id (str): The id of the job, or that of the result of a Django task.
        queue (str | Unset): Only this queue.
        after (str | Unset): The value of next from a partial result.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | LocatedJobs]
    """

    kwargs = _get_kwargs(
        transaction_id=transaction_id,
        queue=queue,
        after=after,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    *,
    client: AuthenticatedClient,
    transaction_id: str,
    queue: str | Unset = UNSET,
    after: str | Unset = UNSET,
) -> Error | LocatedJobs | None:
    """Find jobs by their id alone

     Examines up to 10000 partitions of each queue, for at most five seconds. With after, it continues
    through all partitions. A program that knows the queue and the partition should use GET /api/v1/jobs
    instead.

    Args:
        transaction_id (str): The id of the job, or that of the result of a Django task.
        queue (str | Unset): Only this queue.
        after (str | Unset): The value of next from a partial result.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | LocatedJobs
    """

    return sync_detailed(
        client=client,
        transaction_id=transaction_id,
        queue=queue,
        after=after,
    ).parsed


async def asyncio_detailed(
    *,
    client: AuthenticatedClient,
    transaction_id: str,
    queue: str | Unset = UNSET,
    after: str | Unset = UNSET,
) -> Response[Error | LocatedJobs]:
    """Find jobs by their id alone

     Examines up to 10000 partitions of each queue, for at most five seconds. With after, it continues
    through all partitions. A program that knows the queue and the partition should use GET /api/v1/jobs
    instead.

    Args:
        transaction_id (str): The id of the job, or that of the result of a Django task.
        queue (str | Unset): Only this queue.
        after (str | Unset): The value of next from a partial result.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | LocatedJobs]
    """

    kwargs = _get_kwargs(
        transaction_id=transaction_id,
        queue=queue,
        after=after,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    *,
    client: AuthenticatedClient,
    transaction_id: str,
    queue: str | Unset = UNSET,
    after: str | Unset = UNSET,
) -> Error | LocatedJobs | None:
    """Find jobs by their id alone

     Examines up to 10000 partitions of each queue, for at most five seconds. With after, it continues
    through all partitions. A program that knows the queue and the partition should use GET /api/v1/jobs
    instead.

    Args:
        transaction_id (str): The id of the job, or that of the result of a Django task.
        queue (str | Unset): Only this queue.
        after (str | Unset): The value of next from a partial result.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | LocatedJobs
    """

    return (
        await asyncio_detailed(
            client=client,
            transaction_id=transaction_id,
            queue=queue,
            after=after,
        )
    ).parsed
