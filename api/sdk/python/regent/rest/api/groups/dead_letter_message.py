from http import HTTPStatus
from typing import Any
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.dead_letter_message_request import DeadLetterMessageRequest
from ...models.dead_letter_message_response import DeadLetterMessageResponse
from ...models.error import Error
from ...types import Response


def _get_kwargs(
    group: str,
    queue: str,
    partition: str,
    *,
    body: DeadLetterMessageRequest,
) -> dict[str, Any]:
    headers: dict[str, Any] = {}

    _kwargs: dict[str, Any] = {
        "method": "post",
        "url": "/api/v1/consumer-groups/{group}/queues/{queue}/partitions/{partition}/dead-letter".format(
            group=quote(str(group), safe=""),
            queue=quote(str(queue), safe=""),
            partition=quote(str(partition), safe=""),
        ),
    }

    _kwargs["json"] = body.to_dict()

    headers["Content-Type"] = "application/json"

    _kwargs["headers"] = headers
    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> DeadLetterMessageResponse | Error | None:
    if response.status_code == 200:
        response_200 = DeadLetterMessageResponse.from_dict(response.json())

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
) -> Response[DeadLetterMessageResponse | Error]:
    return Response(
        status_code=HTTPStatus(response.status_code),
        content=response.content,
        headers=response.headers,
        parsed=_parse_response(client=client, response=response),
    )


def sync_detailed(
    group: str,
    queue: str,
    partition: str,
    *,
    client: AuthenticatedClient,
    body: DeadLetterMessageRequest,
) -> Response[DeadLetterMessageResponse | Error]:
    """Make a group's failing or stuck message a dead letter

     Ends the group's lease on the partition, and the group continues with the following message. Returns
    409 unless offset is still the group's next message. On an unordered queue, offset can also be any
    message that the group has received and not finished, and other leases stay valid. Other groups are
    not affected.

    Args:
        group (str): Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers
            without a group.
        queue (str): Name of the queue, percent-encoded.
        partition (str): Name of the partition, percent-encoded.
        body (DeadLetterMessageRequest):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[DeadLetterMessageResponse | Error]
    """

    kwargs = _get_kwargs(
        group=group,
        queue=queue,
        partition=partition,
        body=body,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    group: str,
    queue: str,
    partition: str,
    *,
    client: AuthenticatedClient,
    body: DeadLetterMessageRequest,
) -> DeadLetterMessageResponse | Error | None:
    """Make a group's failing or stuck message a dead letter

     Ends the group's lease on the partition, and the group continues with the following message. Returns
    409 unless offset is still the group's next message. On an unordered queue, offset can also be any
    message that the group has received and not finished, and other leases stay valid. Other groups are
    not affected.

    Args:
        group (str): Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers
            without a group.
        queue (str): Name of the queue, percent-encoded.
        partition (str): Name of the partition, percent-encoded.
        body (DeadLetterMessageRequest):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        DeadLetterMessageResponse | Error
    """

    return sync_detailed(
        group=group,
        queue=queue,
        partition=partition,
        client=client,
        body=body,
    ).parsed


async def asyncio_detailed(
    group: str,
    queue: str,
    partition: str,
    *,
    client: AuthenticatedClient,
    body: DeadLetterMessageRequest,
) -> Response[DeadLetterMessageResponse | Error]:
    """Make a group's failing or stuck message a dead letter

     Ends the group's lease on the partition, and the group continues with the following message. Returns
    409 unless offset is still the group's next message. On an unordered queue, offset can also be any
    message that the group has received and not finished, and other leases stay valid. Other groups are
    not affected.

    Args:
        group (str): Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers
            without a group.
        queue (str): Name of the queue, percent-encoded.
        partition (str): Name of the partition, percent-encoded.
        body (DeadLetterMessageRequest):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[DeadLetterMessageResponse | Error]
    """

    kwargs = _get_kwargs(
        group=group,
        queue=queue,
        partition=partition,
        body=body,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    group: str,
    queue: str,
    partition: str,
    *,
    client: AuthenticatedClient,
    body: DeadLetterMessageRequest,
) -> DeadLetterMessageResponse | Error | None:
    """Make a group's failing or stuck message a dead letter

     Ends the group's lease on the partition, and the group continues with the following message. Returns
    409 unless offset is still the group's next message. On an unordered queue, offset can also be any
    message that the group has received and not finished, and other leases stay valid. Other groups are
    not affected.

    Args:
        group (str): Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers
            without a group.
        queue (str): Name of the queue, percent-encoded.
        partition (str): Name of the partition, percent-encoded.
        body (DeadLetterMessageRequest):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        DeadLetterMessageResponse | Error
    """

    return (
        await asyncio_detailed(
            group=group,
            queue=queue,
            partition=partition,
            client=client,
            body=body,
        )
    ).parsed
