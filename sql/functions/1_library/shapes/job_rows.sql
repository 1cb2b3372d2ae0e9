-- Row types for enqueuing jobs, and for finding them and their status.

CREATE OR REPLACE VIEW queen.job_row AS
SELECT
    ''::text AS state,
    ''::text AS queue,
    ''::text AS partition,
    ''::text AS transaction_id,
    NULL::uuid AS partition_id,
    NULL::bigint AS "offset",
    NULL::text AS consumer_group,
    NULL::integer AS attempts,
    NULL::text AS last_error,
    NULL::text AS worker,
    NULL::timestamptz AS run_at,
    false AS limited,
    NULL::uuid AS dead_letter_id,
    NULL::json AS output
WHERE false;
COMMENT ON VIEW queen.job_row IS 'The first columns of job_row_v2.';

CREATE OR REPLACE VIEW queen.job_row_v2 AS
SELECT j.*, ''::text AS reference, NULL::timestamptz AS started_at, NULL::timestamptz AS finished_at, NULL::bigint AS replaced_by,
    NULL::text AS output_error, NULL::json AS progress, NULL::timestamptz AS expires_at, false AS expired,
    false AS output_pending
FROM queen.job_row j
WHERE false;
COMMENT ON VIEW queen.job_row_v2 IS
'What has become of a message. state is scheduled, pending, running, retrying, canceling, canceled, completed, '
'dead_letter or unknown. run_at is the time of a timer or of the next retry, and started_at that of the last delivery. '
'limited means that a limit of its partition holds the job back. Except on the queue of a task, a completed job has no '
'times, and has attempts and worker only if it has an output. replaced_by is the offset of the message that a conflating '
'group has received instead, whose result the job shares. After a redrive, queue, partition and offset are those of the '
'new message. output_error tells why the result of its handler could not be stored. expired means that it is canceled '
'because expires_at has passed. output_pending means that its handler has completed it in a transaction, '
'and the worker has yet to store the result.';

-- An output that arrives with an ack; see _accept_outputs.
CREATE OR REPLACE VIEW queen._accepted_output AS
SELECT
    NULL::integer AS item, -- of the ack's result
    NULL::text AS key, -- under which the key-value store keeps it
    NULL::jsonb AS value,
    NULL::timestamptz AS expires_at
WHERE false;

CREATE OR REPLACE VIEW queen.enqueued_job AS
SELECT 0::integer AS item, ''::text AS reference, false AS duplicate, ''::text AS transaction_id
WHERE false;
COMMENT ON VIEW queen.enqueued_job IS
'The result of enqueuing the job at a position, which counts from 0. A duplicate has the reference and id of the first job.';

CREATE OR REPLACE VIEW queen.enqueued_job_v2 AS
SELECT j.*, false AS canceling FROM queen.enqueued_job j
WHERE false;
COMMENT ON VIEW queen.enqueued_job_v2 IS
'Like enqueued_job. canceling means that the job has the id of a running one that has been canceled, so its work will not be done.';

CREATE OR REPLACE VIEW queen.job_rule_row AS
SELECT ''::text AS queue, ''::text AS rule, ''::text AS header, ''::text AS warning, ''::text AS value
WHERE false;
COMMENT ON VIEW queen.job_rule_row IS
'A rule that a task has for its jobs, with its value as JSON. header and warning are empty.';

-- A job that is about to be stored; see _parse_job.
CREATE OR REPLACE VIEW queen._new_job AS
SELECT
    NULL::integer AS item, -- its position in the call, from 1
    NULL::text AS payload,
    NULL::text AS partition,
    NULL::text AS id,
    NULL::text AS headers,
    NULL::timestamptz AS deliver_at, -- NULL unless it becomes a timer
    NULL::text AS timer_key, -- the key of that timer
    NULL::timestamptz AS expires_at,
    NULL::text AS unique_key,
    NULL::text AS key_role, -- see 3_jobs/jobs/held_keys.sql
    NULL::text AS repeated_job, -- for a duplicate, the reference that its enqueue has returned
    NULL::text AS predecessor, -- the running job from which it takes its unique key
    -- Only a job that has arrived as a push has the following. The jobs of one partition have the same nonce.
    NULL::text AS message_key,
    NULL::text AS trace_id,
    NULL::text AS producer_sub,
    NULL::bigint AS nonce
WHERE false;

-- A group of a push whose messages need the rules of their task; see 3_jobs/jobs/push_by_rules.sql.
CREATE OR REPLACE VIEW queen._ruled_group AS
SELECT
    NULL::text AS queue,
    NULL::queen._new_job[] AS jobs,
    NULL::boolean AS sealed,
    NULL::boolean AS has_order -- later pushes must not overtake it
WHERE false;

CREATE OR REPLACE VIEW queen.canceled_message_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS partition_id,
    0::bigint AS "offset",
    false::boolean AS deferred
WHERE false;
COMMENT ON VIEW queen.canceled_message_row IS 'A message that has been canceled for a group.';

-- In a list of these, an offset has the state of the first rule that includes it; see _states.
CREATE OR REPLACE VIEW queen._state_rule AS
SELECT
    NULL::text AS name, -- describes the rule, as in 'passed by a seek'
    NULL::text AS state,
    NULL::int8multirange AS offsets
WHERE false;

-- The parts of a reference; see reference_v1.
CREATE OR REPLACE VIEW queen._reference AS
SELECT
    NULL::text AS queue,
    NULL::text AS partition,
    NULL::text AS transaction_id,
    NULL::bigint AS "offset",
    NULL::timestamptz AS stored_from -- for a delayed job, the time at which it is due
WHERE false;

-- Where the job of a reference is; see _find_job. At most one of timer, canceled_at, partition_id and arrival is set.
CREATE OR REPLACE VIEW queen._job_place AS
SELECT
    NULL::queen.log_timers AS timer,
    NULL::timestamptz AS canceled_at, -- of its timer
    NULL::uuid AS partition_id,
    NULL::bigint AS "offset",
    NULL::queen.arrivals AS arrival -- if the job is not in the log yet
WHERE false;

-- A job whose reference has a time, and which is an item of a push; see _record_places.
-- job_hash is its _job_hash, which identifies it while it has no offset.
CREATE OR REPLACE VIEW queen._timed_job AS
SELECT NULL::integer AS item, NULL::bigint AS job_hash, NULL::timestamptz AS deliver_at,
    NULL::timestamptz AS scheduled_at -- when its timer was stored, if it had one
WHERE false;
