-- Releases up to 5 found the rows that are out_of_order through the GIN index log_txns_hashes_idx. After an upgrade,
-- lookups also use that index until _upgrade_hashes has copied those rows to log_hashes.

-- Reports whether log_hashes may be incomplete in the caller's snapshot. A snapshot from before the upgrade shows
-- neither the copies nor the row that records their progress, nor the table's own row in the catalog.
CREATE OR REPLACE FUNCTION queen._has_uncopied_hashes() RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM FROM queen.log_hashes_upgrade u WHERE u.state = 'copying';
    IF FOUND OR current_setting('transaction_isolation') = 'read committed' THEN
        RETURN FOUND;
    END IF;
    RETURN NOT EXISTS (SELECT FROM pg_catalog.pg_class c WHERE c.oid = 'queen.log_hashes'::regclass);
END $$;

-- Returns the offsets from p_txns_start on that have a hash and are missing from log_hashes. With a
-- gin_fuzzy_search_limit, the index would omit rows at random.
CREATE OR REPLACE FUNCTION queen._uncopied_offsets(p_partition_id uuid, p_txns_start bigint, p_hash bigint)
RETURNS bigint[]
LANGUAGE plpgsql STABLE
SET enable_bitmapscan = on
SET gin_fuzzy_search_limit = 0 AS $$
BEGIN
    RETURN ARRAY(
        SELECT t.base_offset + unnest(array_positions(t.hashes, p_hash)) - 1
        FROM (
            SELECT x.partition_id, x.base_offset, x.hashes FROM queen.log_txns x
            WHERE x.out_of_order AND x.hashes @> ARRAY[p_hash]
            OFFSET 0 -- keeps out the conditions below, which would allow a scan of the primary key
        ) t
        WHERE t.partition_id = p_partition_id AND t.base_offset >= p_txns_start AND NOT EXISTS (
            SELECT FROM queen.log_hashes h
            WHERE h.partition_id = t.partition_id AND h.hash = t.hashes[1] AND h."offset" = t.base_offset OFFSET 0));
END $$;
