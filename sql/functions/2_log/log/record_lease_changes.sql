-- A server must notice when an ack elsewhere frees a partition. Most leases are short, and recording their ends would
-- slow every ack down. Polling the long ones would make a server's work grow with the number of leases. So the end of a
-- lease is recorded only if the lease is long, and a server checks each lease once, when it has become long.

-- Reports whether a lease is long. An ack must read p_now after it has locked the cursor. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_long_lease(p_acquired_at timestamptz, p_now timestamptz) RETURNS boolean
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT p_acquired_at < p_now - interval '200 ms'
$$;

-- Tells servers, through log_list_changes_v2, that these leases have ended or returned tokens.
CREATE OR REPLACE FUNCTION queen._record_lease_changes(p_partition_ids uuid[], p_groups text[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.lease_changes (partition_ids, consumer_groups) VALUES (p_partition_ids, p_groups)
    ON CONFLICT DO NOTHING;
END $$;

-- Reports whether the end of a lease is certain to be recorded. p_locker is the last transaction that has locked the cursor without a
-- visible update, or NULL if there is none. That transaction may have ended the lease while it was short, and not yet have committed.
-- The function is inlined.
CREATE OR REPLACE FUNCTION queen._end_is_recorded(p_acquired_at timestamptz, p_locker xid, p_now timestamptz)
RETURNS boolean
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT (queen._is_long_lease(p_acquired_at, p_now) AND p_locker IS NULL) IS TRUE
$$;
