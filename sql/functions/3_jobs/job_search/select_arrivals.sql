-- The lists show the arrivals of a queue as if they were a partition without an id, whose offsets are their positions. They come
-- before the stored jobs, so that one which is moved between two pages is not missed.

-- Returns the name of that partition in runs and cursors. No real partition can have it. The function is inlined.
CREATE OR REPLACE FUNCTION queen._arrivals_name() RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT E'\x01'
$$;

-- Returns the name by which a job of a run is sorted within a page. An arrival stands where it will be. The function is inlined.
CREATE OR REPLACE FUNCTION queen._sorted_name(p_run_name text, p_partition text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN p_run_name <> queen._arrivals_name() THEN p_run_name
        -- Its partition is not chosen yet, so it gets the name of the last one in the pool for jobs without a key.
        WHEN p_partition = 'Default' THEN queen._spread_name(queen._last_pooled()) ELSE p_partition END
$$;

-- Returns the time by which filters select an arrival. The function is inlined.
CREATE OR REPLACE FUNCTION queen._arrival_time(r_arrival queen.arrivals, p_group text) RETURNS timestamptz
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN queen._arrival_state(r_arrival, p_group) = 'canceled' THEN r_arrival.canceled_at ELSE r_arrival.enqueued_at END
$$;

-- Returns the state of an arrival if it matches a filter, and otherwise NULL. The function is inlined.
CREATE OR REPLACE FUNCTION queen._matching_state(
    r_filter queen._job_filter, p_states text[], r_arrival queen.arrivals, p_group text
) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN queen._arrival_state(r_arrival, p_group) = ANY (p_states) AND r_filter.error IS NULL -- an arrival has no error
        AND (coalesce(r_arrival.key, 'Default') <> r_filter.partition) IS NOT TRUE
        AND (queen._arrival_time(r_arrival, p_group) < r_filter.from_at
            OR queen._arrival_time(r_arrival, p_group) >= least(r_filter.to_at, r_filter.arrived_before)) IS NOT TRUE
        AND queen._payload_matches(r_filter, r_arrival.queue_id::text, r_arrival.payload)
        THEN queen._arrival_state(r_arrival, p_group) END
$$;

/*
 * The part of _select_jobs for the arrivals of a position's queue and group. The last row is a position, without a name if they
 * have ended.
 */
CREATE OR REPLACE FUNCTION queen._select_arrivals(r_filter queen._job_filter, p_states text[], r_from queen._job_run)
RETURNS SETOF queen._job_run
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_arrival record;
    r_run queen._job_run := r_from;
    v_pending int8range[];
    v_canceled int8range[];
    v_next bigint; -- the position at which a limit has ended the search, or NULL
BEGIN
    -- A loop, because the budget can end it.
    FOR r_arrival IN
        SELECT a.position, octet_length(a.payload) AS bytes,
            queen._matching_state(r_filter, p_states, a, r_from.consumer_group) AS state
        FROM queen._arrivals(r_from.queue_id, coalesce(r_from.at, 0)) a
    LOOP
        IF r_filter.budget <= 0 OR (r_filter.max_jobs <= 0 AND r_arrival.state IS NOT NULL) THEN -- or one match too many
            v_next := r_arrival.position;
            EXIT;
        ELSIF r_arrival.state = 'pending' THEN
            v_pending := array_append(v_pending, queen._just(r_arrival.position));
        ELSIF r_arrival.state = 'canceled' THEN
            v_canceled := array_append(v_canceled, queen._just(r_arrival.position));
        END IF;
        r_filter.max_jobs := r_filter.max_jobs - num_nonnulls(r_arrival.state); -- 1 for a match
        r_filter.budget := r_filter.budget - 2 - CASE WHEN r_filter.reads_payloads THEN r_arrival.bytes / 500 ELSE 0 END;
    END LOOP;
    -- Return a run for each state that has matches, and then the position.
    r_run.name := queen._arrivals_name();
    r_run.budget := r_filter.budget;
    FOR r_run.state, r_run.offsets, r_run.jobs IN
        SELECT s.state, int8multirange(VARIADIC s.positions), cardinality(s.positions)
        FROM (VALUES ('pending', v_pending), ('canceled', v_canceled)) s (state, positions) WHERE s.positions IS NOT NULL
    LOOP
        RETURN NEXT r_run;
    END LOOP;
    r_from.name := CASE WHEN v_next IS NOT NULL THEN queen._arrivals_name() END;
    r_from.at := v_next;
    r_from.budget := r_filter.budget;
    RETURN NEXT r_from;
END $$;

-- Returns a mark for each match among the next arrivals of a queue, and one for the older ones (see expand_marks.sql).
-- They precede every stored job, so that a move between two pages hides none.
CREATE OR REPLACE FUNCTION queen._expand_arrivals(r_filter queen._job_filter, r_mark queen._job_mark) RETURNS queen._expansion
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_arrival record;
    r_next queen._expansion := ROW('{}', 0);
BEGIN
    FOR r_arrival IN
        SELECT a.position, octet_length(a.payload) AS bytes,
            queen._matching_state(r_filter, r_filter.states, a, r_mark.consumer_group) AS state
        FROM queen._arrivals_backward(r_mark.queue_id, r_mark.at) a LIMIT r_mark.batch + 1
    LOOP
        IF r_next.cost >= 2 * r_mark.batch THEN -- an arrival costs 2, and more with a large payload
            r_next.marks := r_next.marks || queen._mark(r_mark, 'arrivals', r_mark.stamp, r_mark.id, r_arrival.position);
            EXIT;
        ELSIF r_arrival.state IS NOT NULL THEN
            r_next.marks := r_next.marks || queen._mark(r_mark, 'job', r_mark.stamp, r_mark.id, r_arrival.position, r_arrival.state);
        END IF;
        r_next.cost := r_next.cost + 2 + r_arrival.bytes / 500;
    END LOOP;
    RETURN r_next;
END $$;

-- Returns for an arrival what _listed_job returns for a message.
CREATE OR REPLACE FUNCTION queen._listed_arrival(p_queue text, r_arrival queen.arrivals, p_group text) RETURNS json
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_state text := queen._arrival_state(r_arrival, p_group);
BEGIN
    RETURN json_build_object(
        'reference', queen._arrival_reference(p_queue, r_arrival), 'state', v_state, 'queue', p_queue,
        'partition', coalesce(r_arrival.key, 'Default'), 'partitionId', NULL, 'transactionId', r_arrival.id, 'postponed', false,
        'offset', NULL, 'consumerGroup', p_group, 'attempts', 0, 'lastError', NULL, 'worker', NULL, 'runAt', NULL, 'limited', false,
        'deadLetterId', NULL, 'startedAt', NULL, 'finishedAt', CASE WHEN v_state = 'canceled' THEN queen._utc_ms(r_arrival.canceled_at) END,
        'replacedBy', NULL, 'expired', false, 'expiresAt', NULL, 'createdAt', queen._utc_ms(r_arrival.enqueued_at),
        'parent', r_arrival.headers::json ->> 'regent-parent', 'durationMs', NULL);
END $$;

-- Moves the arrivals of the queues in which an action can find jobs.
CREATE OR REPLACE FUNCTION queen._move_filtered_arrivals(r_filter queen._job_filter) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._move_all_arrivals(waiting.id)
    FROM (
        SELECT q.id FROM queen._named_queue(r_filter.tenant_id, r_filter.queue) q
        UNION ALL
        SELECT DISTINCT a.queue_id FROM queen._all_arrivals() a
        WHERE r_filter.queue IS NULL AND (SELECT q.tenant_id = r_filter.tenant_id FROM queen.queues q WHERE q.id = a.queue_id)
        ORDER BY 1) waiting;
END $$;
