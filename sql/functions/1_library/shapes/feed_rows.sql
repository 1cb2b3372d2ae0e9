-- Row types of 3_jobs/feeds. A feed copies the messages of one queue to another.

CREATE OR REPLACE VIEW queen.feed_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS queue_id,
    '00000000-0000-0000-0000-000000000000'::uuid AS tenant_id,
    ''::text AS queue,
    ''::text AS consumer_group
WHERE false;
COMMENT ON VIEW queen.feed_row IS 'A queue with the option feedQueue, and the consumer group that copies its messages.';

CREATE OR REPLACE VIEW queen.feed_step_row AS
SELECT
    0::integer AS copied,
    false AS done,
    ARRAY[]::text[] AS warnings
WHERE false;
COMMENT ON VIEW queen.feed_step_row IS
'The result of one step of a feed. warnings names the messages that could not be copied, and those that retention '
'deleted first.';

-- A message that a feed has popped. number is its partition in the target.
CREATE OR REPLACE VIEW queen._feed_message AS
SELECT
    NULL::uuid AS partition_id,
    NULL::text AS partition,
    NULL::integer AS number,
    NULL::bigint AS at,
    NULL::text AS payload,
    NULL::text AS key,
    NULL::text AS trace_id,
    NULL::text AS producer_sub,
    NULL::text AS headers
WHERE false;
