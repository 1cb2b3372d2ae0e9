-- name: SettleHeadsStep :one
-- SettleHeadsStep copies the head of idle partitions to their partition rows, which saves readers a segment
-- lookup.
SELECT * FROM queen.log_settle_heads_step_v1(
    p_max_rows => @max_rows::integer,
    p_quiet_seconds => @quiet_seconds::integer);

-- name: MarkClock :one
-- MarkClock records the current time, so that message timestamps and the safe time remain correct if the clock
-- steps back.
SELECT * FROM queen.log_mark_clock_v1();

-- name: PurgeDeadLettersStep :one
-- PurgeDeadLettersStep deletes dead letters older than their queue's deadLetterRetentionSeconds.
SELECT * FROM queen.log_purge_dead_letters_step_v1(p_max_rows => @max_rows::integer);

-- name: GetMaintenance :one
-- GetMaintenance reports whether pushes and pops are paused.
SELECT * FROM queen.get_maintenance_v1();

-- name: SetMaintenance :one
-- SetMaintenance pauses or resumes pushes and pops on all servers; a null argument leaves its flag unchanged.
SELECT * FROM queen.set_maintenance_v1(
    p_push_paused => sqlc.narg('push_paused')::boolean,
    p_pop_paused => sqlc.narg('pop_paused')::boolean);

-- name: ReplaySpool :one
-- ReplaySpool stores part of a server's spool file exactly once, by recording the file position in the same
-- transaction.
SELECT * FROM queen.log_replay_spool_v1(
    p_spool_id => @spool_id::uuid,
    p_file => @file::bigint,
    p_from => @from_position::bigint,
    p_to => @to_position::bigint,
    p_queues => @queues::text[],
    p_partitions => @partitions::text[],
    p_counts => @counts::integer[],
    p_payloads => @payloads::text[],
    p_transaction_ids => (@transaction_ids::queen.opt_text[])::text[],
    p_keys => (@keys::queen.opt_text[])::text[],
    p_tenant_id => @tenant_id::uuid,
    p_sealed => @sealed::boolean[],
    p_producer_subs => (@producer_subs::queen.opt_text[])::text[],
    p_headers => (@headers::queen.opt_text[])::text[]);

-- name: ForgetSpool :one
-- ForgetSpool deletes the replay positions of a spool's files, except the listed ones.
SELECT * FROM queen.log_forget_spool_v1(
    p_spool_id => @spool_id::uuid,
    p_keep => @keep::bigint[]);

-- name: ListEncryptedQueues :many
-- ListEncryptedQueues returns the encrypted queues of all tenants.
SELECT * FROM queen.log_encrypted_queues_v1();

-- name: RepairSearchesStep :one
-- RepairSearchesStep checks the next batch of partitions for pending messages that the pops of a group would not
-- find, and repairs that.
SELECT * FROM queen.log_repair_searches_step_v1();
