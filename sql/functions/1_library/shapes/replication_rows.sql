-- Row type for the replication status. The view only defines columns and is never queried.
CREATE OR REPLACE VIEW queen.replication_row AS
SELECT
    ''::text AS mode,
    0::bigint AS timeline,
    0::integer AS standbys,
    0::integer AS synchronous_standbys,
    0::integer AS required_standbys,
    NULL::double precision AS lag_seconds,
    NULL::bigint AS lag_bytes,
    0::integer AS waiting_commits,
    false AS commits_blocked
WHERE false;
COMMENT ON VIEW queen.replication_row IS
'The replication status of one PostgreSQL server. mode is none, asynchronous or synchronous on a primary, and standby '
'otherwise. The lag is that of this standby, or of a primary''s slowest one, and null if unknown. commits_blocked '
'means that a required standby is missing or has not responded for ten seconds.';
