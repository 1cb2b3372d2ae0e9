-- Deleting is the way out of a full disk, so it must not need a new page. Only then does a step go without its history,
-- and the few rows that it cannot do without have a page waiting for them.

/*
 * Stands in for the history of cuts that could not be written. It logs their totals, and makes the statistics refresh count
 * everything again, because that finds deletions by their history.
 */
CREATE OR REPLACE FUNCTION queen._note_unrecorded(p_queue_id uuid, r_cuts queen.retention_cut_row[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- A sequence holds the time, in microseconds, because setting it needs no new page.
    PERFORM setval('queen.unrecorded_deletion_at', (extract(epoch FROM clock_timestamp()) * 1000000)::bigint);
    RAISE WARNING 'the disk is full, so retention_history lacks this deletion from queue %: %',
        (SELECT to_json(q.name) FROM queen.queues q WHERE q.id = p_queue_id), (
            SELECT string_agg(format('%s messages (%s unread, %s bytes) by rule %s', g.frames, g.unread, g.bytes, g.rule), ', ')
            FROM (SELECT c.rule, sum(c.frames) AS frames, sum(c.unread) AS unread, sum(c.bytes) AS bytes
                  FROM unnest(r_cuts) c GROUP BY c.rule) g)
        USING ERRCODE = 'disk_full';
END $$;

/*
 * Gives a first page to the tables and indexes that deleting or configuring a queue, deleting dead letters and pausing
 * pushes may be the first to write, and fills disk_reserve. It does so with rows that it rolls back.
 *
 * Bounds:    the sizes of a few relations; once, a row in each and 512 in disk_reserve.
 */
CREATE OR REPLACE FUNCTION queen._reserve_pages() RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_id uuid := gen_random_uuid();
BEGIN
    -- An index that has never had an entry consists of its metapage.
    IF pg_relation_size('queen.disk_reserve') >= 1000000 AND NOT EXISTS (
        SELECT FROM unnest('{queen.queues_deleted_at_idx, queen.queues_dead_letter_retention_idx, queen.log_partitions_unreclaimed_idx,
            queen.queue_changes_pkey, queen.former_subscriptions_pkey, queen.dead_letter_changes_pkey, queen.dead_letter_removals_pkey,
            queen.system_state_pkey, queen.encrypted_names_pkey}'::regclass[]) r (id)
        WHERE pg_relation_size(r.id) <= current_setting('block_size')::bigint
           OR pg_relation_size((SELECT i.indrelid FROM pg_catalog.pg_index i WHERE i.indexrelid = r.id)) = 0) THEN
        RETURN;
    END IF;
    BEGIN
        INSERT INTO queen.queues (id, tenant_id, name, deleted_at, dead_letter_retention_seconds) VALUES (v_id, v_id, 'reserve', now(), 1);
        INSERT INTO queen.log_partitions (id, queue_id, log_start) VALUES (v_id, v_id, 1);
        INSERT INTO queen.queue_changes (tenant_id, queue) VALUES (v_id, 'reserve');
        INSERT INTO queen.former_subscriptions (tenant_id, queue, consumer_group, deleted_queue_id, expires_at)
        VALUES (v_id, 'reserve', '', v_id, now());
        INSERT INTO queen.encrypted_names (tenant_id, queue) VALUES (v_id, 'reserve');
        INSERT INTO queen.dead_letter_changes (queue_id) VALUES (v_id);
        INSERT INTO queen.dead_letter_removals (queue_id, newest_failed_at, last_removed_at) VALUES (v_id, now(), now());
        INSERT INTO queen.system_state (key, value) VALUES (v_id::text, '{}');
        -- The table's low fillfactor spreads these rows over 1 MB, which TRUNCATE can release when the disk is full.
        INSERT INTO queen.disk_reserve (filler)
        SELECT '' FROM generate_series(1, 512) WHERE pg_relation_size('queen.disk_reserve') < 1000000;
        PERFORM queen._raise('QN409', 'roll back');
    EXCEPTION WHEN SQLSTATE 'QN409' OR disk_full THEN
        RETURN;
    END;
END $$;
