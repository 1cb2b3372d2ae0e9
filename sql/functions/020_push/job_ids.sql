/*
 * In a queue that has or awaits a task, each id that an application has chosen has a row in job_ids, which leads to the job
 * that was last stored with it. An id has a row for each *scope* in which it counts: a priority if the job is for Default and
 * has no message key, and otherwise the partition. There is none in a reserved partition, nor for an id that looks generated in
 * a partition that the caller has named, so jobs without an id pay nothing. Such an id begins with its time, by which it can be
 * found.
 *
 * The row serves three purposes:
 *
 * - It is the id's lock. A push inserts or locks it after its partitions, and so waits for an open transaction with that id.
 * - It finds a duplicate in whichever partition the original is, without that partition's lock. The index of the push's own
 *   partition is asked too, because it also has the ids from before the queue recorded them.
 * - It finds a job by its id alone. The hash leaves out the scope, so the newest job is the row with the latest stored_at. A row
 *   stays as long as its job, and a redrive needs none, because log_redrives leads on from the original.
 */

-- Different ids must never be taken for the same, even if someone chooses them for that. The function is inlined.
CREATE OR REPLACE FUNCTION queen._id_hash(p_queue_id uuid, p_id text) RETURNS uuid
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT encode(substr(sha256(uuid_send(p_queue_id) || convert_to(p_id, 'UTF8')), 1, 16), 'hex')::uuid
$$;

-- Returns the scope of an id. p_base is that of the job's priority, or NULL if the caller has named a partition other than
-- Default. The function is inlined.
CREATE OR REPLACE FUNCTION queen._id_scope(p_partition_id uuid, p_base integer, p_key text) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT coalesce(CASE WHEN p_key IS NULL THEN p_base::bigint END, queen._id_seed(p_partition_id))
$$;

-- Returns the time from which an earlier job makes one that is stored now a duplicate. The function is inlined.
CREATE OR REPLACE FUNCTION queen._window_start(p_window_seconds integer) RETURNS timestamptz
LANGUAGE sql VOLATILE AS $$
    SELECT CASE WHEN p_window_seconds > 0 THEN clock_timestamp() - make_interval(secs => p_window_seconds::float8) ELSE 'infinity' END
$$;

-- Returns the job that the row of an id leads to, unless its partition has been deleted, which forgets its ids. The function
-- is inlined.
CREATE OR REPLACE FUNCTION queen._recorded_job(p_hash uuid, p_scope bigint)
RETURNS TABLE (partition_id uuid, partition text, at bigint, stored_at timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT k.partition_id, p.name, k."offset", k.stored_at FROM queen.job_ids k
    CROSS JOIN LATERAL (SELECT x.name FROM queen.log_partitions x WHERE x.id = k.partition_id OFFSET 0) p
    WHERE k.hash = p_hash AND k.scope = p_scope
    OFFSET 0
$$;

-- Reports whether any of the ids needs a row in a partition that the caller has named.
CREATE OR REPLACE FUNCTION queen._has_own_ids(p_ids text[]) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    v_id text;
BEGIN
    FOREACH v_id IN ARRAY p_ids LOOP
        IF NOT queen._looks_generated(v_id) THEN
            RETURN true;
        END IF;
    END LOOP;
    RETURN false;
END $$;

-- Returns the ids of a push that need a row, without their places, or NULL. p_is_chosen marks the groups whose partition
-- Regent has chosen. The arrays are those of _push_groups.
CREATE OR REPLACE FUNCTION queen._own_ids(
    p_groups queen._push_group[], p_partitions text[], p_is_chosen boolean[], p_ids text[], p_keys text[], p_deduplicates boolean
) RETURNS queen._own_id[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_group queen._push_group;
    v_name text;
    v_is_spread boolean;
    v_base integer;
    v_since timestamptz;
    v_own queen._own_id[];
BEGIN
    -- Loops, because most pushes for tasks have only generated ids, and then start no statement.
    FOREACH r_group IN ARRAY p_groups LOOP
        v_name := p_partitions[r_group.grp + 1];
        v_is_spread := p_is_chosen[r_group.grp + 1] IS TRUE AND v_name <> 'Default';
        CONTINUE WHEN r_group.task_id IS NULL OR v_is_spread AND queen._is_reserved(v_name);
        v_since := NULL;
        FOR i IN r_group.first_item .. r_group.last_item LOOP
            CONTINUE WHEN p_ids[i] IS NULL OR NOT v_is_spread AND queen._looks_generated(p_ids[i]);
            IF v_since IS NULL THEN
                v_since := queen._window_start(CASE WHEN p_deduplicates THEN r_group.dedup_window_seconds END);
                v_base := CASE WHEN v_is_spread THEN queen._base_of(queen._number_of(v_name)) WHEN v_name = 'Default' THEN 0 END;
            END IF;
            v_own := array_append(v_own, ROW(r_group.grp, i - r_group.first_item, r_group.task_id, queen._id_hash(r_group.task_id, p_ids[i]),
                queen._id_scope(r_group.partition_id, v_base, p_keys[i]), v_since, NULL, NULL, NULL)::queen._own_id);
        END LOOP;
    END LOOP;
    RETURN v_own;
END $$;

/*
 * Claims ids, and returns one of:
 *
 * - new: none had a row, and each now has one with the given place.
 * - known: some had a row or occur twice. Those that have a row within the window are left unlocked, so that duplicates do
 *   not wait for each other. The others are locked.
 * - busy: with p_skip_locked, another transaction has one of them. Nothing has changed.
 *
 * Locks:     the new rows in order, then the others in order.
 * Raises:    40001 above READ COMMITTED if another transaction has stored one of the ids since the snapshot.
 */
CREATE OR REPLACE FUNCTION queen._claim_ids(p_ids queen._own_id[], p_skip_locked boolean) RETURNS text
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_inserted integer;
    v_timeout text;
    v_result text;
BEGIN
    IF p_skip_locked THEN
        -- An insert cannot skip a row that another transaction is inserting, so it gets the shortest limit there is.
        BEGIN
            v_timeout := queen._limit_lock_wait('1ms');
            v_result := queen._claim_ids(p_ids, false);
            v_timeout := set_config('lock_timeout', v_timeout, true);
            RETURN v_result;
        EXCEPTION WHEN lock_not_available THEN
            RETURN 'busy';
        END;
    END IF;
    INSERT INTO queen.job_ids (hash, scope, queue_id, checked_at, stored_at, partition_id, "offset")
    SELECT u.hash, u.scope, u.queue_id, coalesce(u.stored_at, now()), u.stored_at, u.partition_id, u.at
    FROM unnest(p_ids) u ORDER BY u.hash, u.scope, u.grp, u.position
    ON CONFLICT DO NOTHING;
    GET DIAGNOSTICS v_inserted = ROW_COUNT;
    IF v_inserted = cardinality(p_ids) THEN
        RETURN 'new';
    END IF;
    -- This is an insert too, because maintenance may have deleted a row meanwhile.
    INSERT INTO queen.job_ids AS k (hash, scope, queue_id, checked_at)
    SELECT DISTINCT u.hash, u.scope, u.queue_id, now() FROM unnest(p_ids) u
    WHERE ((SELECT j.stored_at FROM queen._recorded_job(u.hash, u.scope) j) >= u.since) IS NOT TRUE
    ORDER BY 1, 2
    ON CONFLICT (hash, scope) DO UPDATE SET scope = k.scope WHERE false; -- only locks the row
    RETURN 'known';
END $$;

/*
 * Does the rest of _append for groups that have ids of _own_ids. p_stored is the result of _find_stored. Returns NULL,
 * having stored nothing, if _claim_ids reports busy.
 *
 * Each id is claimed with the place that its job gets if the push has no duplicate, so that a row is usually written once.
 *
 * Locks:     the caller holds the partition rows. Then as _claim_ids.
 */
CREATE OR REPLACE FUNCTION queen._write_with_ids(
    p_groups queen._placed_group[], p_own queen._own_id[], p_skip_locked boolean, p_stored bigint[], p_payloads text[], p_ids text[],
    p_keys text[], p_trace_ids text[], p_producer_subs text[], p_message_ids uuid[], p_headers text[]
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_group queen._placed_group;
    -- These four are by group.
    v_partition_ids uuid[];
    v_first_items integer[];
    v_offsets bigint[];
    v_stamps timestamptz[];
    v_claim text;
    v_stored_in uuid[]; -- by item, the partition of its original
    v_rows queen.push_row[];
    r record;
BEGIN
    FOREACH r_group IN ARRAY p_groups LOOP
        v_partition_ids[r_group.grp] := r_group.partition_id;
        v_first_items[r_group.grp] := r_group.first_item;
        v_offsets[r_group.grp] := r_group.next_offset;
        v_stamps[r_group.grp] := r_group.next_stamp;
    END LOOP;
    p_own := ARRAY(
        SELECT ROW(u.grp, u.position, u.queue_id, u.hash, u.scope, u.since, v_stamps[u.grp], v_partition_ids[u.grp],
            v_offsets[u.grp] + u.position)::queen._own_id
        FROM unnest(p_own) u WHERE v_offsets[u.grp] IS NOT NULL AND p_stored[v_first_items[u.grp] + u.position] IS NULL);
    v_claim := queen._claim_ids(p_own, p_skip_locked);
    IF v_claim = 'busy' THEN
        RETURN NULL;
    ELSIF v_claim = 'known' THEN
        p_stored := coalesce(p_stored, array_fill(NULL::bigint, ARRAY[cardinality(p_ids)]));
        -- A row that leads beyond the end of the item's partition is one that this group has just inserted.
        FOR r IN
            SELECT u.grp, u.position, k.partition_id, k.at FROM unnest(p_own) u
            CROSS JOIN LATERAL queen._recorded_job(u.hash, u.scope) k
            WHERE k.stored_at >= u.since AND NOT (k.partition_id = u.partition_id AND k.at >= u.at - u.position)
        LOOP
            p_stored[v_first_items[r.grp] + r.position] := r.at;
            v_stored_in[v_first_items[r.grp] + r.position] := r.partition_id;
        END LOOP;
    END IF;
    IF p_message_ids IS NULL AND (p_stored IS NOT NULL OR cardinality(p_ids) > cardinality(p_own) AND queen._has_repeats(p_ids)) THEN
        v_rows := queen._write_without_duplicates(p_groups, p_stored, p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs,
            p_headers, v_stored_in);
    ELSE
        v_rows := queen._write_segments(p_groups, p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs,
            nullif(p_message_ids, '{}'), p_headers);
        IF v_claim = 'new' THEN
            RETURN v_rows;
        END IF;
    END IF;
    PERFORM queen._place_ids(p_own, v_rows);
    RETURN v_rows;
END $$;

-- Gives the rows of claimed ids the places at which a push with the result p_rows has stored their jobs.
CREATE OR REPLACE FUNCTION queen._place_ids(p_ids queen._own_id[], p_rows queen.push_row[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.job_ids AS k (hash, scope, queue_id, checked_at, stored_at, partition_id, "offset")
    SELECT DISTINCT ON (u.hash, u.scope) u.hash, u.scope, u.queue_id, u.stored_at, u.stored_at, u.partition_id, m.at
    FROM unnest(p_ids) u
    FULL JOIN ( -- FULL rules out a nested loop
        SELECT r.grp, coalesce(r.items[n + 1], r.first_item + n) AS position, r.base_offset + n AS at
        FROM unnest(p_rows) r, generate_series(0, r.frames - 1) n OFFSET 0) m ON m.grp = u.grp AND m.position = u.position
    WHERE num_nonnulls(u.grp, m.grp) = 2
    ORDER BY u.hash, u.scope, m.at DESC
    ON CONFLICT (hash, scope) DO UPDATE
    SET checked_at = excluded.checked_at, stored_at = excluded.stored_at, partition_id = excluded.partition_id, "offset" = excluded."offset"
    WHERE (k.partition_id, k."offset") IS DISTINCT FROM (excluded.partition_id, excluded."offset");
END $$;
