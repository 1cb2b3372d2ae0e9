/*
 * In the queue of a task, each id that an application has chosen has a row in job_ids, which leads to the job that was last
 * stored with it. That job makes others duplicates for the deduplication window, and also until it has ended. There is no row in a
 * reserved partition, nor for an id that looks generated in a partition that the caller has named, so jobs without an id pay
 * nothing. Such an id begins with its time, by which it can be found.
 *
 * Two jobs with the same id are duplicates, unless they are in different partitions, and each has named its own or has a message key.
 * An id therefore has a row for each *scope*: 0 if the job is for Default and has no message key, and otherwise its partition. A job
 * in the scope 0 repeats those of every scope, and any job repeats one in the scope 0. Release 8 gave high and low priority the
 * scopes 3000 and 6000, which count as 0. For example, with the id order-7, a job for the partition eu and one for us are both
 * stored. A third without a key is a duplicate. The number of a partition's scope is its _id_seed.
 *
 * The row serves three purposes:
 *
 * - It is the id's lock. A push inserts or locks it after its partitions, and so waits for an open transaction with that id.
 *   A job with a key also writes keyed_at in the scope 0, which excludes a job without one. It skips that if another job has
 *   done so in the last half of the window, which makes those duplicates anyway. Keys that share an id then rarely wait.
 * - It finds a duplicate in whichever partition the original is, without that partition's lock. The index of the push's own
 *   partition is asked too, because it also has the ids from before the queue recorded them.
 * - It finds a job by its id alone. The hash leaves out the scope, so the newest job is the row with the latest stored_at. A row
 *   stays as long as its job, and a redrive needs none, because log_redrives leads on from the original.
 *
 * A canceled job can give up its id before the window ends; see 3_jobs/jobs/released_ids.sql. The index of its partition still has
 * the id then, so only the row counts from then on.
 */

-- Returns the key of an id in job_ids. It uses SHA-256, so that nobody can choose two ids with the same key. The function is inlined.
CREATE OR REPLACE FUNCTION queen._id_hash(p_queue_id uuid, p_id text) RETURNS uuid
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT encode(substr(sha256(uuid_send(p_queue_id) || convert_to(p_id, 'UTF8')), 1, 16), 'hex')::uuid
$$;

-- Returns the scope of an id. p_is_default tells that the caller has named no partition other than Default. The function is inlined.
CREATE OR REPLACE FUNCTION queen._id_scope(p_partition_id uuid, p_is_default boolean, p_key text) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN p_is_default AND p_key IS NULL THEN 0 ELSE queen._id_seed(p_partition_id) END
$$;

-- Returns the time from which an earlier job makes one that is stored now a duplicate, or infinity if the queue has no
-- deduplication window. The function is inlined.
CREATE OR REPLACE FUNCTION queen._window_start(p_window_seconds integer) RETURNS timestamptz
LANGUAGE sql VOLATILE AS $$
    SELECT CASE WHEN p_window_seconds > 0 THEN clock_timestamp() - make_interval(secs => p_window_seconds::float8) ELSE 'infinity' END
$$;

/*
 * Returns the job that one with an id would repeat: it was stored from p_since on, or is unfinished. A deleted partition forgets
 * its ids. A job that has released its id counts only while it is unfinished, and not at all with p_can_wait. The function is inlined.
 * The result is that job's partition and offset, or no row. p_since comes from _window_start; with NULL, no job counts.
 *
 * Bounds:    four index lookups, or in the scope 0 the rows of the id up to the first such job; a status for each before p_since.
 */
CREATE OR REPLACE FUNCTION queen._id_holder(p_hash uuid, p_scope bigint, p_since timestamptz, p_can_wait boolean DEFAULT false)
RETURNS TABLE (partition_id uuid, at bigint)
LANGUAGE sql STABLE AS $$
    SELECT k.partition_id, k."offset"
    FROM (
        -- The order makes the choice among the jobs of several keys independent of the plan.
        (SELECT * FROM queen.job_ids x WHERE p_scope = 0 AND x.hash = p_hash ORDER BY x.scope)
        UNION ALL
        SELECT * FROM queen.job_ids x WHERE p_scope <> 0 AND x.hash = p_hash AND x.scope = ANY (ARRAY[p_scope, 0, 3000, 6000])
        OFFSET 0
    ) k
    -- A row without stored_at has no job, and matches no branch.
    WHERE CASE WHEN k.stored_at = k.released_at -- the job was canceled, and has released the id
            THEN p_since IS NOT NULL AND NOT p_can_wait AND queen._is_unfinished_job(k.queue_id, k.partition_id, k."offset")
        WHEN k.stored_at >= p_since THEN (SELECT true FROM queen.log_partitions p WHERE p.id = k.partition_id) -- within the window
        WHEN k.stored_at < p_since THEN queen._is_unfinished_job(k.queue_id, k.partition_id, k."offset") END -- before the window
    LIMIT 1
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
-- Regent has chosen. With p_moves, the jobs replace scheduled ones. p_partitions and p_is_chosen have an element for each group.
CREATE OR REPLACE FUNCTION queen._own_ids(
    p_groups queen._push_group[], p_partitions text[], p_is_chosen boolean[], p_ids text[], p_keys text[], p_deduplicates boolean,
    p_moves boolean DEFAULT false
) RETURNS queen._own_id[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_group queen._push_group;
    v_name text;
    v_is_chosen boolean;
    r_own queen._own_id;
    v_own queen._own_id[];
BEGIN
    -- Loops, because most pushes for tasks have only generated ids, and then start no statement.
    FOREACH r_group IN ARRAY p_groups LOOP
        v_name := p_partitions[r_group.grp + 1];
        v_is_chosen := p_is_chosen[r_group.grp + 1] IS TRUE AND v_name <> 'Default';
        -- Only tasks record ids, and a reserved partition receives only generated ones.
        CONTINUE WHEN r_group.task_id IS NULL OR (v_is_chosen AND queen._is_reserved(v_name));
        r_own.grp := NULL; -- the group's first own id sets the fields that all of them share
        FOR i IN r_group.first_item .. r_group.last_item LOOP
            CONTINUE WHEN p_ids[i] IS NULL OR (NOT v_is_chosen AND queen._looks_generated(p_ids[i]));
            IF r_own.grp IS NULL THEN
                r_own.grp := r_group.grp;
                r_own.queue_id := r_group.task_id;
                r_own.since := CASE WHEN p_deduplicates THEN queen._window_start(r_group.dedup_window_seconds) END;
            END IF;
            r_own.position := i - r_group.first_item;
            r_own.hash := queen._id_hash(r_group.task_id, p_ids[i]);
            r_own.scope := queen._id_scope(r_group.partition_id, v_is_chosen OR v_name = 'Default', p_keys[i]);
            IF p_moves THEN
                r_own.id := p_ids[i];
                r_own.partition := CASE WHEN r_own.scope = 0 THEN 'Default' ELSE v_name END;
            END IF;
            v_own := array_append(v_own, r_own);
        END LOOP;
    END LOOP;
    RETURN v_own;
END $$;

-- Returns the rows of job_ids that a push must write: those of the ids that are no duplicates, and those for keyed_at. The
-- function is inlined.
CREATE OR REPLACE FUNCTION queen._wanted_ids(p_ids queen._own_id[])
RETURNS TABLE (hash uuid, scope bigint, queue_id uuid, stored_at timestamptz, partition_id uuid, at bigint, keyed_at timestamptz)
LANGUAGE sql STABLE AS $$
    WITH free AS MATERIALIZED (
        SELECT * FROM unnest(p_ids) u WHERE (SELECT h.at FROM queen._id_holder(u.hash, u.scope, u.since) h) IS NULL
    )
    SELECT f.hash, f.scope, f.queue_id, f.stored_at, f.partition_id, f.at, NULL::timestamptz AS keyed_at FROM free f
    UNION ALL
    -- A job with a key also writes keyed_at in the scope 0, unless that was done in the last half of the window.
    SELECT DISTINCT f.hash, 0 AS scope, f.queue_id, NULL::timestamptz AS stored_at, NULL::uuid AS partition_id, NULL::bigint AS at,
        statement_timestamp() AS keyed_at
    FROM free f
    WHERE f.scope <> 0 AND (
        -- keyed_at is nearer to the present than to the start of the window, and is not in the future.
        SELECT f.since < k.keyed_at - (clock_timestamp() - k.keyed_at) AND k.keyed_at <= clock_timestamp()
        FROM queen.job_ids k WHERE k.hash = f.hash AND k.scope = 0) IS NOT TRUE
$$;

/*
 * Claims ids, and returns one of:
 *
 * - new: none is a duplicate or had a row, and each now has one with the given place.
 * - known: some are duplicates, had a row or occur twice. Duplicates are left unlocked, so that they do not wait for each other.
 *   The others are locked, and do not have the given place.
 * - busy: with p_skip_locked, another transaction has one of them. Nothing has changed.
 *
 * Locks:     the new rows in order, then the others in order.
 * Raises:    40001 above READ COMMITTED if another transaction has stored one of the ids since the snapshot.
 */
CREATE OR REPLACE FUNCTION queen._claim_ids(p_ids queen._own_id[], p_skip_locked boolean) RETURNS text
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_is_new boolean;
    v_placed tid[]; -- the inserted rows that have a job's place
    v_timeout text;
    v_result text;
BEGIN
    IF p_skip_locked THEN
        -- An insert cannot skip a row that another transaction is inserting, so it gets the shortest limit there is.
        BEGIN
            v_timeout := queen._limit_lock_wait('1ms');
            v_result := queen._claim_ids(p_ids, p_skip_locked => false);
            v_timeout := set_config('lock_timeout', v_timeout, true);
            RETURN v_result;
        EXCEPTION WHEN lock_not_available THEN
            RETURN 'busy';
        END;
    END IF;
    -- Insert the rows as if all ids were new.
    WITH wanted AS MATERIALIZED (
        SELECT * FROM queen._wanted_ids(p_ids)
    ), inserted AS (
        INSERT INTO queen.job_ids AS k (hash, scope, queue_id, checked_at, stored_at, partition_id, "offset", keyed_at)
        SELECT w.hash, w.scope, w.queue_id, coalesce(w.stored_at, now()), w.stored_at, w.partition_id, w.at, w.keyed_at
        FROM wanted w ORDER BY w.hash, w.scope
        ON CONFLICT DO NOTHING
        RETURNING k.ctid AS id, k.stored_at, k.keyed_at
    )
    -- They are new if no insert has met a row, and each id has got one. The rows that only have keyed_at do not count for that.
    SELECT count(*) = (SELECT count(*) FROM wanted) AND count(*) - count(i.keyed_at) = cardinality(p_ids),
        array_agg(i.id) FILTER (WHERE i.stored_at IS NOT NULL)
    INTO v_is_new, v_placed FROM inserted i;
    IF v_is_new THEN
        RETURN 'new';
    ELSIF v_placed IS NOT NULL THEN -- leaving out duplicates shifts the offsets, so _place_ids sets them later
        UPDATE queen.job_ids k SET stored_at = NULL, partition_id = NULL, "offset" = NULL WHERE k.ctid = ANY (v_placed);
    END IF;
    -- This is an insert too, because maintenance may have deleted a row meanwhile.
    INSERT INTO queen.job_ids AS k (hash, scope, queue_id, checked_at, keyed_at)
    SELECT w.hash, w.scope, w.queue_id, now(), max(w.keyed_at) FROM queen._wanted_ids(p_ids) w GROUP BY 1, 2, 3 ORDER BY 1, 2
    ON CONFLICT (hash, scope) DO UPDATE SET keyed_at = excluded.keyed_at WHERE excluded.keyed_at IS NOT NULL; -- locks the others too
    RETURN 'known';
END $$;
