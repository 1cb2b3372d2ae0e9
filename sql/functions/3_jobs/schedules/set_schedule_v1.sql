/*
 * Creates or replaces a schedule in the caller's transaction.
 *
 * Locks:     the schedule row if it changes or a task declares it; waits at most 5 s, or the caller's shorter lock_timeout.
 * Isolation: any; above READ COMMITTED, a change of a schedule that has fired meanwhile causes 40001.
 * Raises:    QN400; QN409 for an encrypted queue; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.set_schedule_v1(
    p_queue text,
    p_name text,
    p_cron text,
    p_payload json,
    p_timezone text DEFAULT NULL,
    p_partition text DEFAULT 'Default',
    p_headers jsonb DEFAULT NULL,
    p_catch_up text DEFAULT NULL,
    p_paused boolean DEFAULT NULL,
    p_message_key text DEFAULT NULL,
    p_unique boolean DEFAULT false,
    p_unique_key text DEFAULT NULL,
    p_expires_ms bigint DEFAULT NULL,
    p_apply_definition boolean DEFAULT true
) RETURNS SETOF queen.schedule_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_out queen.schedule_row;
    v_warning text;
BEGIN
    IF queen._is_encrypted(queen._current_tenant(), p_queue) THEN
        PERFORM queen._raise('QN409', 'the queue is encrypted: set its schedules over HTTP');
    END IF;
    IF p_unique OR num_nonnulls(p_unique_key, p_expires_ms) > 0 THEN
        p_headers := coalesce(nullif(p_headers, 'null'), '{}') || queen._schedule_headers(p_payload::text,
            jsonb_build_object('unique', p_unique, 'uniqueKey', p_unique_key, 'expiresMs', p_expires_ms));
    END IF;
    SELECT * INTO r_out FROM queen.log_set_schedule_v1(p_queue, p_name, p_cron, p_payload, p_timezone, p_partition,
        queen._with_message_key(p_headers, p_message_key), p_catch_up, p_paused, p_apply_definition => p_apply_definition);
    FOREACH v_warning IN ARRAY coalesce(r_out.warnings, '{}') LOOP
        RAISE WARNING '%', v_warning;
    END LOOP;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.set_schedule_v1(text, text, text, json, text, text, jsonb, text, boolean, text, boolean, text, bigint, boolean) IS
'Creates or replaces a schedule that pushes p_payload at the times of a cron expression. Setting the same definition '
'again changes nothing. p_timezone is UTC by default, and p_catch_up is latest (the default), all or none. '
'If p_paused is NULL, a paused schedule stays paused. '
'p_message_key is the key of each message. With p_unique or p_unique_key, a time is skipped while an unfinished job has '
'that key. A job expires unless it starts within p_expires_ms of its time. The queue''s task supplies the uniqueness, '
'priority and expiry that are not given, unless the caller has the task''s code and sets p_apply_definition to false. '
'A schedule that a task declares keeps the values that are not given, and '
'its payload if that is the JSON null.';
