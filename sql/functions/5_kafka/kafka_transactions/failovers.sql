-- A failover to an asynchronous standby can lose any of a producer's latest requests: a batch, the beginning of a
-- transaction, a new epoch, or the whole row. What is left looks valid, and a commit could even pass for the repetition
-- of an earlier one. So after such a failover no commit succeeds until the producer has aborted or restarted. The
-- restore of a dump counts as such a failover, and so does pg_upgrade.

-- Returns a value that differs in a restored dump or a copied database, but not on a standby. A restore creates the
-- tables again, which gives them other object ids unless the cluster is another one too.
CREATE OR REPLACE FUNCTION queen._kafka_database_id() RETURNS text
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_id text := (
        SELECT d.oid || '/' || 'queen.kafka_groups'::regclass::oid FROM pg_catalog.pg_database d
        WHERE d.datname = current_database());
BEGIN
    RETURN (pg_catalog.pg_control_system()).system_identifier || '/' || v_id;
EXCEPTION WHEN insufficient_privilege OR undefined_function OR feature_not_supported
    OR object_not_in_prerequisite_state THEN
    RETURN v_id; -- a managed service may withhold the function
END $$;

-- Reports whether the operator has declared that failovers lose nothing, as with replicated storage. A superuser can do
-- so for the database. A server does so in EndTxn, which is enough because a commit works out failed_over again.
CREATE OR REPLACE FUNCTION queen._kafka_failovers_are_lossless() RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT coalesce(nullif(current_setting('regent.lossless_failover', true), ''), 'off')::boolean
$$;

-- Records in a locked transaction whether a failover may have lost its requests, and whether the next one could.
CREATE OR REPLACE FUNCTION queen._kafka_notice_failover(r_txn queen.kafka_transactions) RETURNS queen.kafka_transactions
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeline bigint := coalesce(nullif(queen.get_timeline_v1(), 0), r_txn.timeline); -- 0 is unknown
    v_synchronous boolean := current_setting('synchronous_standby_names') <> ''
        AND current_setting('synchronous_commit') NOT IN ('off', 'local');
    v_database_id text := queen._kafka_database_id();
    -- The settings of the former primary count, so they are stored. A lower timeline means a copy in another cluster.
    v_failed_over boolean := NOT queen._kafka_failovers_are_lossless() AND (
        r_txn.failed_over -- noticed earlier
        OR coalesce(v_database_id <> r_txn.database_id, false) -- a restore
        OR v_timeline < r_txn.timeline
        OR (r_txn.timeline NOT IN (0, v_timeline) AND NOT r_txn.synchronous)); -- an asynchronous standby was promoted
BEGIN
    IF (v_timeline, v_synchronous, v_failed_over) <> (r_txn.timeline, r_txn.synchronous, r_txn.failed_over)
        OR (r_txn.id IS NOT NULL AND v_database_id IS DISTINCT FROM r_txn.database_id) THEN
        UPDATE queen.kafka_transactions t
        SET timeline = v_timeline, synchronous = v_synchronous, failed_over = v_failed_over, database_id = v_database_id
        WHERE t.id = r_txn.id RETURNING * INTO r_txn;
    END IF;
    RETURN r_txn;
END $$;

/*
 * Is _kafka_lock_transaction for a request that names its producer. If a failover has lost the InitProducerId that made
 * this producer, it is restored. It would otherwise count as fenced or expired, and Flink would discard its commit.
 *
 * Locks:     the transactional id's row.
 */
CREATE OR REPLACE FUNCTION queen._kafka_lock_producer(
    p_tenant_id uuid,
    p_name text,
    p_producer_id bigint,
    p_epoch integer
) RETURNS queen.kafka_transactions
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_txn queen.kafka_transactions := queen._kafka_lock_transaction(p_tenant_id, p_name);
BEGIN
    -- Only an epoch above the stored one can have been lost. 32766 is the highest that a producer is given. A timeline above 1
    -- means that a standby has been promoted at some time.
    IF (p_epoch BETWEEN coalesce(r_txn.epoch + 1, 0) AND 32766) IS NOT TRUE THEN
        RETURN r_txn;
    ELSIF r_txn.producer_id = p_producer_id AND (r_txn.failed_over OR r_txn.timeline > 1) THEN
        r_txn := queen._kafka_close_transaction(r_txn.id, 'empty');
        UPDATE queen.kafka_transactions t
        SET epoch = p_epoch, previous_producer_id = NULL, previous_epoch = NULL, failed_over = true
        WHERE t.id = r_txn.id RETURNING * INTO r_txn;
    -- The row of a recent producer cannot have expired, because rows are kept for a week (168 hours).
    ELSIF r_txn.id IS NULL AND queen.get_timeline_v1() > 1 AND p_name <> '' AND NOT queen._is_bad_name(p_name)
        AND queen._kafka_producer_start(p_producer_id) > clock_timestamp() - interval '168 hours' THEN
        -- The producer's timeout was lost with the row. Flink's is the longest default of any client.
        INSERT INTO queen.kafka_transactions (tenant_id, name, producer_id, epoch, timeout, timeline, failed_over)
        VALUES (p_tenant_id, p_name, p_producer_id, p_epoch, interval '1 hour', queen.get_timeline_v1(), true)
        ON CONFLICT DO NOTHING;
        r_txn := queen._kafka_lock_transaction(p_tenant_id, p_name);
    END IF;
    RETURN r_txn;
END $$;

-- Returns the refusal for a request that a failover has made unsafe, or NULL.
CREATE OR REPLACE FUNCTION queen._kafka_check_failover(r_txn queen.kafka_transactions, p_producer_id bigint)
RETURNS queen.kafka_outcome_row
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN r_txn.failed_over AND r_txn.producer_id = p_producer_id
        THEN queen._kafka_outcome('TRANSACTION_ABORTABLE', 'the database was restored, upgraded or has failed over '
            'without synchronous replication, and may have lost a part of the transaction; abort and repeat it. If it '
            'has lost nothing, set REGENT_KAFKA_LOSSLESS_FAILOVER=true, and the commit succeeds until its timeout') END
$$;
