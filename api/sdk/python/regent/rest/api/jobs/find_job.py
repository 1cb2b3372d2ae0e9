from http import HTTPStatus
from typing import Any

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.job import Job
from ...types import UNSET, Response, Unset


def _get_kwargs(
    *,
    queue: str,
    transaction_id: str,
    partition: str | Unset = UNSET,
    consumer_group: str | Unset = UNSET,
    explain: bool | Unset = UNSET,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["queue"] = queue

    params["transactionId"] = transaction_id

    params["partition"] = partition

    params["consumerGroup"] = consumer_group

    params["explain"] = explain

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/jobs",
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | Job | None:
    if response.status_code == 200:
        response_200 = Job.from_dict(response.json())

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
) -> Response[Error | Job]:
    return Response(
        status_code=HTTPStatus(response.status_code),
        content=response.content,
        headers=response.headers,
        parsed=_parse_response(client=client, response=response),
    )


def sync_detailed(
    *,
    client: AuthenticatedClient,
    queue: str,
    transaction_id: str,
    partition: str | Unset = UNSET,
    consumer_group: str | Unset = UNSET,
    explain: bool | Unset = UNSET,
) -> Response[Error | Job]:
    """Get the status of a job by its id

     Finds the next timer with the id, or else the newest message within the deduplication window or
    among the 5000 segments of its partition before that.

    Args:
        queue (str): Name of the queue.
        transaction_id (str): The id of the push, or the txn of the timer.
        partition (str | Unset): The partition that the push named. Defaults to Default, which
            includes all spread partitions.
        consumer_group (str | Unset): Selects one group. __QUEUE_MODE__ means consumers without a
            group.
        explain (bool | Unset): Also return its details, and why it does not run.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | Job]
    """

    kwargs = _get_kwargs(
        queue=queue,
        transaction_id=transaction_id,
        partition=partition,
        consumer_group=consumer_group,
        explain=explain,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    *,
    client: AuthenticatedClient,
    queue: str,
    transaction_id: str,
    partition: str | Unset = UNSET,
    consumer_group: str | Unset = UNSET,
    explain: bool | Unset = UNSET,
) -> Error | Job | None:
    """Get the status of a job by its id

     Finds the next timer with the id, or else the newest message within the deduplication window or
    among the 5000 segments of its partition before that.

    Args:
        queue (str): Name of the queue.
        transaction_id (str): The id of the push, or the txn of the timer.
        partition (str | Unset): The partition that the push named. Defaults to Default, which
            includes all spread partitions.
        consumer_group (str | Unset): Selects one group. __QUEUE_MODE__ means consumers without a
            group.
        explain (bool | Unset): Also return its details, and why it does not run.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | Job
    """

    return sync_detailed(
        client=client,
        queue=queue,
        transaction_id=transaction_id,
        partition=partition,
        consumer_group=consumer_group,
        explain=explain,
    ).parsed


async def asyncio_detailed(
    *,
    client: AuthenticatedClient,
    queue: str,
    transaction_id: str,
    partition: str | Unset = UNSET,
    consumer_group: str | Unset = UNSET,
    explain: bool | Unset = UNSET,
) -> Response[Error | Job]:
    """Get the status of a job by its id

     Finds the next timer with the id, or else the newest message within the deduplication window or
    among the 5000 segments of its partition before that.

    Args:
        queue (str): Name of the queue.
        transaction_id (str): The id of the push, or the txn of the timer.
        partition (str | Unset): The partition that the push named. Defaults to Default, which
            includes all spread partitions.
        consumer_group (str | Unset): Selects one group. __QUEUE_MODE__ means consumers without a
            group.
        explain (bool | Unset): Also return its details, and why it does not run.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | Job]
    """

    kwargs = _get_kwargs(
        queue=queue,
        transaction_id=transaction_id,
        partition=partition,
        consumer_group=consumer_group,
        explain=explain,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    *,
    client: AuthenticatedClient,
    queue: str,
    transaction_id: str,
    partition: str | Unset = UNSET,
    consumer_group: str | Unset = UNSET,
    explain: bool | Unset = UNSET,
) -> Error | Job | None:
    """Get the status of a job by its id

     Finds the next timer with the id, or else the newest message within the deduplication window or
    among the 5000 segments of its partition before that.

    Args:
        queue (str): Name of the queue.
        transaction_id (str): The id of the push, or the txn of the timer.
        partition (str | Unset): The partition that the push named. Defaults to Default, which
            includes all spread partitions.
        consumer_group (str | Unset): Selects one group. __QUEUE_MODE__ means consumers without a
            group.
        explain (bool | Unset): Also return its details, and why it does not run.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | Job
    """

    return (
        await asyncio_detailed(
            client=client,
            queue=queue,
            transaction_id=transaction_id,
            partition=partition,
            consumer_group=consumer_group,
            explain=explain,
        )
    ).parsed
