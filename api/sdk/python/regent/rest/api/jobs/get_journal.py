from http import HTTPStatus
from typing import Any
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.journal_page import JournalPage
from ...types import UNSET, Response, Unset


def _get_kwargs(
    reference: str,
    *,
    after: str | Unset = UNSET,
    limit: int | Unset = 1000,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["after"] = after

    params["limit"] = limit

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/jobs/{reference}/journal".format(
            reference=quote(str(reference), safe=""),
        ),
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | JournalPage | None:
    if response.status_code == 200:
        response_200 = JournalPage.from_dict(response.json())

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
) -> Response[Error | JournalPage]:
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
    after: str | Unset = UNSET,
    limit: int | Unset = 1000,
) -> Response[Error | JournalPage]:
    """List the steps, waits, signals and spawns of a job

     The journal follows a job through redrives, and is deleted with it.

    Args:
        reference (str): The reference from the result of a push or timer.
        after (str | Unset): The value of next from the previous page.
        limit (int | Unset): Entries in a page. It also has those that share the place of its last
            in the order. Default: 1000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | JournalPage]
    """

    kwargs = _get_kwargs(
        reference=reference,
        after=after,
        limit=limit,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    reference: str,
    *,
    client: AuthenticatedClient,
    after: str | Unset = UNSET,
    limit: int | Unset = 1000,
) -> Error | JournalPage | None:
    """List the steps, waits, signals and spawns of a job

     The journal follows a job through redrives, and is deleted with it.

    Args:
        reference (str): The reference from the result of a push or timer.
        after (str | Unset): The value of next from the previous page.
        limit (int | Unset): Entries in a page. It also has those that share the place of its last
            in the order. Default: 1000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | JournalPage
    """

    return sync_detailed(
        reference=reference,
        client=client,
        after=after,
        limit=limit,
    ).parsed


async def asyncio_detailed(
    reference: str,
    *,
    client: AuthenticatedClient,
    after: str | Unset = UNSET,
    limit: int | Unset = 1000,
) -> Response[Error | JournalPage]:
    """List the steps, waits, signals and spawns of a job

     The journal follows a job through redrives, and is deleted with it.

    Args:
        reference (str): The reference from the result of a push or timer.
        after (str | Unset): The value of next from the previous page.
        limit (int | Unset): Entries in a page. It also has those that share the place of its last
            in the order. Default: 1000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | JournalPage]
    """

    kwargs = _get_kwargs(
        reference=reference,
        after=after,
        limit=limit,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    reference: str,
    *,
    client: AuthenticatedClient,
    after: str | Unset = UNSET,
    limit: int | Unset = 1000,
) -> Error | JournalPage | None:
    """List the steps, waits, signals and spawns of a job

     The journal follows a job through redrives, and is deleted with it.

    Args:
        reference (str): The reference from the result of a push or timer.
        after (str | Unset): The value of next from the previous page.
        limit (int | Unset): Entries in a page. It also has those that share the place of its last
            in the order. Default: 1000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | JournalPage
    """

    return (
        await asyncio_detailed(
            reference=reference,
            client=client,
            after=after,
            limit=limit,
        )
    ).parsed
