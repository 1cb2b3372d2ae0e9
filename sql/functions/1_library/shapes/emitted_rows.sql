-- Row types of 3_jobs/emitted.

-- Consecutive values of one run of a step, or of a job without steps.
CREATE OR REPLACE VIEW queen._emitted_batch AS
SELECT
    NULL::uuid AS partition_id,
    NULL::bigint AS "offset",
    NULL::text AS consumer_group,
    NULL::text AS lease_id,
    NULL::text AS step,        -- empty for a job without steps
    NULL::bigint AS run,       -- rises when the step or job runs again under the same lease
    NULL::integer AS batch,    -- counts the batches of the run
    NULL::text AS items,       -- a JSON array, or its envelope
    NULL::integer[] AS sizes   -- of each value before its encryption, in bytes
WHERE false;

-- A request that waits for news of a job; see log_follow_jobs_v1.
CREATE OR REPLACE VIEW queen._job_follower AS
SELECT
    NULL::uuid AS tenant_id,
    NULL::text AS reference,
    NULL::text AS consumer_group,
    NULL::boolean AS wants_values,
    NULL::text AS after,             -- its cursor
    NULL::boolean AS is_due,         -- its job is read even if it has no new values
    NULL::uuid AS journal_id,        -- with journal_offset, from an earlier answer
    NULL::bigint AS journal_offset,
    NULL::text AS running_version    -- the version of a recent answer in which the job was running; new items are then
                                     -- returned with this version, without reading the status or the journal's key
WHERE false;

CREATE OR REPLACE VIEW queen.job_news_row AS
SELECT
    0::integer AS follower,
    ''::text AS version,
    NULL::uuid AS journal_id,
    NULL::bigint AS journal_offset,
    NULL::json AS page,
    NULL::text AS error,
    NULL::text AS field
WHERE false;
COMMENT ON VIEW queen.job_news_row IS
'An answer of log_follow_jobs_v1. follower counts from 0. version changes with the state, attempts and progress of the job. page is as '
'the result of read_emitted_v1, and is NULL unless the follower wants values. For an invalid follower, only error and field are set.';
