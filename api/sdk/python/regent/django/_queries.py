"""Makes the requests of queries as statements on Django's connection, so that they see its transaction."""

import json
from typing import Any

from .._core._exchange import Request
from .._core._statement import query
from .._sql._statements import Operation

_ARGUMENTS = "FROM json_to_record(CAST($1 AS text)::json) i (filter text, size int, after text, id text, keys text[])"
_CALLS = {
    "query": "log_query_jobs_v1(i.filter::jsonb, i.size, i.after, NULL)",
    "find": "log_find_jobs_v1(i.filter::jsonb, i.id, i.keys, i.after, NULL)",
    "count": "log_count_matching_jobs_v1(i.filter::jsonb, i.after, NULL)",
    "cancel": "cancel_jobs_step_v1(i.filter::jsonb, i.after)",
    "retry": "retry_jobs_step_v1(i.filter::jsonb, i.after)",
    "redrive": "redrive_jobs_step_v1(i.filter::jsonb, i.after)",
}


def statement_of(request: Request) -> Operation[Any]:
    assert isinstance(request.body, dict)
    filter, route = dict(request.body), request.path.rpartition("/")[2]
    after, id, key = (filter.pop(name, None) for name in ("after", "id", "uniqueKey"))
    size = filter.pop("limit", 100)
    filter |= {name: json.loads(filter[name]) for name in filter.keys() & {"match", "parameters"}}
    sql = f"SELECT queen.{_CALLS['find' if id or key else route]}::text {_ARGUMENTS}"
    return query(sql, filter=json.dumps(filter), size=size, after=after, id=id, keys=[key] if key else None)
