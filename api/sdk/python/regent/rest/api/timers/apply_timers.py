from http import HTTPStatus
from typing import Any

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.timers_request import TimersRequest
from ...models.timers_response import TimersResponse
from ...types import Response


def _get_kwargs(
    *,
    body: TimersRequest,
) -> dict[str, Any]:
    headers: dict[str, Any] = {}

    _kwargs: dict[str, Any] = {
        "method": "post",
        "url": "/api/v1/timers",
    }

    _kwargs["json"] = body.to_dict()

    headers["Content-Type"] = "application/json"

    _kwargs["headers"] = headers
    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | TimersResponse | None:
    if response.status_code == 200:
        response_200 = TimersResponse.from_dict(response.json())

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
) -> Response[Error | TimersResponse]:
    return Response(
        status_code=HTTPStatus(response.status_code),
        content=response.content,
        headers=response.headers,
        parsed=_parse_response(client=client, response=response),
    )


def sync_detailed(
    *,
    client: AuthenticatedClient,
    body: TimersRequest,
) -> Response[Error | TimersResponse]:
    """Schedule and cancel timers

     Applies all operations or none. A timer pushes its message once, no earlier than deliverAt, with the
    returned ids. Repeating a request after its timer has fired delivers the message again, unless it
    has a txn and the header regent-deduplicate: true. With that header, the message gets a new message
    id.

    Args:
        body (TimersRequest):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | TimersResponse]
    """

    kwargs = _get_kwargs(
        body=body,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    *,
    client: AuthenticatedClient,
    body: TimersRequest,
) -> Error | TimersResponse | None:
    """Schedule and cancel timers

     Applies all operations or none. A timer pushes its message once, no earlier than deliverAt, with the
    returned ids. Repeating a request after its timer has fired delivers the message again, unless it
    has a txn and the header regent-deduplicate: true. With that header, the message gets a new message
    id.

    Args:
        body (TimersRequest):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | TimersResponse
    """

    return sync_detailed(
        client=client,
        body=body,
    ).parsed


async def asyncio_detailed(
    *,
    client: AuthenticatedClient,
    body: TimersRequest,
) -> Response[Error | TimersResponse]:
    """Schedule and cancel timers

     Applies all operations or none. A timer pushes its message once, no earlier than deliverAt, with the
    returned ids. Repeating a request after its timer has fired delivers the message again, unless it
    has a txn and the header regent-deduplicate: true. With that header, the message gets a new message
    id.

    Args:
        body (TimersRequest):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | TimersResponse]
    """

    kwargs = _get_kwargs(
        body=body,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    *,
    client: AuthenticatedClient,
    body: TimersRequest,
) -> Error | TimersResponse | None:
    """Schedule and cancel timers

     Applies all operations or none. A timer pushes its message once, no earlier than deliverAt, with the
    returned ids. Repeating a request after its timer has fired delivers the message again, unless it
    has a txn and the header regent-deduplicate: true. With that header, the message gets a new message
    id.

    Args:
        body (TimersRequest):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | TimersResponse
    """

    return (
        await asyncio_detailed(
            client=client,
            body=body,
        )
    ).parsed
