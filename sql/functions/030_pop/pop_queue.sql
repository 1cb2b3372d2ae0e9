/*
 * Delivers from up to p_cap ready partitions of a queue (0 or less: no limit), or of p_ids if given. They share one
 * lease and p_budget messages; with p_apart, each has its own lease and budget. p_lease_id continues a lease begun on
 * another queue.
 *
 * Partitions are served in rounds, oldest write first, and at most once per round. A write only moves a partition later
 * in that order, so a round misses none that was ready at its start. With P ready partitions and one consumer, each is
 * therefore served within 2P pops. When a round has nothing left, the pop starts the next one, which covers all
 * partitions. If the last pop of the next partition rolled back, this one chooses at random.
 *
 * Locks:     as _open_scan, _pop_partition, _scan_position and _save_scan_position. Never waits.
 * Bounds:    tries 1024 partitions, which limits the advisory locks for new cursors; with p_apart, stops after 16 MiB.
 */
CREATE OR REPLACE FUNCTION queen._pop_queue(
    r_queue queen.queues,
    p_group text,
    p_budget integer,
    p_cap integer,
    p_lease_seconds integer,
    p_auto_ack boolean,
    p_mode text,
    p_from text,
    p_conflation boolean,
    p_apart boolean,
    p_ids uuid[] DEFAULT NULL,
    p_lease_id text DEFAULT NULL
) RETURNS SETOF queen.pop_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_pos record;
    r_next record;
    r_got record;
    r_row queen.pop_row;
    v_scan refcursor;
    v_list uuid[] := p_ids;
    v_version bigint;
    v_round timestamptz; -- NULL in a new round
    v_started_at timestamptz;
    v_claimed uuid[];
    v_saved_round timestamptz;
    v_tries integer := 0;
    v_bytes bigint := 0;
    v_full boolean;
    v_passed_held boolean;
BEGIN
    IF false THEN -- tells plpgsql_check the row type of _open_scan
        PERFORM 'PRAGMA:TYPE: r_next (id uuid, name text, log_start bigint, cur queen.log_consumers, visited bigint, '
            'write_at timestamptz, stamp timestamptz, locker xid)';
    END IF;
    -- Steps 1 and 2 scan the held and the other partitions of the current round; 3 and 4, those of the next round.
    FOR v_step IN 1..4 LOOP
        IF p_ids IS NULL AND v_step % 2 = 1 THEN
            r_pos := queen._scan_position(r_queue.id, p_group, v_step = 3);
            v_version := coalesce(v_version, r_pos.version, 0);
            v_round := r_pos.round;
            v_started_at := coalesce(v_round, clock_timestamp());
            v_saved_round := coalesce(v_saved_round, v_round);
            CONTINUE WHEN (r_pos.held <> '{}') IS NOT TRUE;
            v_list := r_pos.held;
        END IF;
        IF v_list IS NULL THEN
            v_scan := queen._open_scan(r_queue, p_group, v_round, NULL, r_pos.write_at, r_pos.stamp);
        ELSE
            v_scan := queen._open_scan(r_queue, p_group, v_round, v_list, NULL, NULL);
        END IF;
        LOOP
            FETCH v_scan INTO r_next;
            EXIT WHEN NOT FOUND;
            CONTINUE WHEN r_next.id = ANY (v_claimed); -- an auto-acknowledged partition is free again at once
            IF p_ids IS NULL AND v_claimed IS NULL AND queen._rolled_back(r_next.locker) THEN
                RETURN QUERY SELECT * FROM queen._pop_queue(r_queue, p_group, p_budget, p_cap, p_lease_seconds,
                    p_auto_ack, p_mode, p_from, p_conflation, p_apart,
                    queen._shuffled_partitions(r_queue, p_group, r_next.id), p_lease_id);
                CONTINUE WHEN NOT FOUND;
                CLOSE v_scan;
                RETURN;
            END IF;
            r_got := queen._pop_partition(r_next.id, r_next.name, r_next.log_start, r_next.cur, r_queue, p_group,
                p_budget, p_lease_id, p_lease_seconds, p_auto_ack, p_mode, p_from, p_conflation);
            CONTINUE WHEN r_got.frames IS NULL;
            IF r_got.frames > 0 THEN
                FOREACH r_row IN ARRAY r_got.slices LOOP
                    RETURN NEXT r_row;
                    IF p_apart THEN
                        v_bytes := v_bytes + pg_column_size(r_row.payloads);
                    END IF;
                END LOOP;
                v_claimed := v_claimed || r_next.id;
                IF p_apart IS NOT TRUE THEN
                    p_lease_id := nullif(r_row.lease_id, '');
                    p_budget := CASE WHEN r_got.isolated THEN 0 ELSE p_budget - r_got.frames END;
                END IF;
            END IF;
            v_tries := v_tries + 1;
            -- An isolated message cannot join this lease. Stop here, so that the next pop begins with it.
            v_full := cardinality(v_claimed) = p_cap OR p_budget = 0 OR v_bytes > 16777216 OR v_tries = 1024
                OR r_got.isolated AND p_lease_id IS NOT NULL;
            EXIT WHEN v_full;
        END LOOP;
        CLOSE v_scan;
        EXIT WHEN v_full OR p_ids IS NOT NULL OR v_step = 2 AND v_round IS NULL;
        v_passed_held := v_list IS NOT NULL;
        v_list := NULL;
    END LOOP;

    IF p_ids IS NULL AND v_full THEN
        -- Within a round, passing a few served partitions again is cheaper than saving the position on every pop.
        IF v_round IS NULL OR r_next.visited > 8 OR v_list IS NULL AND v_passed_held THEN
            PERFORM queen._save_scan_position(r_queue.id, p_group, v_version + 1, v_started_at,
                CASE WHEN v_list IS NOT NULL THEN r_pos.held_done + r_next.visited::integer - 1 END,
                r_next.write_at, r_next.stamp);
        END IF;
    ELSIF v_saved_round < v_started_at - interval '1 second' THEN
        -- Nothing is left. Forget an old round, so that further pops scan only once.
        PERFORM queen._save_scan_position(r_queue.id, p_group, v_version + 1, NULL, NULL, NULL, NULL);
    END IF;
    IF p_lease_id IS NOT NULL AND cardinality(v_claimed) > 1 THEN
        PERFORM queen._record_lease_members(p_lease_id, v_claimed, r_row.lease_expires_at);
    END IF;
END $$;
REVOKE ALL ON FUNCTION queen._pop_queue(queen.queues, text, integer, integer, integer, boolean, text, text, boolean,
    boolean, uuid[], text) FROM PUBLIC;

-- Records the partitions of a lease that covers several. A lease on one partition is found by its id alone.
CREATE OR REPLACE FUNCTION queen._record_lease_members(
    p_lease_id text,
    p_partition_ids uuid[],
    p_expires_at timestamptz
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.log_lease_members (lease_id, partition_ids, expires_at)
    VALUES (p_lease_id, p_partition_ids, p_expires_at)
    ON CONFLICT (lease_id) DO UPDATE SET partition_ids = excluded.partition_ids, expires_at = excluded.expires_at;
END $$;
REVOKE ALL ON FUNCTION queen._record_lease_members(text, uuid[], timestamptz) FROM PUBLIC;
