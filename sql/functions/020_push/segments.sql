/*
 * Returns what the next segment of a partition continues from: its first offset, its lowest allowed timestamp, the
 * running byte count and the highest id. The arguments are columns of the partition row. The function is inlined.
 *
 * Locks:     the caller must have locked the partition row in an earlier statement.
 * Bounds:    three index lookups.
 */
CREATE OR REPLACE FUNCTION queen._tail(
    p_partition_id uuid,
    p_log_start bigint,
    p_txns_start bigint,
    p_last_offset bigint,
    p_last_stamp timestamptz,
    p_last_cum bigint
) RETURNS TABLE (next bigint, stamp timestamptz, cum bigint, high text)
LANGUAGE sql STABLE AS $$
    SELECT greatest(p_last_offset, s.end_offset) + 1,
           greatest(now(), greatest(p_last_stamp, s.created_at) + interval '1 microsecond',
               (SELECT m.marked_at FROM queen.clock_marks m WHERE m.marked_at > now() ORDER BY 1 DESC LIMIT 1)),
           coalesce(s.cum_bytes, p_last_cum),
           coalesce((
               SELECT x.high FROM queen.log_txns x
               WHERE x.partition_id = p_partition_id AND x.base_offset >= greatest(p_txns_start, s.base_offset)
               ORDER BY x.base_offset DESC LIMIT 1), '')
    FROM (SELECT) one
    LEFT JOIN (
        SELECT l.base_offset, l.end_offset, l.created_at, l.cum_bytes FROM queen.log_segments l
        WHERE l.partition_id = p_partition_id AND l.base_offset >= p_log_start
        ORDER BY l.base_offset DESC LIMIT 1
    ) s ON true
$$;
REVOKE ALL ON FUNCTION queen._tail(uuid, bigint, bigint, bigint, timestamptz, bigint) FROM PUBLIC;

-- Returns the size of a segment, and the hashes and range of its ids for the sidecar. A frame without a transaction id
-- uses its message id. The function is inlined.
CREATE OR REPLACE FUNCTION queen._summarize(
    p_payloads text[],
    p_ids text[],
    p_keys text[],
    p_id_base text,
    p_seed bigint
) RETURNS TABLE (bytes bigint, hashes bigint[], lo text, hi text)
LANGUAGE sql IMMUTABLE AS $$
    SELECT sum(f.bytes), array_agg(hashtextextended(f.id, p_seed)), left(min(f.id), 64), left(max(f.id), 64)
    FROM (
        SELECT octet_length(u.payload) + coalesce(octet_length(u.id), 0) + coalesce(octet_length(u.key), 0) AS bytes,
               coalesce(u.id, (SELECT left(p_id_base, 31)) || lpad(to_hex(u.k), 5, '0')) COLLATE "C" AS id
        FROM (
            -- In the select list, unlike in FROM, these functions do not materialize their rows.
            SELECT unnest(p_payloads) AS payload, unnest(p_ids) AS id, unnest(p_keys) AS key,
                   generate_series(0, cardinality(p_payloads) - 1) AS k
        ) u
        OFFSET 0
    ) f
$$;
REVOKE ALL ON FUNCTION queen._summarize(text[], text[], text[], text, bigint) FROM PUBLIC;

-- Reports whether a push with this timestamp must update the partition row.
CREATE OR REPLACE FUNCTION queen._writes_head(
    r_part queen.log_partitions,
    p_stamp timestamptz
) RETURNS boolean
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT r_part.settled OR r_part.last_write_at < p_stamp - interval '1 second'
        OR r_part.oldest_live_at IS NULL OR r_part.oldest_txn_at IS NULL
$$;
REVOKE ALL ON FUNCTION queen._writes_head(queen.log_partitions, timestamptz) FROM PUBLIC;

-- Reports whether a partition is settled after a push with this timestamp. If pushes are more than a second apart,
-- each updates the partition row anyway, and neither readers nor the settler need to look up the last segment. The
-- timestamp of an unsettled row can be a second behind.
CREATE OR REPLACE FUNCTION queen._push_settles(p_settled boolean, p_last_stamp timestamptz, p_stamp timestamptz)
RETURNS boolean
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT (p_last_stamp < p_stamp - CASE WHEN p_settled THEN interval '1 s' ELSE interval '2 s' END) IS TRUE
$$;
REVOKE ALL ON FUNCTION queen._push_settles(boolean, timestamptz, timestamptz) FROM PUBLIC;

-- Returns the result for a group that was not stored: busy, or failed because its encryption does not match the
-- queue's.
CREATE OR REPLACE FUNCTION queen._unstored_row(
    p_grp integer,
    p_status text,
    p_encrypted boolean DEFAULT NULL
) RETURNS queen.push_row
LANGUAGE sql IMMUTABLE AS $$
    SELECT ROW(p_grp, p_status, NULL, -1, NULL, NULL, 0, 0, NULL, NULL, NULL,
        CASE WHEN p_status = 'failed' THEN 'QN409' END,
        CASE p_encrypted
            WHEN true THEN 'the queue is encrypted: only envelopes of a server may be stored in it, so push over HTTP'
            WHEN false THEN 'the queue is not encrypted: its payloads are stored as they are'
        END)::queen.push_row
$$;
REVOKE ALL ON FUNCTION queen._unstored_row(integer, text, boolean) FROM PUBLIC;
