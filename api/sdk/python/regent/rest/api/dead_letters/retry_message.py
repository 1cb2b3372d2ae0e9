from http import HTTPStatus
from typing import Any
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.missing_message import MissingMessage
from ...models.replay_failure import ReplayFailure
from ...models.replay_response import ReplayResponse
from ...types import UNSET, Response, Unset


def _get_kwargs(
    partition_id: str,
    transaction_id: str,
    *,
    only_group: str | Unset = UNSET,
    all_groups: str | Unset = UNSET,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["onlyGroup"] = only_group

    params["allGroups"] = all_groups

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "post",
        "url": "/api/v1/messages/{partition_id}/{transaction_id}/retry".format(
            partition_id=quote(str(partition_id), safe=""),
            transaction_id=quote(str(transaction_id), safe=""),
        ),
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | ReplayFailure | MissingMessage | ReplayResponse | None:
    if response.status_code == 200:
        response_200 = ReplayResponse.from_dict(response.json())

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
        response_404 = MissingMessage.from_dict(response.json())

        return response_404

    if response.status_code == 408:
        response_408 = Error.from_dict(response.json())

        return response_408

    if response.status_code == 413:
        response_413 = Error.from_dict(response.json())

        return response_413

    if response.status_code == 429:
        response_429 = Error.from_dict(response.json())

        return response_429

    if response.status_code == 500:

        def _parse_response_500(data: object) -> Error | ReplayFailure:
            try:
                if not isinstance(data, dict):
                    raise TypeError()
                response_500_type_0 = ReplayFailure.from_dict(data)

                return response_500_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            if not isinstance(data, dict):
                raise TypeError()
            response_500_type_1 = Error.from_dict(data)

            return response_500_type_1

        response_500 = _parse_response_500(response.json())

        return response_500

    if response.status_code == 503:

        def _parse_response_503(data: object) -> Error | ReplayFailure:
            try:
                if not isinstance(data, dict):
                    raise TypeError()
                response_503_type_0 = ReplayFailure.from_dict(data)

                return response_503_type_0
            except TypeError, ValueError, AttributeError, KeyError:
                pass
            if not isinstance(data, dict):
                raise TypeError()
            response_503_type_1 = Error.from_dict(data)

            return response_503_type_1

        response_503 = _parse_response_503(response.json())

        return response_503

    if client.raise_on_unexpected_status:
        raise errors.UnexpectedStatus(response.status_code, response.content)
    else:
        return None


def _build_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Response[Error | ReplayFailure | MissingMessage | ReplayResponse]:
    return Response(
        status_code=HTTPStatus(response.status_code),
        content=response.content,
        headers=response.headers,
        parsed=_parse_response(client=client, response=response),
    )


def sync_detailed(
    partition_id: str,
    transaction_id: str,
    *,
    client: AuthenticatedClient,
    only_group: str | Unset = UNSET,
    all_groups: str | Unset = UNSET,
) -> Response[Error | ReplayFailure | MissingMessage | ReplayResponse]:
    """Move the newest dead letter of a message back to its queue

     Equivalent to redriving that dead letter.

    Args:
        partition_id (str): The value from the popped message.
        transaction_id (str): As delivered, percent-encoded.
        only_group (str | Unset): true states the default, which is that only the group that
            failed receives the message.
        all_groups (str | Unset): Whether to deliver the message to every group: true or false
            (the default).

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | Error | ReplayFailure | MissingMessage | ReplayResponse]
    """

    kwargs = _get_kwargs(
        partition_id=partition_id,
        transaction_id=transaction_id,
        only_group=only_group,
        all_groups=all_groups,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    partition_id: str,
    transaction_id: str,
    *,
    client: AuthenticatedClient,
    only_group: str | Unset = UNSET,
    all_groups: str | Unset = UNSET,
) -> Error | ReplayFailure | MissingMessage | ReplayResponse | None:
    """Move the newest dead letter of a message back to its queue

     Equivalent to redriving that dead letter.

    Args:
        partition_id (str): The value from the popped message.
        transaction_id (str): As delivered, percent-encoded.
        only_group (str | Unset): true states the default, which is that only the group that
            failed receives the message.
        all_groups (str | Unset): Whether to deliver the message to every group: true or false
            (the default).

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | Error | ReplayFailure | MissingMessage | ReplayResponse
    """

    return sync_detailed(
        partition_id=partition_id,
        transaction_id=transaction_id,
        client=client,
        only_group=only_group,
        all_groups=all_groups,
    ).parsed


async def asyncio_detailed(
    partition_id: str,
    transaction_id: str,
    *,
    client: AuthenticatedClient,
    only_group: str | Unset = UNSET,
    all_groups: str | Unset = UNSET,
) -> Response[Error | ReplayFailure | MissingMessage | ReplayResponse]:
    """Move the newest dead letter of a message back to its queue

     Equivalent to redriving that dead letter.

    Args:
        partition_id (str): The value from the popped message.
        transaction_id (str): As delivered, percent-encoded.
        only_group (str | Unset): true states the default, which is that only the group that
            failed receives the message.
        all_groups (str | Unset): Whether to deliver the message to every group: true or false
            (the default).

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | Error | ReplayFailure | MissingMessage | ReplayResponse]
    """

    kwargs = _get_kwargs(
        partition_id=partition_id,
        transaction_id=transaction_id,
        only_group=only_group,
        all_groups=all_groups,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    partition_id: str,
    transaction_id: str,
    *,
    client: AuthenticatedClient,
    only_group: str | Unset = UNSET,
    all_groups: str | Unset = UNSET,
) -> Error | ReplayFailure | MissingMessage | ReplayResponse | None:
    """Move the newest dead letter of a message back to its queue

     Equivalent to redriving that dead letter.

    Args:
        partition_id (str): The value from the popped message.
        transaction_id (str): As delivered, percent-encoded.
        only_group (str | Unset): true states the default, which is that only the group that
            failed receives the message.
        all_groups (str | Unset): Whether to deliver the message to every group: true or false
            (the default).

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | Error | ReplayFailure | MissingMessage | ReplayResponse
    """

    return (
        await asyncio_detailed(
            partition_id=partition_id,
            transaction_id=transaction_id,
            client=client,
            only_group=only_group,
            all_groups=all_groups,
        )
    ).parsed
