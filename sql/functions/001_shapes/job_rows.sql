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
COMMENT ON VIEW queen.job_row IS
'What has become of a message. state is scheduled, pending, running, retrying, canceling, canceled, completed, '
'dead_letter or unknown. run_at is the time of a timer or of the next retry. limited means that a limit of its partition '
'holds the job back. A completed job has attempts and worker only if it has an output. After a redrive, queue, '
'partition and offset are those of the new message.';

CREATE OR REPLACE VIEW queen.canceled_message_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS partition_id,
    0::bigint AS "offset"
WHERE false;
COMMENT ON VIEW queen.canceled_message_row IS 'A message that has been canceled for a group.';

-- The parts of a reference; see reference_v1.
CREATE OR REPLACE VIEW queen._reference AS
SELECT
    NULL::text AS queue,
    NULL::text AS partition,
    NULL::text AS transaction_id,
    NULL::bigint AS "offset",
    NULL::timestamptz AS stored_from
WHERE false;
