-- Row types of 2_log/ready, which tells a server when its waiting pops can get messages.

CREATE OR REPLACE VIEW queen.pending_partition_row AS
SELECT
    0::integer AS item,
    '00000000-0000-0000-0000-000000000000'::uuid AS partition_id,
    0::bigint AS head_offset,
    false AS leased,
    0::double precision AS ready_in_seconds,
    0::double precision AS due_in_seconds,
    false AS caught_up
WHERE false;
COMMENT ON VIEW queen.pending_partition_row IS
'A partition with messages that a group has not completed. ready_in_seconds is the time until its lease, back-off or '
'delay ends. If it is ready now, the value is negative and gives the time of its last delivery or, without one, write. '
'due_in_seconds is the same, but at most 0.2 for a lease whose end log_list_changes_v2 may not report. '
'caught_up means that only open messages are pending, so that a write makes the partition ready.';

CREATE OR REPLACE VIEW queen.changes_row_v2 AS
SELECT
    ''::text AS position,
    false AS complete,
    ARRAY[]::text[] AS kinds,
    ARRAY[]::uuid[] AS tenant_ids,
    ARRAY[]::text[] AS queues,
    ARRAY[]::text[] AS namespaces,
    ARRAY[]::text[] AS tasks,
    ARRAY[]::uuid[] AS partition_ids,
    ARRAY[]::text[] AS partitions,
    ARRAY[]::bigint[] AS end_offsets,
    ARRAY[]::text[] AS consumer_groups
WHERE false;
COMMENT ON VIEW queen.changes_row_v2 IS
'What was committed since an earlier position, with one element for each change. Its kind is write (a partition has '
'messages up to an end offset), lease (a group''s lease on a partition has ended or returned tokens) or queue (options, '
'controls or groups have changed). An element of the kind check says that a check of a job is due in as many '
'milliseconds as its end offset. If complete is false, anything may have changed.';

CREATE OR REPLACE VIEW queen.refusal_row AS
SELECT
    0::double precision AS seconds,
    false AS leases_only
WHERE false;
COMMENT ON VIEW queen.refusal_row IS
'How long the controls of a group refuse its pops. With leases_only, a pop with autoAck may still succeed.';

CREATE OR REPLACE VIEW queen.announcement_row AS
SELECT
    ''::text AS outcome,
    0::bigint AS position
WHERE false;
COMMENT ON VIEW queen.announcement_row IS
'The outcome of a request for announcements: granted, busy (ask again later) or unavailable (a notification could make '
'a commit wait or fail).';
