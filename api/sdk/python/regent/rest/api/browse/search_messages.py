from http import HTTPStatus
from typing import Any

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.message_search_page import MessageSearchPage
from ...types import UNSET, Response, Unset


def _get_kwargs(
    *,
    queue: str | Unset = UNSET,
    partition: str | Unset = UNSET,
    transaction_id: str | Unset = UNSET,
    key: str | Unset = UNSET,
    text: str | Unset = UNSET,
    match: str | Unset = UNSET,
    from_: str | Unset = UNSET,
    to: str | Unset = UNSET,
    message_id: str | Unset = UNSET,
    offset: int | Unset = -1,
    order: str | Unset = "newest",
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
    preview: str | Unset = UNSET,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["queue"] = queue

    params["partition"] = partition

    params["transactionId"] = transaction_id

    params["key"] = key

    params["text"] = text

    params["match"] = match

    params["from"] = from_

    params["to"] = to

    params["messageId"] = message_id

    params["offset"] = offset

    params["order"] = order

    params["limit"] = limit

    params["after"] = after

    params["preview"] = preview

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/messages/search",
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | MessageSearchPage | None:
    if response.status_code == 200:
        response_200 = MessageSearchPage.from_dict(response.json())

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
) -> Response[Error | MessageSearchPage]:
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
    partition: str | Unset = UNSET,
    transaction_id: str | Unset = UNSET,
    key: str | Unset = UNSET,
    text: str | Unset = UNSET,
    match: str | Unset = UNSET,
    from_: str | Unset = UNSET,
    to: str | Unset = UNSET,
    message_id: str | Unset = UNSET,
    offset: int | Unset = -1,
    order: str | Unset = "newest",
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
    preview: str | Unset = UNSET,
) -> Response[Error | MessageSearchPage]:
    """Search messages by transaction id, key, content or time

     Searches all retained messages in order of queue, partition and offset. A request examines at most
    5000 segments and returns about 4 MiB at most, so a page can be short or empty. Continue until next
    is absent.

    Args:
        queue (str | Unset): Only this queue.
        partition (str | Unset): Only partitions with this name.
        transaction_id (str | Unset): Only messages with this transaction id.
        key (str | Unset): Only messages with this key.
        text (str | Unset): Only payloads whose JSON text contains this, case-sensitively.
            Encrypted payloads never match.
        match (str | Unset): Only payloads that contain this JSON, as the @> operator of
            PostgreSQL defines it. Values must be equal, so 102 does not match 1028.
        from_ (str | Unset): Only messages stored at or after this time.
        to (str | Unset): Only messages stored before this time.
        message_id (str | Unset): Only the message with this id. No index has it, so also give a
            queue or a range of times.
        offset (int | Unset): The first offset to examine, or -1 for all. Requires queue and
            partition. Default: -1.
        order (str | Unset): Which messages of each partition come first: newest or oldest.
            Default: 'newest'.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.
        preview (str | Unset): With true, a payload of more than 16 KiB is null, and
            payloadPreview has its beginning.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | MessageSearchPage]
    """

    kwargs = _get_kwargs(
        queue=queue,
        partition=partition,
        transaction_id=transaction_id,
        key=key,
        text=text,
        match=match,
        from_=from_,
        to=to,
        message_id=message_id,
        offset=offset,
        order=order,
        limit=limit,
        after=after,
        preview=preview,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    *,
    client: AuthenticatedClient,
    queue: str | Unset = UNSET,
    partition: str | Unset = UNSET,
    transaction_id: str | Unset = UNSET,
    key: str | Unset = UNSET,
    text: str | Unset = UNSET,
    match: str | Unset = UNSET,
    from_: str | Unset = UNSET,
    to: str | Unset = UNSET,
    message_id: str | Unset = UNSET,
    offset: int | Unset = -1,
    order: str | Unset = "newest",
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
    preview: str | Unset = UNSET,
) -> Error | MessageSearchPage | None:
    """Search messages by transaction id, key, content or time

     Searches all retained messages in order of queue, partition and offset. A request examines at most
    5000 segments and returns about 4 MiB at most, so a page can be short or empty. Continue until next
    is absent.

    Args:
        queue (str | Unset): Only this queue.
        partition (str | Unset): Only partitions with this name.
        transaction_id (str | Unset): Only messages with this transaction id.
        key (str | Unset): Only messages with this key.
        text (str | Unset): Only payloads whose JSON text contains this, case-sensitively.
            Encrypted payloads never match.
        match (str | Unset): Only payloads that contain this JSON, as the @> operator of
            PostgreSQL defines it. Values must be equal, so 102 does not match 1028.
        from_ (str | Unset): Only messages stored at or after this time.
        to (str | Unset): Only messages stored before this time.
        message_id (str | Unset): Only the message with this id. No index has it, so also give a
            queue or a range of times.
        offset (int | Unset): The first offset to examine, or -1 for all. Requires queue and
            partition. Default: -1.
        order (str | Unset): Which messages of each partition come first: newest or oldest.
            Default: 'newest'.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.
        preview (str | Unset): With true, a payload of more than 16 KiB is null, and
            payloadPreview has its beginning.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | MessageSearchPage
    """

    return sync_detailed(
        client=client,
        queue=queue,
        partition=partition,
        transaction_id=transaction_id,
        key=key,
        text=text,
        match=match,
        from_=from_,
        to=to,
        message_id=message_id,
        offset=offset,
        order=order,
        limit=limit,
        after=after,
        preview=preview,
    ).parsed


async def asyncio_detailed(
    *,
    client: AuthenticatedClient,
    queue: str | Unset = UNSET,
    partition: str | Unset = UNSET,
    transaction_id: str | Unset = UNSET,
    key: str | Unset = UNSET,
    text: str | Unset = UNSET,
    match: str | Unset = UNSET,
    from_: str | Unset = UNSET,
    to: str | Unset = UNSET,
    message_id: str | Unset = UNSET,
    offset: int | Unset = -1,
    order: str | Unset = "newest",
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
    preview: str | Unset = UNSET,
) -> Response[Error | MessageSearchPage]:
    """Search messages by transaction id, key, content or time

     Searches all retained messages in order of queue, partition and offset. A request examines at most
    5000 segments and returns about 4 MiB at most, so a page can be short or empty. Continue until next
    is absent.

    Args:
        queue (str | Unset): Only this queue.
        partition (str | Unset): Only partitions with this name.
        transaction_id (str | Unset): Only messages with this transaction id.
        key (str | Unset): Only messages with this key.
        text (str | Unset): Only payloads whose JSON text contains this, case-sensitively.
            Encrypted payloads never match.
        match (str | Unset): Only payloads that contain this JSON, as the @> operator of
            PostgreSQL defines it. Values must be equal, so 102 does not match 1028.
        from_ (str | Unset): Only messages stored at or after this time.
        to (str | Unset): Only messages stored before this time.
        message_id (str | Unset): Only the message with this id. No index has it, so also give a
            queue or a range of times.
        offset (int | Unset): The first offset to examine, or -1 for all. Requires queue and
            partition. Default: -1.
        order (str | Unset): Which messages of each partition come first: newest or oldest.
            Default: 'newest'.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.
        preview (str | Unset): With true, a payload of more than 16 KiB is null, and
            payloadPreview has its beginning.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | MessageSearchPage]
    """

    kwargs = _get_kwargs(
        queue=queue,
        partition=partition,
        transaction_id=transaction_id,
        key=key,
        text=text,
        match=match,
        from_=from_,
        to=to,
        message_id=message_id,
        offset=offset,
        order=order,
        limit=limit,
        after=after,
        preview=preview,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    *,
    client: AuthenticatedClient,
    queue: str | Unset = UNSET,
    partition: str | Unset = UNSET,
    transaction_id: str | Unset = UNSET,
    key: str | Unset = UNSET,
    text: str | Unset = UNSET,
    match: str | Unset = UNSET,
    from_: str | Unset = UNSET,
    to: str | Unset = UNSET,
    message_id: str | Unset = UNSET,
    offset: int | Unset = -1,
    order: str | Unset = "newest",
    limit: int | Unset = 100,
    after: str | Unset = UNSET,
    preview: str | Unset = UNSET,
) -> Error | MessageSearchPage | None:
    """Search messages by transaction id, key, content or time

     Searches all retained messages in order of queue, partition and offset. A request examines at most
    5000 segments and returns about 4 MiB at most, so a page can be short or empty. Continue until next
    is absent.

    Args:
        queue (str | Unset): Only this queue.
        partition (str | Unset): Only partitions with this name.
        transaction_id (str | Unset): Only messages with this transaction id.
        key (str | Unset): Only messages with this key.
        text (str | Unset): Only payloads whose JSON text contains this, case-sensitively.
            Encrypted payloads never match.
        match (str | Unset): Only payloads that contain this JSON, as the @> operator of
            PostgreSQL defines it. Values must be equal, so 102 does not match 1028.
        from_ (str | Unset): Only messages stored at or after this time.
        to (str | Unset): Only messages stored before this time.
        message_id (str | Unset): Only the message with this id. No index has it, so also give a
            queue or a range of times.
        offset (int | Unset): The first offset to examine, or -1 for all. Requires queue and
            partition. Default: -1.
        order (str | Unset): Which messages of each partition come first: newest or oldest.
            Default: 'newest'.
        limit (int | Unset): Page size. Default: 100.
        after (str | Unset): The value of next from the previous page.
        preview (str | Unset): With true, a payload of more than 16 KiB is null, and
            payloadPreview has its beginning.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | MessageSearchPage
    """

    return (
        await asyncio_detailed(
            client=client,
            queue=queue,
            partition=partition,
            transaction_id=transaction_id,
            key=key,
            text=text,
            match=match,
            from_=from_,
            to=to,
            message_id=message_id,
            offset=offset,
            order=order,
            limit=limit,
            after=after,
            preview=preview,
        )
    ).parsed
