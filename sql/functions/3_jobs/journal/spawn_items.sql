-- If a spawn is interrupted, the next lease sends its items again, in any order. That is a new pass. These functions match its
-- items with the children of earlier passes, so that no item gets a second child.
--
-- job_child_keys has a row for each distinct item. seen counts its occurrences in the row's pass, and children is the number of
-- children from before that pass, so greatest(children, seen) exist. If pass 1 sends A twice and pass 2 three times, the row ends
-- with seen 3 and children 2, and only the third A gets a new child.

-- Returns the key of an item in job_child_keys. The function is inlined.
CREATE OR REPLACE FUNCTION queen._item_key(r_spawn queen.job_spawns, p_item text) RETURNS uuid
LANGUAGE sql STABLE AS $$
    SELECT queen._hash_uuid(concat_ws(E'\x1f', r_spawn.partition_id, r_spawn."offset", r_spawn.name, p_item))
$$;

-- Returns how many children of earlier passes have an item that this pass has not yet matched.
CREATE OR REPLACE FUNCTION queen._unmatched_children(r_spawn queen.job_spawns, p_item text) RETURNS integer
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN coalesce((
        SELECT greatest(k.children, k.seen) - CASE WHEN k.pass = r_spawn.pass THEN k.seen ELSE 0 END
        FROM queen.job_child_keys k WHERE k.key = queen._item_key(r_spawn, p_item)), 0);
END $$;

/*
 * Returns what identifies each job of a chunk: its element of p_items, which includes the partition key, or that of p_keyless.
 *
 * A key that the caller gives to a job tells it from an otherwise equal one. A key that the task computes does not, and a deployment
 * can add, change or remove it between two passes. So a job first matches a child with its key, and then one that is recorded
 * without a key. A new one is recorded without its key if p_computes_keys, unless p_options gives it an id of its own. Its identity
 * then lacks the payload, so only the key tells the jobs of two customers with the same id apart.
 */
CREATE OR REPLACE FUNCTION queen._item_identities(r_spawn queen.job_spawns, p_items text[], p_keyless text[], p_computes_keys boolean,
    p_options jsonb) RETURNS text[]
LANGUAGE plpgsql STABLE
SET enable_sort = on AS $$
DECLARE
    v_new text[] := p_items; -- the identity of each job if it is new
BEGIN
    IF (p_items <> p_keyless) IS NOT TRUE THEN -- no job has a key, or the server has not sent p_keyless
        RETURN p_items;
    ELSIF p_computes_keys THEN
        v_new := ARRAY(
            SELECT CASE WHEN o.value ->> 'transactionId' <> '' AND NOT o.value ? 'generatedId' THEN o.item ELSE o.keyless END
            FROM ROWS FROM (jsonb_array_elements(p_options), unnest(p_items), unnest(p_keyless)) o (value, item, keyless));
    END IF;
    IF r_spawn.pass = 1 THEN -- there are no earlier children
        RETURN v_new;
    END IF;
    -- The nth of equal jobs matches if at least n such children are left. is_matched is the match with the key. The others then try the
    -- children without a key, for which the jobs that have no key go first.
    RETURN ARRAY(
        SELECT CASE WHEN job.is_matched THEN job.item
            WHEN row_number() OVER (PARTITION BY job.keyless COLLATE "C", job.is_matched ORDER BY job.item <> job.keyless, job.i)
                <= queen._unmatched_children(r_spawn, job.keyless) THEN job.keyless
            ELSE job.if_new END
        FROM (
            SELECT u.*, u.item <> u.keyless
                AND row_number() OVER (PARTITION BY u.item COLLATE "C" ORDER BY u.i)
                    <= queen._unmatched_children(r_spawn, u.item) AS is_matched
            FROM unnest(p_items, p_keyless, v_new) WITH ORDINALITY u (item, keyless, if_new, i)) job
        ORDER BY job.i);
END $$;

-- Counts the items of a chunk, and returns those that need a child. Each child of an earlier pass stands for one equal item.
CREATE OR REPLACE FUNCTION queen._new_items(r_spawn queen.job_spawns, p_items text[]) RETURNS TABLE (item integer, key uuid)
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN QUERY
    WITH items AS MATERIALIZED (
        SELECT queen._item_key(r_spawn, u.item) AS key, array_agg(u.i::integer ORDER BY u.i) AS positions
        FROM unnest(p_items) WITH ORDINALITY u (item, i) GROUP BY 1
    ), counted AS (
        INSERT INTO queen.job_child_keys AS k (key, pass, seen, children)
        SELECT i.key, r_spawn.pass, cardinality(i.positions), 0 FROM items i
        ON CONFLICT ON CONSTRAINT job_child_keys_pkey DO UPDATE
        SET pass = r_spawn.pass, seen = excluded.seen + CASE WHEN k.pass = r_spawn.pass THEN k.seen ELSE 0 END,
            children = greatest(k.children, k.seen)
        RETURNING k.key, k.seen - k.children AS missing
    )
    -- The last occurrences of an item, as many as are missing, need a child. item is the position in the chunk, from 1.
    SELECT unnest(i.positions[cardinality(i.positions) - c.missing + 1 :]), i.key
    FROM items i FULL JOIN counted c ON c.key = i.key; -- FULL rules out a nested loop
END $$;
