-- Returns the controls of a group. paused_at is also set while the whole queue is paused, and during a reset: a seek or deletion
-- of the group that runs in several steps. The other settings are NULL if the group has none. The function is inlined.
CREATE OR REPLACE FUNCTION queen._controls(p_queue_id uuid, p_group text) RETURNS SETOF queen.group_controls
LANGUAGE sql STABLE AS $$
    SELECT q.id, p_group, least(q.paused_at, c.paused_at, (
            SELECT r.started_at FROM queen.group_resets r WHERE r.queue_id = q.id AND r.consumer_group = p_group)),
        c.max_concurrency, c.rate_messages, c.rate_seconds
    FROM queen.queues q
    LEFT JOIN LATERAL (
        SELECT * FROM queen.group_controls x WHERE x.queue_id = q.id AND x.consumer_group = p_group OFFSET 0
    ) c ON true
    WHERE q.id = p_queue_id
    OFFSET 0
$$;

/*
 * Returns the seconds until the controls of a group allow a delivery: 0 if they do now, and infinity while it is
 * paused. It is NULL if that depends on other consumers, because they hold all slots. With p_lock, slots or a bucket
 * that an open transaction has locked count as held. Kafka members refuse pops until their sessions expire, and
 * a hold until it ends.
 *
 * p_leases tells whether the pop takes leases. One with autoAck does not, and needs no slot under maxConcurrency. The bucket has the
 * tokens of the rate limit (tokens.sql), and a hold stops the group until a given time (holds.sql).
 */
CREATE OR REPLACE FUNCTION queen._seconds_until_allowed(p_queue_id uuid, p_group text, p_leases boolean, p_lock boolean)
RETURNS double precision
LANGUAGE plpgsql VOLATILE COST 1000 AS $$
DECLARE
    r_controls queen.group_controls := (SELECT c FROM queen._controls(p_queue_id, p_group) c);
    v_tokens double precision := queen._tokens(r_controls); -- NULL without a rate limit
    v_held double precision := greatest(queen._kafka_hold_seconds(p_queue_id, p_group),
        date_part('epoch', queen._group_held_until(p_queue_id, p_group) - clock_timestamp()));
BEGIN
    IF r_controls.paused_at IS NOT NULL THEN
        RETURN 'infinity';
    ELSIF v_held > 0 THEN
        RETURN v_held;
    ELSIF v_tokens < 1 THEN
        -- This is the time until the bucket has a whole token.
        RETURN (1 - v_tokens) * r_controls.rate_seconds / r_controls.rate_messages;
    -- Either no slot is free, or another transaction has locked the bucket.
    ELSIF (p_leases AND r_controls.max_concurrency IS NOT NULL AND queen._free_slots(r_controls, 1, p_lock) = '{}')
       OR (p_lock AND v_tokens IS NOT NULL AND NOT pg_try_advisory_xact_lock(queen._bucket_lock(p_queue_id, p_group))) THEN
        RETURN NULL;
    END IF;
    RETURN 0;
END $$;
