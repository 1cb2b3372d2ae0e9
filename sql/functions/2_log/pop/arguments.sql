-- Builds a request from the arguments that every pop has. A NULL group means queue mode. Without p_workers, the
-- consumer is named after the session.
--
-- A pop also resets the count of advisory locks that _count_lock keeps. If its transaction has canceled messages, it fires their
-- deferred trigger now instead of at the commit, because the tests of cancel_locks.sql find only the locks of other transactions.
CREATE OR REPLACE FUNCTION queen._new_pop(
    p_tenant_id uuid,
    p_group text,
    p_batch integer DEFAULT NULL,
    p_max_partitions integer DEFAULT NULL,
    p_lease_seconds integer DEFAULT NULL,
    p_auto_ack boolean DEFAULT false,
    p_subscription_mode text DEFAULT NULL,
    p_subscription_from text DEFAULT NULL,
    p_workers text[] DEFAULT NULL
) RETURNS queen._pop_request
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_pop queen._pop_request;
BEGIN
    -- Both settings are NULL or empty until the transaction has counted a lock or canceled a message. A cancellation does both.
    IF current_setting('regent.counted_locks', true) <> '' THEN
        PERFORM set_config('regent.counted_locks', '', true);
        IF current_setting('regent.cancellations', true) <> '' THEN
            SET CONSTRAINTS queen.log_cancellations_apply IMMEDIATE;
        END IF;
    END IF;
    r_pop.tenant_id := queen._tenant(p_tenant_id);
    r_pop.consumer_group := coalesce(p_group, '__QUEUE_MODE__');
    r_pop.batch := greatest(p_batch, 1);
    r_pop.max_partitions := p_max_partitions;
    r_pop.lease_seconds := p_lease_seconds;
    r_pop.auto_ack := p_auto_ack;
    r_pop.subscription_mode := p_subscription_mode;
    r_pop.subscription_from := p_subscription_from;
    IF p_workers IS NULL THEN
        p_workers := ARRAY[ltrim(current_setting('application_name') || ' backend ' || pg_backend_pid()::text)];
    END IF;
    r_pop.workers := p_workers;
    RETURN r_pop;
END $$;

-- Raises QN400 for an invalid group name, an invalid use of conflation or an isolation level other than READ COMMITTED.
CREATE OR REPLACE FUNCTION queen._check_pop(r_pop queen._pop_request, p_conflation boolean) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM queen._check_name(r_pop.consumer_group, 'consumerGroup');
    IF p_conflation AND (r_pop.auto_ack OR r_pop.consumer_group COLLATE "C" = '__QUEUE_MODE__') THEN
        PERFORM queen._raise('QN400', 'conflation needs a consumer group, and no autoAck', 'conflation');
    END IF;
END $$;

-- Returns the partition limit of a pop. The default is 1, or for a conflating group the batch size, up to 64.
CREATE OR REPLACE FUNCTION queen._partition_limit(p_asked integer, p_conflates boolean, p_batch integer) RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT coalesce(p_asked, CASE WHEN p_conflates THEN least(p_batch, 64) ELSE 1 END)
$$;
