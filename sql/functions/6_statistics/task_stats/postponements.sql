-- A job that its handler has postponed does not wait until it is due again. Its next lease overwrites that time, so the ack
-- leaves it for the statistics refresh, which keeps it until the first attempt has ended. Pops and other acks pay nothing.

-- Stores the latest postponement of each job among the rows. The caller holds the advisory lock of the statistics refresh.
CREATE OR REPLACE FUNCTION queen._store_postponements(r_rows queen.ended_attempts[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- In an outcome with the state postponed, started_at holds the time at which the job is due again.
    INSERT INTO queen.task_postponements (partition_id, first_offset, last_offset, due_at)
    SELECT DISTINCT ON (t.partition_id, (u.o).first_offset) t.partition_id, (u.o).first_offset, (u.o).last_offset, (u.o).started_at
    FROM queen._task_outcomes(r_rows, '{postponed}') t
    CROSS JOIN LATERAL (SELECT unnest(t.outcomes) AS o, unnest(t.times) AS ended_at) u
    ORDER BY t.partition_id, (u.o).first_offset, u.ended_at DESC
    ON CONFLICT ON CONSTRAINT task_postponements_pkey DO UPDATE SET last_offset = excluded.last_offset, due_at = excluded.due_at;
END $$;

-- Deletes and returns the postponements of a run of jobs. The caller holds the advisory lock of the statistics refresh.
CREATE OR REPLACE FUNCTION queen._take_postponements(p_partition_id uuid, p_first bigint, p_last bigint) RETURNS queen.task_postponements[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_taken queen.task_postponements[];
BEGIN
    WITH taken AS (
        DELETE FROM queen.task_postponements p
        WHERE p.partition_id = p_partition_id AND p.first_offset BETWEEN p_first AND p_last RETURNING p
    )
    SELECT array_agg(t.p) INTO r_taken FROM taken t;
    RETURN r_taken;
END $$;
