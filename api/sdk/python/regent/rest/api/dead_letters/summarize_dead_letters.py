from http import HTTPStatus
from typing import Any

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.dead_letter_summary import DeadLetterSummary
from ...models.error import Error
from ...types import UNSET, Response, Unset


def _get_kwargs(
    *,
    queue: str | Unset = UNSET,
    consumer_group: str | Unset = UNSET,
    partition: str | Unset = UNSET,
    transaction_id: str | Unset = UNSET,
    error: str | Unset = UNSET,
    signature: str | Unset = UNSET,
    from_: str | Unset = UNSET,
    to: str | Unset = UNSET,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["queue"] = queue

    params["consumerGroup"] = consumer_group

    params["partition"] = partition

    params["transactionId"] = transaction_id

    params["error"] = error

    params["signature"] = signature

    params["from"] = from_

    params["to"] = to

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/dlq/summary",
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> DeadLetterSummary | Error | None:
    if response.status_code == 200:
        response_200 = DeadLetterSummary.from_dict(response.json())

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
) -> Response[DeadLetterSummary | Error]:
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
    consumer_group: str | Unset = UNSET,
    partition: str | Unset = UNSET,
    transaction_id: str | Unset = UNSET,
    error: str | Unset = UNSET,
    signature: str | Unset = UNSET,
    from_: str | Unset = UNSET,
    to: str | Unset = UNSET,
) -> Response[DeadLetterSummary | Error]:
    """Count dead letters by cause

     The total is exact. The causes cover the newest 10000 matches.

    Args:
        queue (str | Unset): Only this queue.
        consumer_group (str | Unset): Only this group.
        partition (str | Unset): Only this partition.
        transaction_id (str | Unset): Only this message.
        error (str | Unset): Only errors that contain this text, case-sensitively.
        signature (str | Unset): Only errors with this signature, as returned by the summary.
        from_ (str | Unset): Only failures at or after this time.
        to (str | Unset): Only failures before this time.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[DeadLetterSummary | Error]
    """

    kwargs = _get_kwargs(
        queue=queue,
        consumer_group=consumer_group,
        partition=partition,
        transaction_id=transaction_id,
        error=error,
        signature=signature,
        from_=from_,
        to=to,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    *,
    client: AuthenticatedClient,
    queue: str | Unset = UNSET,
    consumer_group: str | Unset = UNSET,
    partition: str | Unset = UNSET,
    transaction_id: str | Unset = UNSET,
    error: str | Unset = UNSET,
    signature: str | Unset = UNSET,
    from_: str | Unset = UNSET,
    to: str | Unset = UNSET,
) -> DeadLetterSummary | Error | None:
    """Count dead letters by cause

     The total is exact. The causes cover the newest 10000 matches.

    Args:
        queue (str | Unset): Only this queue.
        consumer_group (str | Unset): Only this group.
        partition (str | Unset): Only this partition.
        transaction_id (str | Unset): Only this message.
        error (str | Unset): Only errors that contain this text, case-sensitively.
        signature (str | Unset): Only errors with this signature, as returned by the summary.
        from_ (str | Unset): Only failures at or after this time.
        to (str | Unset): Only failures before this time.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        DeadLetterSummary | Error
    """

    return sync_detailed(
        client=client,
        queue=queue,
        consumer_group=consumer_group,
        partition=partition,
        transaction_id=transaction_id,
        error=error,
        signature=signature,
        from_=from_,
        to=to,
    ).parsed


async def asyncio_detailed(
    *,
    client: AuthenticatedClient,
    queue: str | Unset = UNSET,
    consumer_group: str | Unset = UNSET,
    partition: str | Unset = UNSET,
    transaction_id: str | Unset = UNSET,
    error: str | Unset = UNSET,
    signature: str | Unset = UNSET,
    from_: str | Unset = UNSET,
    to: str | Unset = UNSET,
) -> Response[DeadLetterSummary | Error]:
    """Count dead letters by cause

     The total is exact. The causes cover the newest 10000 matches.

    Args:
        queue (str | Unset): Only this queue.
        consumer_group (str | Unset): Only this group.
        partition (str | Unset): Only this partition.
        transaction_id (str | Unset): Only this message.
        error (str | Unset): Only errors that contain this text, case-sensitively.
        signature (str | Unset): Only errors with this signature, as returned by the summary.
        from_ (str | Unset): Only failures at or after this time.
        to (str | Unset): Only failures before this time.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[DeadLetterSummary | Error]
    """

    kwargs = _get_kwargs(
        queue=queue,
        consumer_group=consumer_group,
        partition=partition,
        transaction_id=transaction_id,
        error=error,
        signature=signature,
        from_=from_,
        to=to,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    *,
    client: AuthenticatedClient,
    queue: str | Unset = UNSET,
    consumer_group: str | Unset = UNSET,
    partition: str | Unset = UNSET,
    transaction_id: str | Unset = UNSET,
    error: str | Unset = UNSET,
    signature: str | Unset = UNSET,
    from_: str | Unset = UNSET,
    to: str | Unset = UNSET,
) -> DeadLetterSummary | Error | None:
    """Count dead letters by cause

     The total is exact. The causes cover the newest 10000 matches.

    Args:
        queue (str | Unset): Only this queue.
        consumer_group (str | Unset): Only this group.
        partition (str | Unset): Only this partition.
        transaction_id (str | Unset): Only this message.
        error (str | Unset): Only errors that contain this text, case-sensitively.
        signature (str | Unset): Only errors with this signature, as returned by the summary.
        from_ (str | Unset): Only failures at or after this time.
        to (str | Unset): Only failures before this time.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        DeadLetterSummary | Error
    """

    return (
        await asyncio_detailed(
            client=client,
            queue=queue,
            consumer_group=consumer_group,
            partition=partition,
            transaction_id=transaction_id,
            error=error,
            signature=signature,
            from_=from_,
            to=to,
        )
    ).parsed
