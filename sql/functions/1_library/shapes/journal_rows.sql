-- Row types of 3_jobs/journal.

-- The key of a job's journal; see _journal_of.
CREATE OR REPLACE VIEW queen._journal_key AS
SELECT NULL::uuid AS partition_id, NULL::bigint AS "offset"
WHERE false;

-- A job whose lease has been checked; see _leased_job.
CREATE OR REPLACE VIEW queen._held_job AS
SELECT
    NULL::uuid AS tenant_id,
    NULL::uuid AS partition_id,   -- with offset, the leased message
    NULL::bigint AS "offset",
    NULL::text AS consumer_group,
    NULL::text AS lease_id,
    NULL::boolean AS encrypted,   -- its queue is encrypted
    NULL::boolean AS canceled,
    NULL::uuid AS journal_id,     -- with journal_offset, its _journal_key
    NULL::bigint AS journal_offset,
    NULL::boolean AS may_have_emitted -- some job of its queue has emitted values
WHERE false;

-- A call of log_call_journals_v1. Its columns are the arguments of log_open_journal_v1 or log_record_result_v1.
CREATE OR REPLACE VIEW queen._journal_call AS
SELECT
    NULL::text AS action,         -- open or record
    NULL::uuid AS partition_id,
    NULL::bigint AS "offset",
    NULL::text AS consumer_group,
    NULL::text AS lease_id,
    NULL::text AS name,           -- of the step; NULL opens the whole journal
    NULL::text AS value,          -- JSON text
    NULL::text AS error,
    NULL::text AS error_type,
    NULL::boolean AS may_retry, -- false if the error is final
    NULL::integer AS retry_limit, -- the step's own limit, or NULL
    NULL::integer AS call_number -- the step's place among the calls of the job's function, from 1
WHERE false;

CREATE OR REPLACE VIEW queen.child_output_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS tenant_id,
    '00000000-0000-0000-0000-000000000000'::uuid AS partition_id,
    0::bigint AS "offset",
    ''::text AS name,
    0::integer AS item,
    ''::text AS output
WHERE false;
COMMENT ON VIEW queen.child_output_row IS 'The output of a child, with the journal, spawn and item of its parent.';
