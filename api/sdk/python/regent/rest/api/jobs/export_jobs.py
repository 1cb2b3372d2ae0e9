from http import HTTPStatus
from typing import Any

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.export_page import ExportPage
from ...types import UNSET, Response, Unset


def _get_kwargs(
    *,
    queue: str | Unset = UNSET,
    task: str | Unset = UNSET,
    state: str | Unset = UNSET,
    error: str | Unset = UNSET,
    signature: str | Unset = UNSET,
    match: str | Unset = UNSET,
    text: str | Unset = UNSET,
    from_: str | Unset = UNSET,
    to: str | Unset = UNSET,
    consumer_group: str | Unset = UNSET,
    partition: str | Unset = UNSET,
    kind: str | Unset = UNSET,
    exclude_postponed: bool | Unset = UNSET,
    after: str | Unset = UNSET,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["queue"] = queue

    params["task"] = task

    params["state"] = state

    params["error"] = error

    params["signature"] = signature

    params["match"] = match

    params["text"] = text

    params["from"] = from_

    params["to"] = to

    params["consumerGroup"] = consumer_group

    params["partition"] = partition

    params["kind"] = kind

    params["excludePostponed"] = exclude_postponed

    params["after"] = after

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/jobs/export",
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Error | ExportPage | None:
    if response.status_code == 200:
        response_200 = ExportPage.from_dict(response.json())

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

    if response.status_code == 409:
        response_409 = Error.from_dict(response.json())

        return response_409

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
) -> Response[Error | ExportPage]:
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
    task: str | Unset = UNSET,
    state: str | Unset = UNSET,
    error: str | Unset = UNSET,
    signature: str | Unset = UNSET,
    match: str | Unset = UNSET,
    text: str | Unset = UNSET,
    from_: str | Unset = UNSET,
    to: str | Unset = UNSET,
    consumer_group: str | Unset = UNSET,
    partition: str | Unset = UNSET,
    kind: str | Unset = UNSET,
    exclude_postponed: bool | Unset = UNSET,
    after: str | Unset = UNSET,
) -> Response[Error | ExportPage]:
    """Export jobs

     Returns scheduled jobs, then all other jobs regardless of state, each in order of queue, partition
    and offset. A filter on encrypted payloads or errors is an error. A page has about 10 MB of payloads
    at most, or one larger batch, and can be empty. Continue until next is absent. A payload that the
    server cannot decrypt is an error.

    Args:
        queue (str | Unset): Only this queue.
        task (str | Unset): Only this task: the name of its queue, or the dotted path of a Django
            task.
        state (str | Unset): Only these states, separated by commas: scheduled, pending, running,
            retrying, postponed, dead_letter, canceled or completed. running includes canceling, and
            retrying includes postponed.
        error (str | Unset): Only jobs whose last error contains this text, case-sensitively.
        signature (str | Unset): Only retrying jobs and dead letters whose last error has this
            signature, as returned by the summaries of errors.
        match (str | Unset): Only payloads that contain this JSON, as the @> operator of
            PostgreSQL defines it. Encrypted payloads never match.
        text (str | Unset): Only payloads whose JSON text contains this, case-sensitively.
            Encrypted payloads never match.
        from_ (str | Unset): Only jobs that finished at or after this time, or if they have not
            finished, that were enqueued then.
        to (str | Unset): Only jobs that finished before this time, or if they have not finished,
            that were enqueued then.
        consumer_group (str | Unset): Only this group. The default is the workers of a task, and
            on other queues each group that reads them.
        partition (str | Unset): Only partitions with this name.
        kind (str | Unset): With the value task, only the jobs of tasks, and not the messages of
            other queues and groups.
        exclude_postponed (bool | Unset): Leave out the postponed jobs, so that retrying selects
            only those that have failed.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | ExportPage]
    """

    kwargs = _get_kwargs(
        queue=queue,
        task=task,
        state=state,
        error=error,
        signature=signature,
        match=match,
        text=text,
        from_=from_,
        to=to,
        consumer_group=consumer_group,
        partition=partition,
        kind=kind,
        exclude_postponed=exclude_postponed,
        after=after,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    *,
    client: AuthenticatedClient,
    queue: str | Unset = UNSET,
    task: str | Unset = UNSET,
    state: str | Unset = UNSET,
    error: str | Unset = UNSET,
    signature: str | Unset = UNSET,
    match: str | Unset = UNSET,
    text: str | Unset = UNSET,
    from_: str | Unset = UNSET,
    to: str | Unset = UNSET,
    consumer_group: str | Unset = UNSET,
    partition: str | Unset = UNSET,
    kind: str | Unset = UNSET,
    exclude_postponed: bool | Unset = UNSET,
    after: str | Unset = UNSET,
) -> Error | ExportPage | None:
    """Export jobs

     Returns scheduled jobs, then all other jobs regardless of state, each in order of queue, partition
    and offset. A filter on encrypted payloads or errors is an error. A page has about 10 MB of payloads
    at most, or one larger batch, and can be empty. Continue until next is absent. A payload that the
    server cannot decrypt is an error.

    Args:
        queue (str | Unset): Only this queue.
        task (str | Unset): Only this task: the name of its queue, or the dotted path of a Django
            task.
        state (str | Unset): Only these states, separated by commas: scheduled, pending, running,
            retrying, postponed, dead_letter, canceled or completed. running includes canceling, and
            retrying includes postponed.
        error (str | Unset): Only jobs whose last error contains this text, case-sensitively.
        signature (str | Unset): Only retrying jobs and dead letters whose last error has this
            signature, as returned by the summaries of errors.
        match (str | Unset): Only payloads that contain this JSON, as the @> operator of
            PostgreSQL defines it. Encrypted payloads never match.
        text (str | Unset): Only payloads whose JSON text contains this, case-sensitively.
            Encrypted payloads never match.
        from_ (str | Unset): Only jobs that finished at or after this time, or if they have not
            finished, that were enqueued then.
        to (str | Unset): Only jobs that finished before this time, or if they have not finished,
            that were enqueued then.
        consumer_group (str | Unset): Only this group. The default is the workers of a task, and
            on other queues each group that reads them.
        partition (str | Unset): Only partitions with this name.
        kind (str | Unset): With the value task, only the jobs of tasks, and not the messages of
            other queues and groups.
        exclude_postponed (bool | Unset): Leave out the postponed jobs, so that retrying selects
            only those that have failed.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | ExportPage
    """

    return sync_detailed(
        client=client,
        queue=queue,
        task=task,
        state=state,
        error=error,
        signature=signature,
        match=match,
        text=text,
        from_=from_,
        to=to,
        consumer_group=consumer_group,
        partition=partition,
        kind=kind,
        exclude_postponed=exclude_postponed,
        after=after,
    ).parsed


async def asyncio_detailed(
    *,
    client: AuthenticatedClient,
    queue: str | Unset = UNSET,
    task: str | Unset = UNSET,
    state: str | Unset = UNSET,
    error: str | Unset = UNSET,
    signature: str | Unset = UNSET,
    match: str | Unset = UNSET,
    text: str | Unset = UNSET,
    from_: str | Unset = UNSET,
    to: str | Unset = UNSET,
    consumer_group: str | Unset = UNSET,
    partition: str | Unset = UNSET,
    kind: str | Unset = UNSET,
    exclude_postponed: bool | Unset = UNSET,
    after: str | Unset = UNSET,
) -> Response[Error | ExportPage]:
    """Export jobs

     Returns scheduled jobs, then all other jobs regardless of state, each in order of queue, partition
    and offset. A filter on encrypted payloads or errors is an error. A page has about 10 MB of payloads
    at most, or one larger batch, and can be empty. Continue until next is absent. A payload that the
    server cannot decrypt is an error.

    Args:
        queue (str | Unset): Only this queue.
        task (str | Unset): Only this task: the name of its queue, or the dotted path of a Django
            task.
        state (str | Unset): Only these states, separated by commas: scheduled, pending, running,
            retrying, postponed, dead_letter, canceled or completed. running includes canceling, and
            retrying includes postponed.
        error (str | Unset): Only jobs whose last error contains this text, case-sensitively.
        signature (str | Unset): Only retrying jobs and dead letters whose last error has this
            signature, as returned by the summaries of errors.
        match (str | Unset): Only payloads that contain this JSON, as the @> operator of
            PostgreSQL defines it. Encrypted payloads never match.
        text (str | Unset): Only payloads whose JSON text contains this, case-sensitively.
            Encrypted payloads never match.
        from_ (str | Unset): Only jobs that finished at or after this time, or if they have not
            finished, that were enqueued then.
        to (str | Unset): Only jobs that finished before this time, or if they have not finished,
            that were enqueued then.
        consumer_group (str | Unset): Only this group. The default is the workers of a task, and
            on other queues each group that reads them.
        partition (str | Unset): Only partitions with this name.
        kind (str | Unset): With the value task, only the jobs of tasks, and not the messages of
            other queues and groups.
        exclude_postponed (bool | Unset): Leave out the postponed jobs, so that retrying selects
            only those that have failed.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Error | ExportPage]
    """

    kwargs = _get_kwargs(
        queue=queue,
        task=task,
        state=state,
        error=error,
        signature=signature,
        match=match,
        text=text,
        from_=from_,
        to=to,
        consumer_group=consumer_group,
        partition=partition,
        kind=kind,
        exclude_postponed=exclude_postponed,
        after=after,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    *,
    client: AuthenticatedClient,
    queue: str | Unset = UNSET,
    task: str | Unset = UNSET,
    state: str | Unset = UNSET,
    error: str | Unset = UNSET,
    signature: str | Unset = UNSET,
    match: str | Unset = UNSET,
    text: str | Unset = UNSET,
    from_: str | Unset = UNSET,
    to: str | Unset = UNSET,
    consumer_group: str | Unset = UNSET,
    partition: str | Unset = UNSET,
    kind: str | Unset = UNSET,
    exclude_postponed: bool | Unset = UNSET,
    after: str | Unset = UNSET,
) -> Error | ExportPage | None:
    """Export jobs

     Returns scheduled jobs, then all other jobs regardless of state, each in order of queue, partition
    and offset. A filter on encrypted payloads or errors is an error. A page has about 10 MB of payloads
    at most, or one larger batch, and can be empty. Continue until next is absent. A payload that the
    server cannot decrypt is an error.

    Args:
        queue (str | Unset): Only this queue.
        task (str | Unset): Only this task: the name of its queue, or the dotted path of a Django
            task.
        state (str | Unset): Only these states, separated by commas: scheduled, pending, running,
            retrying, postponed, dead_letter, canceled or completed. running includes canceling, and
            retrying includes postponed.
        error (str | Unset): Only jobs whose last error contains this text, case-sensitively.
        signature (str | Unset): Only retrying jobs and dead letters whose last error has this
            signature, as returned by the summaries of errors.
        match (str | Unset): Only payloads that contain this JSON, as the @> operator of
            PostgreSQL defines it. Encrypted payloads never match.
        text (str | Unset): Only payloads whose JSON text contains this, case-sensitively.
            Encrypted payloads never match.
        from_ (str | Unset): Only jobs that finished at or after this time, or if they have not
            finished, that were enqueued then.
        to (str | Unset): Only jobs that finished before this time, or if they have not finished,
            that were enqueued then.
        consumer_group (str | Unset): Only this group. The default is the workers of a task, and
            on other queues each group that reads them.
        partition (str | Unset): Only partitions with this name.
        kind (str | Unset): With the value task, only the jobs of tasks, and not the messages of
            other queues and groups.
        exclude_postponed (bool | Unset): Leave out the postponed jobs, so that retrying selects
            only those that have failed.
        after (str | Unset): The value of next from the previous page.

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Error | ExportPage
    """

    return (
        await asyncio_detailed(
            client=client,
            queue=queue,
            task=task,
            state=state,
            error=error,
            signature=signature,
            match=match,
            text=text,
            from_=from_,
            to=to,
            consumer_group=consumer_group,
            partition=partition,
            kind=kind,
            exclude_postponed=exclude_postponed,
            after=after,
        )
    ).parsed
