from http import HTTPStatus
from typing import Any
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.job_page import JobPage
from ...models.list_jobs_state import ListJobsState
from ...types import UNSET, Response, Unset


def _get_kwargs(
    group: str,
    queue: str,
    *,
    state: ListJobsState | Unset = ListJobsState.PENDING,
    partition: str | Unset = UNSET,
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    json_state: str | Unset = UNSET
    if not isinstance(state, Unset):
        json_state = state.value

    params["state"] = json_state

    params["partition"] = partition

    params["limit"] = limit

    params["after"] = after

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/consumer-groups/{group}/queues/{queue}/jobs".format(
            group=quote(str(group), safe=""),
            queue=quote(str(queue), safe=""),
        ),
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | JobPage | None:
    if response.status_code == 200:
        response_200 = JobPage.from_dict(response.json())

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
) -> Response[Error | JobPage]:
    return Response(
        status_code=HTTPStatus(response.status_code),
        content=response.content,
        headers=response.headers,
        parsed=_parse_response(client=client, response=response),
    )


def sync_detailed(
    group: str,
    queue: str,
    *,
    client: AuthenticatedClient,
    state: ListJobsState | Unset = ListJobsState.PENDING,
    partition: str | Unset = UNSET,
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> Response[Error | JobPage]:
    """List a group's jobs in one state

     Jobs are in order of partition. Within one, the oldest come first, or if they are finished the
    newest. A request examines at most 5000 partitions or 50000 jobs, so a page can be short or empty.
    Continue until next is absent.

    Args:
        group (str): Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers
            without a group.
        queue (str): Name of the queue, percent-encoded.
        state (ListJobsState | Unset): The state of the jobs. Scheduled jobs are the queue's
            timers. Default: ListJobsState.PENDING.
        partition (str | Unset): Only this partition.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | JobPage]
    """

    kwargs = _get_kwargs(
        group=group,
        queue=queue,
        state=state,
        partition=partition,
        limit=limit,
        after=after,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    group: str,
    queue: str,
    *,
    client: AuthenticatedClient,
    state: ListJobsState | Unset = ListJobsState.PENDING,
    partition: str | Unset = UNSET,
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> Error | JobPage | None:
    """List a group's jobs in one state

     Jobs are in order of partition. Within one, the oldest come first, or if they are finished the
    newest. A request examines at most 5000 partitions or 50000 jobs, so a page can be short or empty.
    Continue until next is absent.

    Args:
        group (str): Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers
            without a group.
        queue (str): Name of the queue, percent-encoded.
        state (ListJobsState | Unset): The state of the jobs. Scheduled jobs are the queue's
            timers. Default: ListJobsState.PENDING.
        partition (str | Unset): Only this partition.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | JobPage
    """

    return sync_detailed(
        group=group,
        queue=queue,
        client=client,
        state=state,
        partition=partition,
        limit=limit,
        after=after,
    ).parsed


async def asyncio_detailed(
    group: str,
    queue: str,
    *,
    client: AuthenticatedClient,
    state: ListJobsState | Unset = ListJobsState.PENDING,
    partition: str | Unset = UNSET,
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> Response[Error | JobPage]:
    """List a group's jobs in one state

     Jobs are in order of partition. Within one, the oldest come first, or if they are finished the
    newest. A request examines at most 5000 partitions or 50000 jobs, so a page can be short or empty.
    Continue until next is absent.

    Args:
        group (str): Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers
            without a group.
        queue (str): Name of the queue, percent-encoded.
        state (ListJobsState | Unset): The state of the jobs. Scheduled jobs are the queue's
            timers. Default: ListJobsState.PENDING.
        partition (str | Unset): Only this partition.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | JobPage]
    """

    kwargs = _get_kwargs(
        group=group,
        queue=queue,
        state=state,
        partition=partition,
        limit=limit,
        after=after,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    group: str,
    queue: str,
    *,
    client: AuthenticatedClient,
    state: ListJobsState | Unset = ListJobsState.PENDING,
    partition: str | Unset = UNSET,
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
) -> Error | JobPage | None:
    """List a group's jobs in one state

     Jobs are in order of partition. Within one, the oldest come first, or if they are finished the
    newest. A request examines at most 5000 partitions or 50000 jobs, so a page can be short or empty.
    Continue until next is absent.

    Args:
        group (str): Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers
            without a group.
        queue (str): Name of the queue, percent-encoded.
        state (ListJobsState | Unset): The state of the jobs. Scheduled jobs are the queue's
            timers. Default: ListJobsState.PENDING.
        partition (str | Unset): Only this partition.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | JobPage
    """

    return (
        await asyncio_detailed(
            group=group,
            queue=queue,
            client=client,
            state=state,
            partition=partition,
            limit=limit,
            after=after,
        )
    ).parsed
