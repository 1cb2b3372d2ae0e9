/*
 * Continues a JoinGroup that is waiting. It returns the generation that the member has joined even if the next
 * rebalance has begun, as if the answer had been sent at once.
 *
 * Locks:     the group's row, and without waiting the queues and subscriptions that it gives up; at most once a second
 *            while the member must wait.
 * Isolation: READ COMMITTED only.
 * Raises:    55P03 if a lock is unavailable for 5 s; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_await_join_v1(
    p_group text,
    p_member_id text,
    p_instance_id text,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kafka_join_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_group queen.kafka_groups;
    -- A refusal without an error supplies the defaults.
    r_out queen.kafka_join_row := queen._kafka_refuse_join(queen._kafka_outcome(), p_member_id);
BEGIN
    IF queen._kafka_still_waits(v_tenant, p_group, p_member_id, 'PreparingRebalance', 'joining') THEN
        r_out.waiting := true;
    ELSE
        r_group := queen._kafka_lock_group(v_tenant, p_group);
        r_out.error := queen._kafka_admit(r_group, p_member_id, p_instance_id, r_group.generation);
        IF r_out.error = '' THEN
            r_out := queen._kafka_answer_join(r_group, p_member_id);
        END IF;
    END IF;
    RETURN NEXT r_out;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_kafka_await_join_v1(text, text, text, uuid) IS
'Returns the result of a join that was waiting, or that it still waits. The call keeps the member alive.';
