/*
 * Reserves the unique keys of the replays that have no result yet, and returns all replays. One whose key is held, or goes
 * to an earlier one, becomes a duplicate. If another transaction has one of the keys, all that have a key become busy.
 *
 * With one_run_per, a replay takes a key as a new job would; see 3_jobs/jobs/outdated_keys.sql. A partition is mixed if its
 * dead letters have different keys. There a replay also takes the key from an earlier redrive, because a job with another
 * key may have come between the two, and may follow in a later step.
 *
 * Locks:     the unique keys. The caller holds partitions, which follow them in the lock order, so it waits only 50 ms.
 * Bounds:    with one_run_per, 1,000 dead letters of each partition; more count as having other keys.
 */
CREATE OR REPLACE FUNCTION queen._reserve_replay_keys(r_queue queen.queues, p_replays queen._replay[]) RETURNS queen._replay[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_keys text[] := ARRAY(SELECT u.unique_key FROM unnest(p_replays) u WHERE u.result IS NULL AND u.unique_key IS NOT NULL);
    v_held text[]; -- the keys that unfinished jobs have
    v_is_busy boolean;
    v_jobs queen._new_job[];
    v_mixed text[]; -- the names of the mixed partitions
    v_item integer;
    v_outdated text[]; -- the references of the jobs that lose their keys
    r_replay queen._replay;
BEGIN
    IF v_keys = '{}' THEN
        RETURN p_replays;
    END IF;
    IF queen._has_one_run_per(r_queue.tenant_id, r_queue.name) THEN
        -- Find the mixed partitions, and the jobs that lose their keys. A redriven job has an id that begins with dlq:.
        v_jobs := queen._replays_as_jobs(p_replays);
        v_mixed := ARRAY(
            SELECT u.partition FROM unnest(p_replays) u GROUP BY u.partition, u.partition_id HAVING (
                SELECT count(*) > 1000 OR count(DISTINCT coalesce(queen._unique_key(d.headers), '')) > 1
                FROM (SELECT x.headers FROM queen.log_dlq x WHERE x.partition_id = u.partition_id LIMIT 1001) d));
        v_outdated := queen._outdated_holders(r_queue.tenant_id, r_queue.name, v_jobs) || ARRAY(
            SELECT k.reference FROM unnest(v_jobs) j CROSS JOIN LATERAL (
                SELECT x.reference, queen._parse_reference(x.reference) AS parts FROM queen.unique_keys x
                WHERE x.tenant_id = r_queue.tenant_id AND x.queue = r_queue.name AND x.key = j.unique_key
                  AND x.reference IS NOT NULL OFFSET 0) k
            WHERE j.partition = ANY (v_mixed) AND (k.parts).partition = j.partition AND starts_with((k.parts).transaction_id, 'dlq:'));
    END IF;
    -- Reserve the keys. The jobs that have ended or are outdated do not count as holders.
    v_held := queen._try_reserve_keys(r_queue.tenant_id, r_queue.name, v_keys, queen._ended_references(r_queue, p_replays) || v_outdated);
    v_is_busy := v_held IS NULL;
    -- In a mixed partition, all replays with the same key run, and only the last takes it. trim_array leaves out that one.
    FOR v_item IN
        SELECT unnest(trim_array(array_agg(j.item ORDER BY j.item), 1)) FROM unnest(v_jobs) j
        WHERE j.partition = ANY (v_mixed) AND j.unique_key <> ALL (v_held) GROUP BY j.partition, j.unique_key
    LOOP
        p_replays[v_item].unique_key := NULL;
    END LOOP;
    -- Keep the dead letters that do not get their key.
    FOR r_replay IN
        SELECT (k.replay).* FROM (
            SELECT u AS replay, row_number() OVER (PARTITION BY u.unique_key COLLATE "C" ORDER BY u.item) AS turn
            FROM unnest(p_replays) u WHERE u.result IS NULL AND u.unique_key IS NOT NULL
        ) k
        WHERE v_is_busy OR k.turn > 1 OR (k.replay).unique_key IN (SELECT unnest(v_held))
    LOOP
        r_replay.result := CASE WHEN v_is_busy THEN 'busy' ELSE 'duplicate' END;
        r_replay.error := CASE WHEN v_is_busy THEN 'another transaction is enqueuing unique jobs; try again'
            ELSE format('an unfinished job has its unique key %s; the dead letter is kept', to_json(r_replay.unique_key)) END;
        p_replays[r_replay.item] := r_replay;
    END LOOP;
    RETURN p_replays;
END $$;

-- Returns the position, partition and unique key of the replays that a task with one_run_per is about to receive for a key.
CREATE OR REPLACE FUNCTION queen._replays_as_jobs(p_replays queen._replay[]) RETURNS queen._new_job[]
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    r_replay queen._replay;
    r_job queen._new_job;
    v_jobs queen._new_job[] := '{}';
BEGIN
    FOREACH r_replay IN ARRAY p_replays LOOP
        -- tasks is the group of such a task. An only_group of NULL includes it.
        CONTINUE WHEN r_replay.result IS NOT NULL OR r_replay.only_group <> 'tasks'
            OR queen._is_default_or_spread(r_replay.partition);
        r_job.item := r_replay.item;
        r_job.partition := r_replay.partition;
        r_job.unique_key := r_replay.unique_key;
        v_jobs := array_append(v_jobs, r_job);
    END LOOP;
    RETURN v_jobs;
END $$;

-- Returns the references of those replays with a key that are evidently finished jobs of the queue's task. Nearly always
-- the job that last took the key is the dead letter itself, and its full status would cost ten times as much as its redrive.
CREATE OR REPLACE FUNCTION queen._ended_references(r_queue queen.queues, p_replays queen._replay[]) RETURNS text[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_group text := (
        SELECT queen._definition_group(letter.definition) FROM queen.queue_definitions letter
        WHERE letter.tenant_id = r_queue.tenant_id AND letter.queue = r_queue.name AND letter.expires_at IS NULL);
BEGIN
    RETURN ARRAY(
        SELECT x.reference
        FROM unnest(p_replays) replay
        CROSS JOIN LATERAL (
            -- The dead letter, if the task's group has recorded that its message ended as one.
            SELECT y.partition_id, y."offset", (SELECT p.name FROM queen.log_partitions p WHERE p.id = y.partition_id) AS partition
            FROM queen.log_dlq y
            WHERE y.id = replay.dlq_id AND (
                SELECT o.state = 'dead_letter' AND y.queue_id = r_queue.id FROM queen.log_outcomes o
                WHERE o.partition_id = y.partition_id AND o.consumer_group = v_group AND o."offset" = y."offset")
            OFFSET 0) letter
        CROSS JOIN LATERAL (
            SELECT queen._encode_reference(r_queue.name, letter.partition, replay.transaction_id,
                letter."offset", p_deliver_at => NULL)
            UNION ALL
            -- The reference of a delayed job has the time and partition of its timer.
            SELECT queen._encode_reference(r_queue.name, n.name, replay.transaction_id,
                p_offset => NULL, p_deliver_at => fired.deliver_at)
            FROM queen.log_timer_outcomes fired, unnest(ARRAY[letter.partition, 'Default']) n (name)
            WHERE fired.partition_id = letter.partition_id AND fired."offset" = letter."offset"
              AND fired.job_hash = queen._job_hash(r_queue.tenant_id, r_queue.name, n.name, replay.transaction_id)) x (reference)
        WHERE replay.result IS NULL AND replay.unique_key IS NOT NULL);
END $$;
