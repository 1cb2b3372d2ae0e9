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
    p_transaction_ids => (@transaction_ids::varchar[])::text[],
    p_keys => (@keys::varchar[])::text[],
    p_tenant_id => @tenant_id::uuid,
    p_sealed => @sealed::boolean[],
    p_producer_subs => (@producer_subs::varchar[])::text[],
    p_headers => (@headers::varchar[])::text[],
    p_reference_times => (@reference_times::varchar[])::timestamptz[],
    p_own_options => @own_options::boolean[]);

-- name: ForgetSpool :one
-- ForgetSpool deletes the replay positions of a spool's files, except the listed ones.
SELECT * FROM queen.log_forget_spool_v1(
    p_spool_id => @spool_id::uuid,
    p_keep => @keep::bigint[]);
