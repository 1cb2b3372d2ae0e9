from http import HTTPStatus
from typing import Any
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.job_update import JobUpdate
from ...types import UNSET, Response, Unset


def _get_kwargs(
    reference: str,
    *,
    consumer_group: str | Unset = UNSET,
    version: str | Unset = UNSET,
    emitted: bool | Unset = UNSET,
    after: str | Unset = UNSET,
    wait_ms: int | Unset = 20000,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["consumerGroup"] = consumer_group

    params["version"] = version

    params["emitted"] = emitted

    params["after"] = after

    params["waitMs"] = wait_ms

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/jobs/{reference}/updates".format(
            reference=quote(str(reference), safe=""),
        ),
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | JobUpdate | None:
    if response.status_code == 200:
        response_200 = JobUpdate.from_dict(response.json())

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
) -> Response[Error | JobUpdate]:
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
    version: str | Unset = UNSET,
    emitted: bool | Unset = UNSET,
    after: str | Unset = UNSET,
    wait_ms: int | Unset = 20000,
) -> Response[Error | JobUpdate]:
    """Wait for the status or the emitted values of a job

     Returns when the status differs from version, when the job has items after the cursor, or after
    waitMs. It can also return earlier without news. Any server can continue with the version and the
    cursor of another.

    Args:
        reference (str): The reference from the result of a push or timer.
        consumer_group (str | Unset): Selects one group. __QUEUE_MODE__ means consumers without a
            group.
        version (str | Unset): The value from the previous response. Without it, the request does
            not wait.
        emitted (bool | Unset): Also return the job's emitted values, and end the wait when there
            are new ones.
        after (str | Unset): With emitted, the cursor of an item or a page. By default, the values
            begin with the first.
        wait_ms (int | Unset): How long to wait for news. Default: 20000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | JobUpdate]
    """

    kwargs = _get_kwargs(
        reference=reference,
        consumer_group=consumer_group,
        version=version,
        emitted=emitted,
        after=after,
        wait_ms=wait_ms,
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
    version: str | Unset = UNSET,
    emitted: bool | Unset = UNSET,
    after: str | Unset = UNSET,
    wait_ms: int | Unset = 20000,
) -> Error | JobUpdate | None:
    """Wait for the status or the emitted values of a job

     Returns when the status differs from version, when the job has items after the cursor, or after
    waitMs. It can also return earlier without news. Any server can continue with the version and the
    cursor of another.

    Args:
        reference (str): The reference from the result of a push or timer.
        consumer_group (str | Unset): Selects one group. __QUEUE_MODE__ means consumers without a
            group.
        version (str | Unset): The value from the previous response. Without it, the request does
            not wait.
        emitted (bool | Unset): Also return the job's emitted values, and end the wait when there
            are new ones.
        after (str | Unset): With emitted, the cursor of an item or a page. By default, the values
            begin with the first.
        wait_ms (int | Unset): How long to wait for news. Default: 20000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | JobUpdate
    """

    return sync_detailed(
        reference=reference,
        client=client,
        consumer_group=consumer_group,
        version=version,
        emitted=emitted,
        after=after,
        wait_ms=wait_ms,
    ).parsed


async def asyncio_detailed(
    reference: str,
    *,
    client: AuthenticatedClient,
    consumer_group: str | Unset = UNSET,
    version: str | Unset = UNSET,
    emitted: bool | Unset = UNSET,
    after: str | Unset = UNSET,
    wait_ms: int | Unset = 20000,
) -> Response[Error | JobUpdate]:
    """Wait for the status or the emitted values of a job

     Returns when the status differs from version, when the job has items after the cursor, or after
    waitMs. It can also return earlier without news. Any server can continue with the version and the
    cursor of another.

    Args:
        reference (str): The reference from the result of a push or timer.
        consumer_group (str | Unset): Selects one group. __QUEUE_MODE__ means consumers without a
            group.
        version (str | Unset): The value from the previous response. Without it, the request does
            not wait.
        emitted (bool | Unset): Also return the job's emitted values, and end the wait when there
            are new ones.
        after (str | Unset): With emitted, the cursor of an item or a page. By default, the values
            begin with the first.
        wait_ms (int | Unset): How long to wait for news. Default: 20000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | JobUpdate]
    """

    kwargs = _get_kwargs(
        reference=reference,
        consumer_group=consumer_group,
        version=version,
        emitted=emitted,
        after=after,
        wait_ms=wait_ms,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    reference: str,
    *,
    client: AuthenticatedClient,
    consumer_group: str | Unset = UNSET,
    version: str | Unset = UNSET,
    emitted: bool | Unset = UNSET,
    after: str | Unset = UNSET,
    wait_ms: int | Unset = 20000,
) -> Error | JobUpdate | None:
    """Wait for the status or the emitted values of a job

     Returns when the status differs from version, when the job has items after the cursor, or after
    waitMs. It can also return earlier without news. Any server can continue with the version and the
    cursor of another.

    Args:
        reference (str): The reference from the result of a push or timer.
        consumer_group (str | Unset): Selects one group. __QUEUE_MODE__ means consumers without a
            group.
        version (str | Unset): The value from the previous response. Without it, the request does
            not wait.
        emitted (bool | Unset): Also return the job's emitted values, and end the wait when there
            are new ones.
        after (str | Unset): With emitted, the cursor of an item or a page. By default, the values
            begin with the first.
        wait_ms (int | Unset): How long to wait for news. Default: 20000.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | JobUpdate
    """

    return (
        await asyncio_detailed(
            reference=reference,
            client=client,
            consumer_group=consumer_group,
            version=version,
            emitted=emitted,
            after=after,
            wait_ms=wait_ms,
        )
    ).parsed
