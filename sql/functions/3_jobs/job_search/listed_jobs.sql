-- The elements of the lists of jobs, as JSON.

-- Returns the elements of a list for a timer, or for arrivals or jobs of a partition that have the same state.
-- The function is inlined.
CREATE OR REPLACE FUNCTION queen._found_jobs(r_filter queen._job_filter, p_queue text,
    p_group text, p_partition_id uuid, p_timer_key text,
    p_state text, p_offsets int8multirange)
RETURNS TABLE (at bigint, job jsonb)
LANGUAGE sql STABLE AS $$
    -- Remove the member postponed unless it is true; removing '' changes nothing. Then add the whole payload if it is wanted, what a
    -- postponed job waits for, and the summary of the payload.
    SELECT j.at, j.job::jsonb - CASE WHEN j.job ->> 'postponed' = 'true' THEN '' ELSE 'postponed' END
        || CASE WHEN r_filter.returns_payloads THEN jsonb_build_object('payload', j.payload,
            'headers', coalesce(j.headers, queen._job_headers(p_partition_id, p_group, p_state, j.at))) ELSE '{}' END
        || CASE WHEN j.job ->> 'postponed' = 'true'
            THEN jsonb_strip_nulls(jsonb_build_object('awaiting', queen._wait_document(queen._open_wait(p_partition_id, j.at))))
            ELSE '{}' END
        || queen._payload_summary(p_queue, j.payload,
            (SELECT queen._records_completions(q.id) FROM queen._named_queue(r_filter.tenant_id, p_queue) q))
    FROM (
        -- At most one branch applies: a timer, arrivals (which have no partition), or stored messages.
        SELECT NULL::bigint AS at, queen._listed_timer(t) AS job, t.payload, t.headers FROM queen.log_timers t
        WHERE p_state = 'scheduled' AND t.tenant_id = r_filter.tenant_id AND t.queue = p_queue AND t.timer_key = p_timer_key
        UNION ALL
        SELECT a.position, queen._listed_arrival(p_queue, a, p_group), a.payload, a.headers
        FROM queen._named_queue(r_filter.tenant_id, p_queue) q, queen._arrivals_at(q.id, p_offsets) a
        WHERE p_partition_id IS NULL AND p_state <> 'scheduled'
        UNION ALL
        SELECT m.at, l.job, m.payload, NULL AS headers
        FROM queen.log_partitions p, queen._job_payloads(p.id, p.log_start, p_group, p_state, p_offsets) m,
            queen._listed_job(p_queue, p, m.at, p_group, r_filter.as_of) l (job)
        WHERE p.id = p_partition_id AND p_state IS NOT NULL
        OFFSET 0
    ) j
$$;

-- Returns an element of a list of jobs, or no row if compaction has removed the message or it is for another group.
CREATE OR REPLACE FUNCTION queen._listed_job(
    p_queue text,
    r_part queen.log_partitions,
    p_offset bigint,
    p_group text,
    p_now timestamptz
) RETURNS SETOF json
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_segment record;
    r_status queen.job_row_v2 := queen._message_status(r_part, p_offset, p_group, p_now);
    v_end timestamptz := CASE WHEN r_status.state IN ('running', 'canceling') THEN p_now -- the end of durationMs
        WHEN r_status.state <> 'canceled' THEN r_status.finished_at END;
    v_is_postponed boolean := false;
BEGIN
    SELECT s.created_at, s.only_group INTO r_segment FROM queen._segment_at(r_part.id, p_offset) s
    WHERE p_offset >= r_part.log_start;
    -- Take the id from this offset's own dead letter or message, because the status may name the newer dead letter of a message
    -- that has replaced this one.
    r_status.transaction_id := coalesce((
        SELECT d.transaction_id FROM queen.log_dlq d
        WHERE d.partition_id = r_part.id AND d."offset" = p_offset AND d.consumer_group = p_group
          AND r_status.dead_letter_id IS NOT NULL LIMIT 1),
        CASE WHEN (r_segment.only_group <> p_group) IS NOT TRUE THEN queen._id_at(r_part.id, r_part.log_start, p_offset) END);
    IF (r_status.transaction_id <> '') IS NOT TRUE THEN -- the message is removed, or is for another group
        RETURN;
    ELSIF r_status.state = 'retrying' THEN
        SELECT queen._is_postponed(c.retry_at, c.lease_acquired_at, c.last_error_at, p_now) INTO v_is_postponed
        FROM queen._job_delivery(r_part.id, p_group, p_offset) c;
    END IF;
    -- Without a subquery, this expression is prepared once for a whole page.
    RETURN NEXT json_build_object(
        'reference', queen._encode_reference(p_queue, r_part.name, r_status.transaction_id, p_offset,
            p_deliver_at => NULL), 'state', queen._job_word(r_status.state),
        'queue', p_queue, 'partition', r_part.name, 'partitionId', r_part.id,
        'transactionId', queen._job_id(r_status.transaction_id, r_part.id, p_group, r_status.state, p_offset),
        'postponed', v_is_postponed,
        'offset', p_offset, 'consumerGroup', p_group, 'attempts', r_status.attempts, 'lastError', queen._clip_error(r_status.last_error, 1000),
        'worker', r_status.worker, 'runAt', queen._utc_ms(r_status.run_at), 'limited', r_status.limited, 'deadLetterId', r_status.dead_letter_id,
        'startedAt', queen._utc_ms(r_status.started_at), 'finishedAt', queen._utc_ms(r_status.finished_at), 'replacedBy', r_status.replaced_by,
        'expired', r_status.expired IS TRUE, 'expiresAt', queen._utc_ms(r_status.expires_at), 'createdAt', queen._utc_ms(r_segment.created_at),
        'parent', queen._job_headers(r_part.id, p_group, r_status.state, p_offset)::json ->> 'regent-parent',
        'durationMs', CASE WHEN r_status.started_at <= v_end THEN round(extract(epoch FROM v_end - r_status.started_at) * 1000) END);
END $$;

-- Returns for a timer what _listed_job returns for a message.
CREATE OR REPLACE FUNCTION queen._listed_timer(r_timer queen.log_timers) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT json_build_object(
        'reference', queen.reference_v1(r_timer.queue, r_timer.partition, r_timer.transaction_id,
            p_deliver_at => least(greatest(r_timer.deliver_at, 'epoch'), '2200-01-01Z')),
        'state', 'scheduled', 'queue', r_timer.queue, 'partition', r_timer.partition, 'transactionId', r_timer.transaction_id, 'attempts', 0,
        'lastError', left(r_timer.last_error, 1000), 'runAt', queen._utc_ms(r_timer.fire_at), 'limited', false, 'expired', false,
        'expiresAt', queen._utc_ms(r_timer.expires_at), 'createdAt', queen._utc_ms(r_timer.updated_at), 'parent', r_timer.headers::json ->> 'regent-parent')
$$;

-- Returns the members of a listed job that come from its payload. Only a server can decrypt one, and it needs the whole
-- envelope for that.
CREATE OR REPLACE FUNCTION queen._payload_summary(p_queue text, p_payload text, p_is_task boolean) RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF queen._is_envelope(p_payload) THEN
        RETURN jsonb_build_object('task', p_queue, 'payloadPreview', NULL, 'payloadTruncated', false, 'isEncrypted', true,
            'envelope', CASE WHEN octet_length(p_payload) <= 16384 THEN p_payload END);
    END IF;
    RETURN jsonb_build_object('task', coalesce(CASE WHEN p_is_task THEN queen._django_task(p_payload) END, p_queue),
        'payloadPreview', left(p_payload, 200), 'payloadTruncated', (substr(p_payload, 201, 1) <> '') IS TRUE, 'isEncrypted', false);
END $$;
