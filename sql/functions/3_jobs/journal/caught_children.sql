-- A child's failure is caught if its parent has waited for it and has continued without it, or has been canceled. So is that of
-- a forgotten child. A bulk redrive leaves such a child out.

/*
 * Reports whether the failure of a dead letter is caught, or that of an ancestor which has failed with it. p_depth counts
 * the ancestors that it has passed.
 *
 * Bounds:    100 ancestors.
 */
CREATE OR REPLACE FUNCTION queen._is_caught(p_partition_id uuid, p_offset bigint, p_depth integer DEFAULT 0) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    -- The requests that watch the dead letter lead to its spawns. Release 8 has let several parents share a child, and all must
    -- have caught the failure.
    RETURN (
        SELECT bool_and(CASE
            -- The parent's last wait for the spawn has ended, and has not ended the parent's run.
            WHEN (
                SELECT wait.state <> 'waiting' AND NOT wait.reopened FROM queen.job_journal wait
                WHERE wait.partition_id = spawn.partition_id AND wait."offset" = spawn."offset"
                  AND wait.kind = 'child_wait' AND wait.name = spawn.name
                ORDER BY wait.number DESC LIMIT 1) THEN true
            WHEN queen._is_forgotten(spawn.partition_id, spawn."offset", spawn.name) THEN true
            WHEN (queen._latest_status(spawn.partition_id, spawn."offset")).state IN ('canceling', 'canceled') THEN true
            -- The parent is itself a dead letter whose failure is caught.
            ELSE p_depth < 100 AND EXISTS (
                SELECT FROM queen._journal_messages(spawn.partition_id, spawn."offset") message CROSS JOIN LATERAL (
                    SELECT x.caught FROM queen.log_dlq x
                    WHERE x.partition_id = message.partition_id AND x."offset" = message.at OFFSET 0) letter
                WHERE letter.caught OR queen._is_caught(message.partition_id, message.at, p_depth + 1)) END)
        FROM (
            SELECT DISTINCT k.partition_id, k."offset", k.name FROM queen.job_checks k
            WHERE k.watched_id = p_partition_id AND k.watched_offset = p_offset AND (k.item > 0 AND p_offset >= 0) IS TRUE) spawn
    ) IS TRUE;
END $$;

/*
 * Records in the dead letters of a spawn's children that they are caught, because the journal that tells so is being deleted.
 *
 * Locks:     the dead letters, SKIP LOCKED.
 * Bounds:    the children that have not completed.
 */
CREATE OR REPLACE FUNCTION queen._record_caught(p_partition_id uuid, p_offset bigint, p_name text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.log_dlq d SET caught = true
    WHERE d.ctid = ANY (ARRAY(
        SELECT l.ctid FROM queen.job_checks k CROSS JOIN LATERAL (
            SELECT x.ctid FROM queen.log_dlq x WHERE x.partition_id = k.watched_id AND x."offset" = k.watched_offset AND x.caught IS NULL
            FOR NO KEY UPDATE SKIP LOCKED) l
        WHERE k.partition_id = p_partition_id AND k."offset" = p_offset AND k.name = p_name COLLATE "C"
          AND (k.item > 0 AND k.watched_offset >= 0) IS TRUE));
END $$;

-- Returns the reason why a bulk redrive leaves a dead letter out, or NULL.
CREATE OR REPLACE FUNCTION queen._caught_error(r_letter queen.log_dlq) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN strpos(r_letter.headers, 'regent-parent') > 0
        AND queen._continues_job(r_letter.partition_id, r_letter.consumer_group)
        THEN CASE WHEN r_letter.caught OR queen._is_caught(r_letter.partition_id, r_letter."offset") THEN
        'its parent has continued without it; to run it anyway, redrive it alone or use includeCaught (--include-caught)' END END
$$;

-- Returns replays in which those of caught children have the result caught.
-- A replay is a dead letter on its way through a redrive.
CREATE OR REPLACE FUNCTION queen._keep_caught(p_replays queen._replay[]) RETURNS queen._replay[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_caught record;
BEGIN
    FOR r_caught IN
        SELECT replay.item, letter.error FROM unnest(p_replays) replay CROSS JOIN LATERAL (
            SELECT queen._caught_error(x) AS error FROM queen.log_dlq x WHERE x.id = replay.dlq_id OFFSET 0) letter
        WHERE letter.error IS NOT NULL AND replay.result IS DISTINCT FROM 'duplicate'
    LOOP
        p_replays[r_caught.item].result := 'caught';
        p_replays[r_caught.item].code := NULL;
        p_replays[r_caught.item].error := r_caught.error;
    END LOOP;
    RETURN p_replays;
END $$;

/*
 * Counts the dead letters for which _caught_error has a reason. The children of one spawn have the same, so it asks once for each spawn.
 *
 * Bounds:    two lookups for each dead letter, and as _is_caught for each spawn.
 */
CREATE OR REPLACE FUNCTION queen._count_caught(p_ids uuid[]) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT coalesce(sum(spawn.letters), 0)
        FROM (
            -- Group the children by their spawns, and take one dead letter of each group as its example.
            SELECT count(*) AS letters, (array_agg(letter.id))[1] AS id
            FROM unnest(p_ids) given (id) CROSS JOIN LATERAL (
                SELECT x.id, x.caught, ARRAY(
                    SELECT concat_ws('/', k.partition_id, k."offset", k.name) FROM queen.job_checks k
                    WHERE k.watched_id = x.partition_id AND k.watched_offset = x."offset" AND (k.item > 0) IS TRUE) AS spawns
                FROM queen.log_dlq x WHERE x.id = given.id AND strpos(x.headers, 'regent-parent') > 0
                  AND queen._continues_job(x.partition_id, x.consumer_group) OFFSET 0) letter
            GROUP BY letter.caught, letter.spawns
        ) spawn
        WHERE (SELECT queen._caught_error(x) IS NOT NULL FROM queen.log_dlq x WHERE x.id = spawn.id));
END $$;
