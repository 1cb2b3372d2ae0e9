from http import HTTPStatus
from typing import Any
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.kv_result import KVResult
from ...types import Response


def _get_kwargs(
    ns: str,
    key: str,
) -> dict[str, Any]:

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/kv/{ns}/{key}".format(
            ns=quote(str(ns), safe=""),
            key=quote(str(key), safe=""),
        ),
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | KVResult | None:
    if response.status_code == 200:
        response_200 = KVResult.from_dict(response.json())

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
) -> Response[Error | KVResult]:
    return Response(
        status_code=HTTPStatus(response.status_code),
        content=response.content,
        headers=response.headers,
        parsed=_parse_response(client=client, response=response),
    )


def sync_detailed(
    ns: str,
    key: str,
    *,
    client: AuthenticatedClient,
) -> Response[Error | KVResult]:
    """Get the value of a key

     An absent or expired key returns 200 with found false.

    Args:
        ns (str): Namespace of the key.
        key (str): The key. Slashes in it need not be escaped.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | KVResult]
    """

    kwargs = _get_kwargs(
        ns=ns,
        key=key,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    ns: str,
    key: str,
    *,
    client: AuthenticatedClient,
) -> Error | KVResult | None:
    """Get the value of a key

     An absent or expired key returns 200 with found false.

    Args:
        ns (str): Namespace of the key.
        key (str): The key. Slashes in it need not be escaped.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | KVResult
    """

    return sync_detailed(
        ns=ns,
        key=key,
        client=client,
    ).parsed


async def asyncio_detailed(
    ns: str,
    key: str,
    *,
    client: AuthenticatedClient,
) -> Response[Error | KVResult]:
    """Get the value of a key

     An absent or expired key returns 200 with found false.

    Args:
        ns (str): Namespace of the key.
        key (str): The key. Slashes in it need not be escaped.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | KVResult]
    """

    kwargs = _get_kwargs(
        ns=ns,
        key=key,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    ns: str,
    key: str,
    *,
    client: AuthenticatedClient,
) -> Error | KVResult | None:
    """Get the value of a key

     An absent or expired key returns 200 with found false.

    Args:
        ns (str): Namespace of the key.
        key (str): The key. Slashes in it need not be escaped.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | KVResult
    """

    return (
        await asyncio_detailed(
            ns=ns,
            key=key,
            client=client,
        )
    ).parsed
