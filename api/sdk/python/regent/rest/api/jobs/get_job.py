from http import HTTPStatus
from typing import Any
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.job import Job
from ...types import UNSET, Response, Unset


def _get_kwargs(
    reference: str,
    *,
    consumer_group: str | Unset = UNSET,
    explain: bool | Unset = UNSET,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["consumerGroup"] = consumer_group

    params["explain"] = explain

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/jobs/{reference}".format(
            reference=quote(str(reference), safe=""),
        ),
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
    reference: str,
    *,
    client: AuthenticatedClient,
    consumer_group: str | Unset = UNSET,
    explain: bool | Unset = UNSET,
) -> Response[Error | Job]:
    """Get the status of a job

     Without consumerGroup, it reports the workers of the queue's task, or else the group that is
    furthest from having completed the job. A job that is not found has the state unknown.

    Args:
        reference (str): The reference from the result of a push or timer.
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
        reference=reference,
        consumer_group=consumer_group,
        explain=explain,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    reference: str,
    *,
    client: AuthenticatedClient,
    consumer_group: str | Unset = UNSET,
    explain: bool | Unset = UNSET,
) -> Error | Job | None:
    """Get the status of a job

     Without consumerGroup, it reports the workers of the queue's task, or else the group that is
    furthest from having completed the job. A job that is not found has the state unknown.

    Args:
        reference (str): The reference from the result of a push or timer.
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
        reference=reference,
        client=client,
        consumer_group=consumer_group,
        explain=explain,
    ).parsed


async def asyncio_detailed(
    reference: str,
    *,
    client: AuthenticatedClient,
    consumer_group: str | Unset = UNSET,
    explain: bool | Unset = UNSET,
) -> Response[Error | Job]:
    """Get the status of a job

     Without consumerGroup, it reports the workers of the queue's task, or else the group that is
    furthest from having completed the job. A job that is not found has the state unknown.

    Args:
        reference (str): The reference from the result of a push or timer.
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
        reference=reference,
        consumer_group=consumer_group,
        explain=explain,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    reference: str,
    *,
    client: AuthenticatedClient,
    consumer_group: str | Unset = UNSET,
    explain: bool | Unset = UNSET,
) -> Error | Job | None:
    """Get the status of a job

     Without consumerGroup, it reports the workers of the queue's task, or else the group that is
    furthest from having completed the job. A job that is not found has the state unknown.

    Args:
        reference (str): The reference from the result of a push or timer.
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
            reference=reference,
            client=client,
            consumer_group=consumer_group,
            explain=explain,
        )
    ).parsed
