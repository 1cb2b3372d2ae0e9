-- Returns the end of the WAL that this standby knows its primary to have, or NULL if it is not streaming, has heard
-- nothing since p_since, or may not ask. Without pg_read_all_stats, only a replayed commit counts as having heard.
CREATE OR REPLACE FUNCTION queen._announced_lsn(p_since timestamptz DEFAULT NULL) RETURNS pg_lsn
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN (
        SELECT greatest(r.latest_end_lsn, pg_last_wal_receive_lsn()) FROM pg_catalog.pg_stat_wal_receiver r
        WHERE coalesce(r.status = 'streaming', true)
          AND (p_since IS NULL OR coalesce(r.last_msg_receipt_time, pg_last_xact_replay_timestamp()) >= p_since));
EXCEPTION WHEN insufficient_privilege OR feature_not_supported OR object_not_in_prerequisite_state THEN
    RETURN NULL;
END $$;

/*
 * Reports whether another node of the cluster may have a queue, a partition of it, or the messages below an offset,
 * which the caller has not found here.
 *
 * A standby rules out a name once it has replayed all that it knows of. It never rules out an offset, because a reader
 * would then go back and repeat messages. A read-only server may also have fallen back to the primary, where a commit
 * that waits for the synchronous standby is invisible although other standbys already show it.
 *
 * Isolation: VOLATILE, so that the lookup sees what has become visible since the caller's snapshot.
 */
CREATE OR REPLACE FUNCTION queen._may_exist_elsewhere(
    p_tenant_id uuid,
    p_queue text,
    p_partition text DEFAULT NULL,
    p_offset bigint DEFAULT NULL
) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_announced pg_lsn;
BEGIN
    IF pg_is_in_recovery() THEN
        v_announced := queen._announced_lsn(clock_timestamp() - interval '10 seconds');
        IF p_offset IS NOT NULL OR v_announced IS NULL THEN
            RETURN true;
        ELSIF pg_last_wal_replay_lsn() < v_announced THEN
            RETURN true;
        END IF;
    ELSIF current_setting('default_transaction_read_only') = 'off' THEN -- an ordinary session on the primary
        RETURN false;
    ELSIF EXISTS (
        SELECT FROM pg_catalog.pg_stat_activity a WHERE a.wait_event = 'SyncRep' AND a.datname = current_database()
    ) THEN
        RETURN true;
    END IF;
    -- This node has caught up, possibly after the caller's lookup, so look again.
    RETURN EXISTS (
        SELECT FROM queen._named_queue(p_tenant_id, p_queue) q
        WHERE p_partition IS NULL OR EXISTS (
            SELECT FROM queen.partition_head h
            WHERE h.id = (SELECT p.id FROM queen._named_partition(q.id, p_partition) p)
              AND h.head_offset + 1 >= coalesce(p_offset, 0)));
END $$;
