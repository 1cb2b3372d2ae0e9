/*
 * Calls repair_sequences_v1 if there are keys or partitions although their sequence has never been used, as after a move by
 * logical replication. Returns whether it did. On a standby, it does nothing.
 *
 * Bounds:    one row of each table; then as repair_sequences_v1.
 * Raises:    QN403 unless the session may act for the default tenant; as repair_sequences_v1.
 */
CREATE OR REPLACE FUNCTION queen.log_repair_unused_sequences_v1() RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    PERFORM queen._require_whole_server();
    IF pg_is_in_recovery() THEN
        RETURN false;
    ELSIF (pg_sequence_last_value('queen.kv_version_seq') IS NULL AND EXISTS (SELECT FROM queen.kv))
       OR (pg_sequence_last_value('queen.log_partitions_id_seq') IS NULL AND EXISTS (SELECT FROM queen.log_partitions)) THEN
        PERFORM queen.repair_sequences_v1();
        RETURN true;
    END IF;
    RETURN false;
END $$;
COMMENT ON FUNCTION queen.log_repair_unused_sequences_v1() IS
'Repairs the sequences if the rows were copied without them. A server calls it when it starts.';
