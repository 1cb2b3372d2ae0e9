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
    force: bool | Unset = UNSET,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["consumerGroup"] = consumer_group

    params["force"] = force

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "post",
        "url": "/api/v1/jobs/{reference}/cancel".format(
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

    if response.status_code == 404:
        response_404 = Error.from_dict(response.json())

        return response_404

    if response.status_code == 408:
        response_408 = Error.from_dict(response.json())

        return response_408

    if response.status_code == 409:
        response_409 = Error.from_dict(response.json())

        return response_409

    if response.status_code == 413:
        response_413 = Error.from_dict(response.json())

        return response_413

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
    force: bool | Unset = UNSET,
) -> Response[Error | Job]:
    """Cancel a job

     Applies to all groups unless consumerGroup is given; a scheduled job is always canceled for all.
    After the state canceled, the job is not delivered again. A finished job keeps its state, except for
    a dead letter of a task with the hook on_cancel. The request is safe to retry.

    Args:
        reference (str): The reference from the result of a push or timer.
        consumer_group (str | Unset): Selects one group. __QUEUE_MODE__ means consumers without a
            group.
        force (bool | Unset): Interrupt whatever still runs of the job, its descendants and its
            hook on_cancel, and skip their hooks.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | Job]
    """

    kwargs = _get_kwargs(
        reference=reference,
        consumer_group=consumer_group,
        force=force,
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
    force: bool | Unset = UNSET,
) -> Error | Job | None:
    """Cancel a job

     Applies to all groups unless consumerGroup is given; a scheduled job is always canceled for all.
    After the state canceled, the job is not delivered again. A finished job keeps its state, except for
    a dead letter of a task with the hook on_cancel. The request is safe to retry.

    Args:
        reference (str): The reference from the result of a push or timer.
        consumer_group (str | Unset): Selects one group. __QUEUE_MODE__ means consumers without a
            group.
        force (bool | Unset): Interrupt whatever still runs of the job, its descendants and its
            hook on_cancel, and skip their hooks.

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
        force=force,
    ).parsed


async def asyncio_detailed(
    reference: str,
    *,
    client: AuthenticatedClient,
    consumer_group: str | Unset = UNSET,
    force: bool | Unset = UNSET,
) -> Response[Error | Job]:
    """Cancel a job

     Applies to all groups unless consumerGroup is given; a scheduled job is always canceled for all.
    After the state canceled, the job is not delivered again. A finished job keeps its state, except for
    a dead letter of a task with the hook on_cancel. The request is safe to retry.

    Args:
        reference (str): The reference from the result of a push or timer.
        consumer_group (str | Unset): Selects one group. __QUEUE_MODE__ means consumers without a
            group.
        force (bool | Unset): Interrupt whatever still runs of the job, its descendants and its
            hook on_cancel, and skip their hooks.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | Job]
    """

    kwargs = _get_kwargs(
        reference=reference,
        consumer_group=consumer_group,
        force=force,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    reference: str,
    *,
    client: AuthenticatedClient,
    consumer_group: str | Unset = UNSET,
    force: bool | Unset = UNSET,
) -> Error | Job | None:
    """Cancel a job

     Applies to all groups unless consumerGroup is given; a scheduled job is always canceled for all.
    After the state canceled, the job is not delivered again. A finished job keeps its state, except for
    a dead letter of a task with the hook on_cancel. The request is safe to retry.

    Args:
        reference (str): The reference from the result of a push or timer.
        consumer_group (str | Unset): Selects one group. __QUEUE_MODE__ means consumers without a
            group.
        force (bool | Unset): Interrupt whatever still runs of the job, its descendants and its
            hook on_cancel, and skip their hooks.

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
            force=force,
        )
    ).parsed
