-- Row types of the message functions. The views are never read: they declare names, types and nullability for callers
-- and generated code. An incompatible change needs a new name. README.md explains the placeholder values and the common columns.
CREATE OR REPLACE VIEW queen.push_row AS
SELECT
    0::integer AS grp, -- the position of the group in the call, from 0
    ''::text AS status,
    NULL::uuid AS partition_id,
    (-1)::bigint AS base_offset,
    NULL::uuid AS id_base,
    NULL::timestamptz AS created_at,
    0::integer AS frames,
    0::integer AS first_item,
    NULL::integer[] AS items,
    NULL::uuid[] AS item_ids,
    NULL::bigint[] AS item_offsets,
    NULL::text AS code, -- the SQLSTATE of error
    NULL::text AS error,
    NULL::text AS referenced_partition,
    NULL::text AS reference
WHERE false;
COMMENT ON VIEW queen.push_row IS
'A stored segment (queued), or items of a group that were not stored (duplicate, busy, failed). items are positions '
'in the group, from 0; NULL means frames items from first_item on. Item k of a queued row has the id id_base + k. '
'A busy row has the code 55P03 if an id is locked. If referenced_partition is set, references must name that partition. '
'reference is set if the row has one item, which stands for a job with another id or without an offset.';

CREATE OR REPLACE VIEW queen.pushed_message AS
SELECT
    0::integer AS item,
    ''::text AS status,
    '00000000-0000-0000-0000-000000000000'::uuid AS message_id,
    ''::text AS transaction_id,
    NULL::bigint AS "offset",
    ''::text AS partition
WHERE false;
COMMENT ON VIEW queen.pushed_message IS
'The result of pushing one message: queued, or duplicate with the id and offset of the original. The id is the nil '
'UUID if the original has been deleted.';

CREATE OR REPLACE VIEW queen.popped_message AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS id,
    ''::text AS transaction_id,
    ''::text AS partition,
    '00000000-0000-0000-0000-000000000000'::uuid AS partition_id,
    0::bigint AS "offset",
    'null'::json AS payload,
    NULL::text AS key,
    'epoch'::timestamptz AS created_at,
    ''::text AS lease_id,
    NULL::timestamptz AS lease_expires_at,
    0::integer AS delivery_attempt
WHERE false;
COMMENT ON VIEW queen.popped_message IS 'One delivered message, for psql and applications.';

CREATE OR REPLACE VIEW queen.ack_row AS
SELECT
    0::integer AS item,
    false AS success,
    NULL::text AS error,
    false AS lease_released,
    false AS dlq, -- the message has become a dead letter
    false AS noop, -- the ack has changed nothing, as when the message was completed before
    NULL::bigint AS conflated
WHERE false;
COMMENT ON VIEW queen.ack_row IS
'The result of one ack item; item is its position in the call, from 0. success means that the ack was applied, '
'whatever its status. conflated counts the offsets that a conflated lease completed without delivering them.';

CREATE OR REPLACE VIEW queen.transaction_row AS
SELECT
    ''::text AS kind, -- push or ack
    0::integer AS item,
    false AS success,
    NULL::uuid AS message_id,
    false AS duplicate,
    NULL::uuid AS partition_id,
    NULL::bigint AS "offset",
    false AS lease_released,
    false AS dlq,
    false AS noop,
    NULL::text AS referenced_partition,
    NULL::text AS reference
WHERE false;
COMMENT ON VIEW queen.transaction_row IS
'The result of one transaction item; item is its position among the pushes or the acks, from 0. A duplicate repeats '
'an earlier item of the call or a unique job, and has its id and offset. An ack is unsuccessful if the cursor had already passed it.';

CREATE OR REPLACE VIEW queen.lease_row AS
SELECT
    0::integer AS renewed,
    NULL::timestamptz AS expires_at
WHERE false;
COMMENT ON VIEW queen.lease_row IS 'How many leases were extended, and the earliest new end among them.';

CREATE OR REPLACE VIEW queen.step_row AS
SELECT
    0::integer AS worked,
    false AS done
WHERE false;
COMMENT ON VIEW queen.step_row IS 'What one bounded maintenance step did: rows worked on, and whether nothing is left to do now.';

CREATE OR REPLACE VIEW queen.pop_fill_row AS
SELECT
    0::integer AS min_pop_wait_time,
    0::bigint AS available
WHERE false;
COMMENT ON VIEW queen.pop_fill_row IS 'Milliseconds a queue asks a pop to wait for a full batch, and the messages it could take now.';

CREATE OR REPLACE VIEW queen.completion_row AS
SELECT
    0::integer AS item,
    NULL::text AS error,
    false AS lease_released,
    false AS noop,
    0::bigint AS completed,
    NULL::bigint AS conflated
WHERE false;
COMMENT ON VIEW queen.completion_row IS
'The result of completing a lease up to an offset; item is its position in the call, from 0. completed counts the '
'delivered messages that the call completed, and conflated the offsets that it completed without their delivery.';

CREATE OR REPLACE VIEW queen.extension_row AS
SELECT
    0::integer AS item,
    0::integer AS renewed,
    NULL::timestamptz AS expires_at,
    false AS locked,
    false AS exclusive
WHERE false;
COMMENT ON VIEW queen.extension_row IS
'The result of extending one lease; item is its position in the call, from 0. renewed counts the partitions in which '
'it was extended. locked means that another transaction prevented this in at least one. exclusive means that its '
'message must run alone to its end, however long that takes.';
