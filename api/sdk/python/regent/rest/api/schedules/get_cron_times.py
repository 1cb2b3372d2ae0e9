from http import HTTPStatus
from typing import Any

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.cron_times import CronTimes
from ...models.error import Error
from ...types import UNSET, Response, Unset


def _get_kwargs(
    *,
    cron: str,
    timezone: str | Unset = UNSET,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["cron"] = cron

    params["timezone"] = timezone

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/cron-times",
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> CronTimes | Error | None:
    if response.status_code == 200:
        response_200 = CronTimes.from_dict(response.json())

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
) -> Response[CronTimes | Error]:
    return Response(
        status_code=HTTPStatus(response.status_code),
        content=response.content,
        headers=response.headers,
        parsed=_parse_response(client=client, response=response),
    )


def sync_detailed(
    *,
    client: AuthenticatedClient,
    cron: str,
    timezone: str | Unset = UNSET,
) -> Response[CronTimes | Error]:
    """Check a cron expression

     Returns the next times at which a schedule with this expression would fire, and stores nothing.

    Args:
        cron (str): The expression.
        timezone (str | Unset): An IANA name. Defaults to UTC.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[CronTimes | Error]
    """

    kwargs = _get_kwargs(
        cron=cron,
        timezone=timezone,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    *,
    client: AuthenticatedClient,
    cron: str,
    timezone: str | Unset = UNSET,
) -> CronTimes | Error | None:
    """Check a cron expression

     Returns the next times at which a schedule with this expression would fire, and stores nothing.

    Args:
        cron (str): The expression.
        timezone (str | Unset): An IANA name. Defaults to UTC.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        CronTimes | Error
    """

    return sync_detailed(
        client=client,
        cron=cron,
        timezone=timezone,
    ).parsed


async def asyncio_detailed(
    *,
    client: AuthenticatedClient,
    cron: str,
    timezone: str | Unset = UNSET,
) -> Response[CronTimes | Error]:
    """Check a cron expression

     Returns the next times at which a schedule with this expression would fire, and stores nothing.

    Args:
        cron (str): The expression.
        timezone (str | Unset): An IANA name. Defaults to UTC.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[CronTimes | Error]
    """

    kwargs = _get_kwargs(
        cron=cron,
        timezone=timezone,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    *,
    client: AuthenticatedClient,
    cron: str,
    timezone: str | Unset = UNSET,
) -> CronTimes | Error | None:
    """Check a cron expression

     Returns the next times at which a schedule with this expression would fire, and stores nothing.

    Args:
        cron (str): The expression.
        timezone (str | Unset): An IANA name. Defaults to UTC.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        CronTimes | Error
    """

    return (
        await asyncio_detailed(
            client=client,
            cron=cron,
            timezone=timezone,
        )
    ).parsed
