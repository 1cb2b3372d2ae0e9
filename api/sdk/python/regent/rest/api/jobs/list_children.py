from http import HTTPStatus
from typing import Any
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.child_page import ChildPage
from ...models.error import Error
from ...types import UNSET, Response, Unset


def _get_kwargs(
    reference: str,
    *,
    name: str,
    after: str | Unset = UNSET,
    limit: int | Unset = 1000,
    failed: bool | Unset = UNSET,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["name"] = name

    params["after"] = after

    params["limit"] = limit

    params["failed"] = failed

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/jobs/{reference}/children".format(
            reference=quote(str(reference), safe=""),
        ),
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> ChildPage | Error | None:
    if response.status_code == 200:
        response_200 = ChildPage.from_dict(response.json())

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
) -> Response[ChildPage | Error]:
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
    name: str,
    after: str | Unset = UNSET,
    limit: int | Unset = 1000,
    failed: bool | Unset = UNSET,
) -> Response[ChildPage | Error]:
    """List the children of a job

     A child's result appears shortly after its end, and stays as long as the parent.

    Args:
        reference (str): The reference of the parent.
        name (str): The name of the spawn.
        after (str | Unset): The value of next from the previous page.
        limit (int | Unset): Children in a page. Default: 1000.
        failed (bool | Unset): Lists only those that have ended without completing.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[ChildPage | Error]
    """

    kwargs = _get_kwargs(
        reference=reference,
        name=name,
        after=after,
        limit=limit,
        failed=failed,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    reference: str,
    *,
    client: AuthenticatedClient,
    name: str,
    after: str | Unset = UNSET,
    limit: int | Unset = 1000,
    failed: bool | Unset = UNSET,
) -> ChildPage | Error | None:
    """List the children of a job

     A child's result appears shortly after its end, and stays as long as the parent.

    Args:
        reference (str): The reference of the parent.
        name (str): The name of the spawn.
        after (str | Unset): The value of next from the previous page.
        limit (int | Unset): Children in a page. Default: 1000.
        failed (bool | Unset): Lists only those that have ended without completing.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        ChildPage | Error
    """

    return sync_detailed(
        reference=reference,
        client=client,
        name=name,
        after=after,
        limit=limit,
        failed=failed,
    ).parsed


async def asyncio_detailed(
    reference: str,
    *,
    client: AuthenticatedClient,
    name: str,
    after: str | Unset = UNSET,
    limit: int | Unset = 1000,
    failed: bool | Unset = UNSET,
) -> Response[ChildPage | Error]:
    """List the children of a job

     A child's result appears shortly after its end, and stays as long as the parent.

    Args:
        reference (str): The reference of the parent.
        name (str): The name of the spawn.
        after (str | Unset): The value of next from the previous page.
        limit (int | Unset): Children in a page. Default: 1000.
        failed (bool | Unset): Lists only those that have ended without completing.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[ChildPage | Error]
    """

    kwargs = _get_kwargs(
        reference=reference,
        name=name,
        after=after,
        limit=limit,
        failed=failed,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    reference: str,
    *,
    client: AuthenticatedClient,
    name: str,
    after: str | Unset = UNSET,
    limit: int | Unset = 1000,
    failed: bool | Unset = UNSET,
) -> ChildPage | Error | None:
    """List the children of a job

     A child's result appears shortly after its end, and stays as long as the parent.

    Args:
        reference (str): The reference of the parent.
        name (str): The name of the spawn.
        after (str | Unset): The value of next from the previous page.
        limit (int | Unset): Children in a page. Default: 1000.
        failed (bool | Unset): Lists only those that have ended without completing.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        ChildPage | Error
    """

    return (
        await asyncio_detailed(
            reference=reference,
            client=client,
            name=name,
            after=after,
            limit=limit,
            failed=failed,
        )
    ).parsed
