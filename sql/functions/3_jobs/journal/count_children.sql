-- Which children a job has, and how many of them a cancellation reaches or waits for.

-- Reports whether the job of a journal has spawned children.
CREATE OR REPLACE FUNCTION queen._has_spawns(r_journal queen._journal_key) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM queen.job_spawns s WHERE s.partition_id = r_journal.partition_id AND s."offset" = r_journal."offset");
END $$;

/*
 * Counts the children for which a canceled job waits. When all have ended, those are the dead letters that a check is about to
 * cancel or has yet to find redriven.
 *
 * Bounds:    the spawns, and then the dead letters among the children.
 */
CREATE OR REPLACE FUNCTION queen._count_awaited_children(p_partition_id uuid, p_offset bigint) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    -- The unfinished children, or if there are none, those with a request to cancel or redrive them.
    RETURN coalesce((
        SELECT nullif(sum(c.unfinished), 0) FROM queen.job_spawns s, queen._child_counts(s.partition_id, s."offset", s.name) c
        WHERE s.partition_id = p_partition_id AND s."offset" = p_offset), (
        SELECT count(DISTINCT (k.name, k.item)) FROM queen.job_checks k
        WHERE k.partition_id = p_partition_id AND k."offset" = p_offset AND (k.item > 0 AND (k.cancels OR k.redriven)) IS TRUE));
END $$;

/*
 * Counts the unfinished jobs that a cancellation of the children of some spawns would reach, at any depth, as the latest checks
 * have found them. It leaves out those in p_counted.
 *
 * p_counted has the jobs that a bulk action cancels anyway.
 *
 * Bounds:    the children in p_counted and of each spawn that it reaches. It looks for further spawns in up to 100,000 of them.
 */
CREATE OR REPLACE FUNCTION queen._count_following(p_tenant_id uuid, p_spawns queen.job_spawns[], p_counted queen._job_run[] DEFAULT '{}')
RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        -- Collect the spawns at all depths: from a spawn to its children, to the message that each one's request watches, to that job's
        -- journal and its spawns. Only a child in a queue with journals can have any.
        WITH RECURSIVE spawn AS (
            SELECT parent.partition_id, parent."offset", parent.name, parent.queue FROM unnest(p_spawns) parent
            UNION
            SELECT next_spawn.partition_id, next_spawn."offset", next_spawn.name, next_spawn.queue FROM spawn parent
            CROSS JOIN LATERAL (
                SELECT child.item FROM queen.job_children child
                WHERE child.partition_id = parent.partition_id AND child."offset" = parent."offset" AND child.name = parent.name
                  AND (child.follows AND NOT child.shared AND child.state IN ('unfinished', 'dead_letter')) IS TRUE
                  AND (SELECT q.has_journals FROM queen.queues q WHERE q.id = (
                      SELECT x.id FROM queen._named_queue(p_tenant_id, parent.queue) x))
                LIMIT 100000) child
            CROSS JOIN LATERAL (
                SELECT k.watched_id, k.watched_offset FROM queen.job_checks k
                WHERE k.partition_id = parent.partition_id AND k."offset" = parent."offset"
                  AND k.name = parent.name AND k.item = child.item OFFSET 0) watch
            CROSS JOIN LATERAL queen._journal_of(watch.watched_id, watch.watched_offset) journal
            CROSS JOIN LATERAL (
                SELECT * FROM queen.job_spawns x
                WHERE x.partition_id = journal.partition_id AND x."offset" = journal."offset" OFFSET 0) next_spawn
        )
        -- Count their children, except those whose requests watch a message of p_counted.
        SELECT count(*) FROM (
            SELECT parent.partition_id, parent."offset", parent.name, child.item FROM spawn parent CROSS JOIN LATERAL (
                SELECT child.item FROM queen.job_children child
                WHERE child.partition_id = parent.partition_id AND child."offset" = parent."offset" AND child.name = parent.name
                  AND (child.follows AND NOT child.shared AND child.state = 'unfinished') IS TRUE
                OFFSET 0) child
            EXCEPT
            SELECT watch.* FROM unnest(p_counted) u CROSS JOIN LATERAL (
                SELECT k.partition_id, k."offset", k.name, k.item FROM queen.job_checks k
                WHERE k.watched_id = u.partition_id AND k.watched_offset >= lower(u.offsets) AND k.watched_offset < upper(u.offsets)
                  AND k.watched_offset <@ u.offsets
                OFFSET 0) watch
            WHERE cardinality(p_spawns) > 0) x);
END $$;
