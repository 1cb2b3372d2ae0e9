"""Reads what a job's status leaves out, such as its partition."""

from regent import Regent, check
from regent.rest.api.jobs import get_job
from regent.rest.models import Job
from regent.rest.types import Unset


def details(client: Regent, reference: str | Unset) -> Job:
    assert isinstance(reference, str)
    job = check(get_job.sync_detailed(reference, client=client.rest))
    assert isinstance(job, Job)
    return job
