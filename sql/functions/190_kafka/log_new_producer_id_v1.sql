-- The upper bits of a producer id are the second in which it was made, for _check_sequence. The lower 31 come from the
-- transaction id, which makes it unique without a table.
CREATE OR REPLACE FUNCTION queen.log_new_producer_id_v1() RETURNS bigint
LANGUAGE sql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
    SELECT (floor(extract(epoch FROM clock_timestamp()))::bigint << 31)
        | (pg_current_xact_id()::text::bigint & 2147483647)
$$;
COMMENT ON FUNCTION queen.log_new_producer_id_v1() IS 'Returns a new id for an idempotent Kafka producer.';
REVOKE ALL ON FUNCTION queen.log_new_producer_id_v1() FROM PUBLIC;
