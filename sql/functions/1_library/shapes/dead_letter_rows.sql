-- Row types for dead letters. The views only define columns and are never queried.
CREATE OR REPLACE VIEW queen.dead_letter_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS id,
    ''::text AS transaction_id,
    '00000000-0000-0000-0000-000000000000'::uuid AS partition_id,
    ''::text AS queue,
    ''::text AS partition,
    ''::text AS consumer_group,
    NULL::text AS error,
    0::integer AS retry_count,
    NULL::text AS payload,
    'epoch'::timestamptz AS failed_at,
    '00000000-0000-0000-0000-000000000000'::uuid AS message_id,
    0::bigint AS "offset"
WHERE false;
COMMENT ON VIEW queen.dead_letter_row IS
'A dead letter. payload is a copy taken when the message failed, or null if the message had already been deleted. id '
'identifies the dead letter and message_id the original message.';

CREATE OR REPLACE VIEW queen.replay_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS dlq_id,
    ''::text AS result,
    ''::text AS queue,
    ''::text AS partition,
    ''::text AS consumer_group,
    ''::text AS transaction_id,
    'epoch'::timestamptz AS failed_at,
    NULL::uuid AS message_id,
    NULL::bigint AS "offset",
    NULL::text AS code,
    NULL::text AS error
WHERE false;
COMMENT ON VIEW queen.replay_row IS
'The result of replaying a dead letter: moved (message_id and offset identify the new message); duplicate, failed, caught or '
'busy (the dead letter is kept and error gives the reason); gone; or movable in a dry run. queue and partition name '
'the destination; transaction_id is that of the original message.';

-- Which dead letters of a tenant _dead_letter_page returns. In the other columns, NULL matches everything.
CREATE OR REPLACE VIEW queen._dead_letter_filter AS
SELECT
    NULL::uuid AS tenant_id,
    NULL::text AS queue,
    NULL::text AS consumer_group,
    NULL::text AS partition,
    NULL::text AS transaction_id, -- of the message, or the one that it had before its first redrive
    NULL::text AS error, -- a part of it
    NULL::timestamptz AS from_at, -- the earliest time of failure
    NULL::timestamptz AS to_at, -- excluded
    NULL::text AS signature -- of the error; see _dead_letter_cause
WHERE false;

-- A dead letter on its way through _move_dead_letters.
CREATE OR REPLACE VIEW queen._replay AS
SELECT
    NULL::integer AS item, -- position in the call, from 1
    NULL::uuid AS dlq_id,
    NULL::uuid AS partition_id, -- of the destination
    NULL::text AS partition,
    NULL::text AS consumer_group,
    NULL::text AS transaction_id,
    NULL::timestamptz AS failed_at,
    NULL::text AS only_group, -- the only group that receives the new message, or NULL for all
    NULL::text AS unique_key,
    NULL::text AS error,
    NULL::text AS code,
    NULL::text AS result, -- as in replay_row, or NULL while it is still to be pushed
    NULL::uuid AS message_id, -- with offset, the new message
    NULL::bigint AS "offset"
WHERE false;

CREATE OR REPLACE VIEW queen.purge_row AS
SELECT
    0::integer AS deleted,
    NULL::timestamptz AS after_failed_at,
    NULL::uuid AS after_id
WHERE false;
COMMENT ON VIEW queen.purge_row IS
'The result of one step of a purge, and the position from which to continue; null if the purge is complete.';
