-- With the queue option spreadPartitions or numberedPartitions, messages for the partition Default go to Default-0,
-- Default-1 and so on.

CREATE OR REPLACE FUNCTION queen._spread_name(p_number integer) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 'Default-' || p_number::text
$$;

-- Returns the partition number for a key or transaction id. Stored data depends on this function never changing.
CREATE OR REPLACE FUNCTION queen._spread_number(p_text text, p_partitions integer) RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT ((hashtextextended(p_text COLLATE "C", 0) & 9223372036854775807) % p_partitions)::integer
$$;

-- Returns the partition number that a message's key, or else its transaction id, selects in a queue with p_spread and
-- p_numbered as its options. Returns NULL if the message has neither, or the queue has neither option.
CREATE OR REPLACE FUNCTION queen._message_number(
    p_id text,
    p_key text,
    p_headers text,
    p_spread integer,
    p_numbered integer
) RETURNS integer
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT CASE
        WHEN p_numbered > 0
            THEN coalesce(queen._key_number(p_key, p_headers, p_numbered), queen._spread_number(p_id, p_numbered))
        WHEN p_spread > 0 THEN queen._spread_number(coalesce(p_key, p_id), p_spread)
    END
$$;

-- Returns the partition in which a message for p_partition is stored. The other arguments are those of _message_number.
CREATE OR REPLACE FUNCTION queen._spread_target(
    p_partition text,
    p_id text,
    p_spread integer,
    p_numbered integer DEFAULT 0,
    p_key text DEFAULT NULL,
    p_headers text DEFAULT NULL
) RETURNS text
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT coalesce(CASE WHEN p_partition = 'Default'
        THEN queen._spread_name(queen._message_number(p_id, p_key, p_headers, p_spread, p_numbered)) END, p_partition)
$$;

CREATE OR REPLACE FUNCTION queen._is_default_or_spread(p_partition text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_partition ~ '^Default(-[0-9]{1,4})?$'
$$;

-- Raises the error for a read of a spread queue that has no partition to read.
CREATE OR REPLACE FUNCTION queen._raise_spread_read(
    p_code text,
    p_queue text,
    p_spread integer,
    p_numbered integer DEFAULT 0
) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM queen._raise(p_code, format('partition is required: queue %s has %s, so new messages are in %s to %s, not '
        'in Default', to_json(p_queue), CASE WHEN p_numbered > 0 THEN 'numberedPartitions' ELSE 'spreadPartitions' END,
        queen._spread_name(0), queen._spread_name(greatest(p_spread, p_numbered) - 1)), 'partition');
END $$;

-- Returns the partitions of a queue that have a name of _spread_name. The function is inlined.
CREATE OR REPLACE FUNCTION queen._spread_partitions(p_queue_id uuid) RETURNS TABLE (id uuid, number integer)
LANGUAGE sql STABLE AS $$
    SELECT p.id, substr(p.name, 9)::integer FROM queen.log_partitions p
    WHERE p.queue_id = p_queue_id AND p.name BETWEEN 'Default-0' AND 'Default-9999' AND p.name ~ '^Default-[0-9]{1,4}$'
    ORDER BY p.name -- an ordered range forces the name index
$$;

/*
 * Divides the groups of a push that must be spread. If there are none, origins is NULL and the groups are unchanged.
 * Otherwise the groups without messages are left out.
 *
 * A message goes by its key, or else by its transaction id. The others are dealt evenly among _spread_numbers, and in
 * ascending order of partitions, so that a server can match them to the rows of log_find_pushes_v2. Each part adds its
 * number to the nonce, which keeps message ids unique.
 *
 * Locks:     as _spread_numbers.
 */
CREATE OR REPLACE FUNCTION queen._spread(
    p_tenant_id uuid,
    p_queues text[],
    p_partitions text[],
    p_counts integer[],
    p_ids text[],
    p_keys text[],
    p_nonces bigint[],
    p_headers text[] DEFAULT NULL
) RETURNS queen._spread_groups
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_out queen._spread_groups := ROW(p_queues, p_partitions, p_counts, p_nonces, NULL, NULL, NULL, p_nonces);
    v_widths integer[]; -- by group; NULL if it is not spread
    v_numbered integer[]; -- by group; 0 unless the width is that of numberedPartitions
    v_ends integer[];
BEGIN
    IF 'Default' = ANY (p_partitions) THEN
        v_widths := ARRAY(
            SELECT (SELECT nullif(q.spread_partitions + q.numbered_partitions, 0)
                    FROM queen._named_queue(p_tenant_id, g.queue) q WHERE g.partition = 'Default')
            FROM (SELECT unnest(p_queues) AS queue, unnest(p_partitions) AS partition) g);
    END IF;
    IF (0 < ANY (v_widths)) IS NOT TRUE THEN
        RETURN r_out;
    END IF;
    v_numbered := ARRAY(
        SELECT (SELECT least(q.numbered_partitions, g.width) FROM queen._named_queue(p_tenant_id, g.queue) q
                WHERE g.width > 0)
        FROM unnest(p_queues, v_widths) g (queue, width));
    v_ends := queen._running_sums(p_counts);
    r_out.call_nonces := ARRAY(SELECT coalesce(n.nonce, queen._draw_nonce()) & 4398046511103
        FROM unnest(p_nonces, p_counts) n (nonce, count));
    WITH item AS (
        SELECT g AS grp, i,
               queen._message_number(p_ids[i], p_keys[i], p_headers[i], v_widths[g], v_numbered[g]) AS number
        FROM generate_series(1, cardinality(p_counts)) g, generate_series(v_ends[g] - p_counts[g] + 1, v_ends[g]) i
    ), unnamed AS (
        SELECT x.grp, array_agg(x.i ORDER BY x.i) AS items, queen._spread_numbers(p_tenant_id, p_queues[x.grp],
            v_widths[x.grp], r_out.call_nonces[x.grp], count(*)) AS numbers
        FROM item x WHERE x.number IS NULL AND v_widths[x.grp] > 0 GROUP BY x.grp
    ), dealt AS (
        SELECT u.grp, u.items, ARRAY(
            SELECT u.numbers[k % cardinality(u.numbers) + 1] FROM generate_series(0, cardinality(u.items) - 1) k
            ORDER BY 1) AS numbers
        FROM unnamed u
    ), placed AS (
        SELECT x.grp, x.i, x.number FROM item x WHERE x.number IS NOT NULL OR v_widths[x.grp] IS NULL
        UNION ALL
        SELECT d.grp, unnest(d.items), unnest(d.numbers) FROM dealt d
    ), part AS (
        SELECT p.grp, p.number, count(*)::integer AS size FROM placed p GROUP BY 1, 2 ORDER BY 1, 2
    )
    SELECT array_agg(p_queues[t.grp]), array_agg(coalesce(queen._spread_name(t.number), p_partitions[t.grp])),
           array_agg(t.size), array_agg(r_out.call_nonces[t.grp] + coalesce(t.number, 0)),
           coalesce(array_agg(t.grp - 1), '{}'), array_agg(t.number IS NOT NULL),
           ARRAY(SELECT p.i - 1 FROM placed p ORDER BY p.grp, p.number, p.i)
    INTO r_out.queues, r_out.partitions, r_out.counts, r_out.nonces, r_out.origins, r_out.is_spread, r_out.items
    FROM part t;
    RETURN r_out;
END $$;
