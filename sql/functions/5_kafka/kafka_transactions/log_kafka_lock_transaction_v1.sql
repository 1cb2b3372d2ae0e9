/*
 * Precedes log_kafka_end_transaction_v1 in the same PostgreSQL transaction. Nothing can overtake the caller afterwards,
 * so it can finish a long commit even if its client has stopped waiting.
 *
 * A commit takes time in proportion to its size, and would fail at every attempt if it exceeded statement_timeout. So
 * the function multiplies that setting for the caller's later statements, and returns the factor.
 *
 * Locks:     the transactional id's row.
 * Isolation: READ COMMITTED only.
 * Raises:    55P03 if the lock is unavailable for 5 s; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_lock_transaction_v1(
    p_transactional_id text,
    p_tenant_id uuid DEFAULT NULL
) RETURNS integer
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    c_bytes_per_timeout CONSTANT integer := 16777216; -- each 16 MiB adds one timeout
    v_timeout text := queen._limit_lock_wait();
    r_txn queen.kafka_transactions := queen._kafka_lock_transaction(queen._tenant(p_tenant_id), p_transactional_id);
    v_factor integer := 1 + coalesce(r_txn.bytes, 0) / c_bytes_per_timeout;
BEGIN
    IF v_factor > 1 THEN
        PERFORM set_config(s.name, least(s.setting::bigint * v_factor, s.max_val::bigint)::text, true)
        FROM pg_settings s WHERE s.name = 'statement_timeout';
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN v_factor;
END $$;
COMMENT ON FUNCTION queen.log_kafka_lock_transaction_v1(text, uuid) IS
'Locks a Kafka transaction before its end, and extends statement_timeout in proportion to its size.';
