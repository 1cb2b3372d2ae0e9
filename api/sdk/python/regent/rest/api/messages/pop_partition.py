from http import HTTPStatus
from typing import Any, cast
from urllib.parse import quote

import httpx

from ... import errors
from ...client import AuthenticatedClient, Client
from ...models.error import Error
from ...models.pop_response import PopResponse
from ...types import UNSET, Response, Unset


def _get_kwargs(
    queue: str,
    partition: str,
    *,
    batch: int | Unset = 200,
    partitions: int | Unset = 1,
    auto_ack: bool | Unset = False,
    wait: bool | Unset = False,
    timeout: int | Unset = UNSET,
    lease_seconds: int | Unset = UNSET,
    consumer_group: str | Unset = "__QUEUE_MODE__",
    subscription_mode: str | Unset = UNSET,
    subscription_from: str | Unset = UNSET,
    conflation: bool | Unset = False,
    autopilot: bool | Unset = False,
    leases: int | Unset = UNSET,
    lease_ahead: bool | Unset = False,
    worker: str | Unset = UNSET,
    isolate_crashes: bool | Unset = False,
    unordered_batch: int | Unset = UNSET,
    refuse_jobs: bool | Unset = False,
    consumer_id: str | Unset = UNSET,
    pop_number: int | Unset = UNSET,
) -> dict[str, Any]:

    params: dict[str, Any] = {}

    params["batch"] = batch

    params["partitions"] = partitions

    params["autoAck"] = auto_ack

    params["wait"] = wait

    params["timeout"] = timeout

    params["leaseSeconds"] = lease_seconds

    params["consumerGroup"] = consumer_group

    params["subscriptionMode"] = subscription_mode

    params["subscriptionFrom"] = subscription_from

    params["conflation"] = conflation

    params["autopilot"] = autopilot

    params["leases"] = leases

    params["leaseAhead"] = lease_ahead

    params["worker"] = worker

    params["isolateCrashes"] = isolate_crashes

    params["unorderedBatch"] = unordered_batch

    params["refuseJobs"] = refuse_jobs

    params["consumerId"] = consumer_id

    params["popNumber"] = pop_number

    params = {k: v for k, v in params.items() if v is not UNSET and v is not None}

    _kwargs: dict[str, Any] = {
        "method": "get",
        "url": "/api/v1/pop/queue/{queue}/partition/{partition}".format(
            queue=quote(str(queue), safe=""),
            partition=quote(str(partition), safe=""),
        ),
        "params": params,
    }

    return _kwargs


def _parse_response(
    *, client: AuthenticatedClient | Client, response: httpx.Response
) -> Any | Error | PopResponse | None:
    if response.status_code == 200:
        response_200 = PopResponse.from_dict(response.json())

        return response_200

    if response.status_code == 204:
        response_204 = cast(Any, None)
        return response_204

    if response.status_code == 400:
        response_400 = Error.from_dict(response.json())

        return response_400

    if response.status_code == 401:
        response_401 = Error.from_dict(response.json())

        return response_401

    if response.status_code == 403:
        response_403 = Error.from_dict(response.json())

        return response_403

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
) -> Response[Any | Error | PopResponse]:
    return Response(
        status_code=HTTPStatus(response.status_code),
        content=response.content,
        headers=response.headers,
        parsed=_parse_response(client=client, response=response),
    )


def sync_detailed(
    queue: str,
    partition: str,
    *,
    client: AuthenticatedClient,
    batch: int | Unset = 200,
    partitions: int | Unset = 1,
    auto_ack: bool | Unset = False,
    wait: bool | Unset = False,
    timeout: int | Unset = UNSET,
    lease_seconds: int | Unset = UNSET,
    consumer_group: str | Unset = "__QUEUE_MODE__",
    subscription_mode: str | Unset = UNSET,
    subscription_from: str | Unset = UNSET,
    conflation: bool | Unset = False,
    autopilot: bool | Unset = False,
    leases: int | Unset = UNSET,
    lease_ahead: bool | Unset = False,
    worker: str | Unset = UNSET,
    isolate_crashes: bool | Unset = False,
    unordered_batch: int | Unset = UNSET,
    refuse_jobs: bool | Unset = False,
    consumer_id: str | Unset = UNSET,
    pop_number: int | Unset = UNSET,
) -> Response[Any | Error | PopResponse]:
    """Pop messages from one partition

     Leases messages to a consumer group. Messages that are not acknowledged before the lease expires are
    delivered again. Returns 204 if there are none; with wait=true, after the timeout. Returns 409 if
    the pop would take the jobs of a task without running them, as with autoAck.

    Args:
        queue (str): Name of the queue.
        partition (str): Name of the partition.
        batch (int | Unset):  Default: 200.
        partitions (int | Unset):  Default: 1.
        auto_ack (bool | Unset):  Default: False.
        wait (bool | Unset):  Default: False.
        timeout (int | Unset):
        lease_seconds (int | Unset):
        consumer_group (str | Unset):  Default: '__QUEUE_MODE__'.
        subscription_mode (str | Unset):
        subscription_from (str | Unset):
        conflation (bool | Unset):  Default: False.
        autopilot (bool | Unset):  Default: False.
        leases (int | Unset):
        lease_ahead (bool | Unset):  Default: False.
        worker (str | Unset):
        isolate_crashes (bool | Unset):  Default: False.
        unordered_batch (int | Unset):
        refuse_jobs (bool | Unset):  Default: False.
        consumer_id (str | Unset):
        pop_number (int | Unset):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Any | Error | PopResponse]
    """

    kwargs = _get_kwargs(
        queue=queue,
        partition=partition,
        batch=batch,
        partitions=partitions,
        auto_ack=auto_ack,
        wait=wait,
        timeout=timeout,
        lease_seconds=lease_seconds,
        consumer_group=consumer_group,
        subscription_mode=subscription_mode,
        subscription_from=subscription_from,
        conflation=conflation,
        autopilot=autopilot,
        leases=leases,
        lease_ahead=lease_ahead,
        worker=worker,
        isolate_crashes=isolate_crashes,
        unordered_batch=unordered_batch,
        refuse_jobs=refuse_jobs,
        consumer_id=consumer_id,
        pop_number=pop_number,
    )

    response = client.get_httpx_client().request(
        **kwargs,
    )

    return _build_response(client=client, response=response)


def sync(
    queue: str,
    partition: str,
    *,
    client: AuthenticatedClient,
    batch: int | Unset = 200,
    partitions: int | Unset = 1,
    auto_ack: bool | Unset = False,
    wait: bool | Unset = False,
    timeout: int | Unset = UNSET,
    lease_seconds: int | Unset = UNSET,
    consumer_group: str | Unset = "__QUEUE_MODE__",
    subscription_mode: str | Unset = UNSET,
    subscription_from: str | Unset = UNSET,
    conflation: bool | Unset = False,
    autopilot: bool | Unset = False,
    leases: int | Unset = UNSET,
    lease_ahead: bool | Unset = False,
    worker: str | Unset = UNSET,
    isolate_crashes: bool | Unset = False,
    unordered_batch: int | Unset = UNSET,
    refuse_jobs: bool | Unset = False,
    consumer_id: str | Unset = UNSET,
    pop_number: int | Unset = UNSET,
) -> Any | Error | PopResponse | None:
    """Pop messages from one partition

     Leases messages to a consumer group. Messages that are not acknowledged before the lease expires are
    delivered again. Returns 204 if there are none; with wait=true, after the timeout. Returns 409 if
    the pop would take the jobs of a task without running them, as with autoAck.

    Args:
        queue (str): Name of the queue.
        partition (str): Name of the partition.
        batch (int | Unset):  Default: 200.
        partitions (int | Unset):  Default: 1.
        auto_ack (bool | Unset):  Default: False.
        wait (bool | Unset):  Default: False.
        timeout (int | Unset):
        lease_seconds (int | Unset):
        consumer_group (str | Unset):  Default: '__QUEUE_MODE__'.
        subscription_mode (str | Unset):
        subscription_from (str | Unset):
        conflation (bool | Unset):  Default: False.
        autopilot (bool | Unset):  Default: False.
        leases (int | Unset):
        lease_ahead (bool | Unset):  Default: False.
        worker (str | Unset):
        isolate_crashes (bool | Unset):  Default: False.
        unordered_batch (int | Unset):
        refuse_jobs (bool | Unset):  Default: False.
        consumer_id (str | Unset):
        pop_number (int | Unset):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Any | Error | PopResponse
    """

    return sync_detailed(
        queue=queue,
        partition=partition,
        client=client,
        batch=batch,
        partitions=partitions,
        auto_ack=auto_ack,
        wait=wait,
        timeout=timeout,
        lease_seconds=lease_seconds,
        consumer_group=consumer_group,
        subscription_mode=subscription_mode,
        subscription_from=subscription_from,
        conflation=conflation,
        autopilot=autopilot,
        leases=leases,
        lease_ahead=lease_ahead,
        worker=worker,
        isolate_crashes=isolate_crashes,
        unordered_batch=unordered_batch,
        refuse_jobs=refuse_jobs,
        consumer_id=consumer_id,
        pop_number=pop_number,
    ).parsed


async def asyncio_detailed(
    queue: str,
    partition: str,
    *,
    client: AuthenticatedClient,
    batch: int | Unset = 200,
    partitions: int | Unset = 1,
    auto_ack: bool | Unset = False,
    wait: bool | Unset = False,
    timeout: int | Unset = UNSET,
    lease_seconds: int | Unset = UNSET,
    consumer_group: str | Unset = "__QUEUE_MODE__",
    subscription_mode: str | Unset = UNSET,
    subscription_from: str | Unset = UNSET,
    conflation: bool | Unset = False,
    autopilot: bool | Unset = False,
    leases: int | Unset = UNSET,
    lease_ahead: bool | Unset = False,
    worker: str | Unset = UNSET,
    isolate_crashes: bool | Unset = False,
    unordered_batch: int | Unset = UNSET,
    refuse_jobs: bool | Unset = False,
    consumer_id: str | Unset = UNSET,
    pop_number: int | Unset = UNSET,
) -> Response[Any | Error | PopResponse]:
    """Pop messages from one partition

     Leases messages to a consumer group. Messages that are not acknowledged before the lease expires are
    delivered again. Returns 204 if there are none; with wait=true, after the timeout. Returns 409 if
    the pop would take the jobs of a task without running them, as with autoAck.

    Args:
        queue (str): Name of the queue.
        partition (str): Name of the partition.
        batch (int | Unset):  Default: 200.
        partitions (int | Unset):  Default: 1.
        auto_ack (bool | Unset):  Default: False.
        wait (bool | Unset):  Default: False.
        timeout (int | Unset):
        lease_seconds (int | Unset):
        consumer_group (str | Unset):  Default: '__QUEUE_MODE__'.
        subscription_mode (str | Unset):
        subscription_from (str | Unset):
        conflation (bool | Unset):  Default: False.
        autopilot (bool | Unset):  Default: False.
        leases (int | Unset):
        lease_ahead (bool | Unset):  Default: False.
        worker (str | Unset):
        isolate_crashes (bool | Unset):  Default: False.
        unordered_batch (int | Unset):
        refuse_jobs (bool | Unset):  Default: False.
        consumer_id (str | Unset):
        pop_number (int | Unset):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Response[Any | Error | PopResponse]
    """

    kwargs = _get_kwargs(
        queue=queue,
        partition=partition,
        batch=batch,
        partitions=partitions,
        auto_ack=auto_ack,
        wait=wait,
        timeout=timeout,
        lease_seconds=lease_seconds,
        consumer_group=consumer_group,
        subscription_mode=subscription_mode,
        subscription_from=subscription_from,
        conflation=conflation,
        autopilot=autopilot,
        leases=leases,
        lease_ahead=lease_ahead,
        worker=worker,
        isolate_crashes=isolate_crashes,
        unordered_batch=unordered_batch,
        refuse_jobs=refuse_jobs,
        consumer_id=consumer_id,
        pop_number=pop_number,
    )

    response = await client.get_async_httpx_client().request(**kwargs)

    return _build_response(client=client, response=response)


async def asyncio(
    queue: str,
    partition: str,
    *,
    client: AuthenticatedClient,
    batch: int | Unset = 200,
    partitions: int | Unset = 1,
    auto_ack: bool | Unset = False,
    wait: bool | Unset = False,
    timeout: int | Unset = UNSET,
    lease_seconds: int | Unset = UNSET,
    consumer_group: str | Unset = "__QUEUE_MODE__",
    subscription_mode: str | Unset = UNSET,
    subscription_from: str | Unset = UNSET,
    conflation: bool | Unset = False,
    autopilot: bool | Unset = False,
    leases: int | Unset = UNSET,
    lease_ahead: bool | Unset = False,
    worker: str | Unset = UNSET,
    isolate_crashes: bool | Unset = False,
    unordered_batch: int | Unset = UNSET,
    refuse_jobs: bool | Unset = False,
    consumer_id: str | Unset = UNSET,
    pop_number: int | Unset = UNSET,
) -> Any | Error | PopResponse | None:
    """Pop messages from one partition

     Leases messages to a consumer group. Messages that are not acknowledged before the lease expires are
    delivered again. Returns 204 if there are none; with wait=true, after the timeout. Returns 409 if
    the pop would take the jobs of a task without running them, as with autoAck.

    Args:
        queue (str): Name of the queue.
        partition (str): Name of the partition.
        batch (int | Unset):  Default: 200.
        partitions (int | Unset):  Default: 1.
        auto_ack (bool | Unset):  Default: False.
        wait (bool | Unset):  Default: False.
        timeout (int | Unset):
        lease_seconds (int | Unset):
        consumer_group (str | Unset):  Default: '__QUEUE_MODE__'.
        subscription_mode (str | Unset):
        subscription_from (str | Unset):
        conflation (bool | Unset):  Default: False.
        autopilot (bool | Unset):  Default: False.
        leases (int | Unset):
        lease_ahead (bool | Unset):  Default: False.
        worker (str | Unset):
        isolate_crashes (bool | Unset):  Default: False.
        unordered_batch (int | Unset):
        refuse_jobs (bool | Unset):  Default: False.
        consumer_id (str | Unset):
        pop_number (int | Unset):

    Raises:
        errors.UnexpectedStatus: If the server returns an undocumented status code and Client.raise_on_unexpected_status is True.
        httpx.TimeoutException: If the request takes longer than Client.timeout.

    Returns:
        Any | Error | PopResponse
    """

    return (
        await asyncio_detailed(
            queue=queue,
            partition=partition,
            client=client,
            batch=batch,
            partitions=partitions,
            auto_ack=auto_ack,
            wait=wait,
            timeout=timeout,
            lease_seconds=lease_seconds,
            consumer_group=consumer_group,
            subscription_mode=subscription_mode,
            subscription_from=subscription_from,
            conflation=conflation,
            autopilot=autopilot,
            leases=leases,
            lease_ahead=lease_ahead,
            worker=worker,
            isolate_crashes=isolate_crashes,
            unordered_batch=unordered_batch,
            refuse_jobs=refuse_jobs,
            consumer_id=consumer_id,
            pop_number=pop_number,
        )
    ).parsed
