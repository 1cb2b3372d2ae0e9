/*
 * Purpose:     deliver from many partitions at once, for pops of one partition each that share a call: one statement claims the
 *              cursors, one reads, one leases, where _pop_partition takes four for each partition. Every partition has a lease
 *              and a budget of its own. It does what is ordinary: a cursor in a segment that alone fills the budget, or is the
 *              last one. Whatever else the candidates are goes to _pop_partition, until p_cap of them gave something. Not for queues with a delay
 *              or a window, for autoAck or conflation.
 * Locks:       the consumer rows FOR UPDATE SKIP LOCKED; see also _claim_first_contact. It never waits.
 * Isolation:   READ COMMITTED: the read must see what committed before the claim.
 * Volatility:  VOLATILE: writes.
 * Bounds:      p_cap partitions, of each p_budget frames; no partition more behind 16 MiB of payloads, of which the call has
 *              dealt p_bytes before.
 * Idempotency: none.
 * Raises:      nothing.
 * Source:      O-25..O-35, design 3.4; perf 4 (push, take and ack of one message a call by many callers).
 */
CREATE OR REPLACE FUNCTION queen._pop_apart(
    p_ids uuid[],
    p_cap integer,
    r_queue queen.queues,
    p_group text,
    p_budget integer,
    p_lease_seconds integer,
    p_mode text,
    p_from text,
    p_bytes bigint DEFAULT 0
) RETURNS SETOF queen.pop_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_claim record;
    r_out queen.pop_row;
    v_now timestamptz;
    v_expires timestamptz;
    v_done integer := 0;
    v_ids uuid[] := '{}'::uuid[];
    v_leases text[] := '{}'::text[];
    v_starts bigint[] := '{}'::bigint[];
    v_ends bigint[] := '{}'::bigint[];
    v_id uuid;
BEGIN
    -- Each once: a row that this transaction has locked can be locked by it again, and would be dealt twice.
    p_ids := ARRAY(SELECT u.id FROM unnest(p_ids) WITH ORDINALITY u (id, ord) GROUP BY u.id ORDER BY min(u.ord));
    SELECT array_agg(c.partition_id) AS ids, array_agg(c.committed) AS committed,
           array_agg(c.attempt_offset) AS attempt_offset, array_agg(c.attempt_count) AS attempt_count
    INTO r_claim
    FROM (
        SELECT x.partition_id, x.committed, x.attempt_offset, x.attempt_count
        FROM unnest(p_ids) u (id)
        CROSS JOIN LATERAL (
            -- The limit keeps it a probe for each row, whatever the statistics say.
            SELECT c.partition_id, c.committed, c.attempt_offset, c.attempt_count FROM queen.log_consumers c
            WHERE c.partition_id = u.id AND c.consumer_group = p_group
              AND (c.worker_id IS NULL OR c.lease_expires_at IS NULL OR c.lease_expires_at <= clock_timestamp())
            LIMIT 1
            FOR UPDATE SKIP LOCKED
        ) x
        LIMIT p_cap
    ) c;
    v_now := clock_timestamp();
    v_expires := v_now + make_interval(secs => p_lease_seconds);
    -- The slices are cut here, so that each array is fetched and decompressed once; of large segments none, because rows are
    -- read ahead of the bound.
    FOR r_out IN
        SELECT u.id, p.name, queen._draw_lease_id(u.id, v_now), v_expires, CASE WHEN u.attempt_offset = p.wanted THEN u.attempt_count + 1 ELSE 1 END,
               s.created_at, s.id_base, s.base_offset, p.wanted, least(s.end_offset, p.wanted + p_budget - 1),
               s.payloads[s.lo : s.hi], s.transaction_ids[s.lo : s.hi], s.keys[s.lo : s.hi], s.trace_ids[s.lo : s.hi]::text[],
               s.producer_subs[s.lo : s.hi], NULL::bigint[], NULL::boolean, NULL::boolean
        FROM unnest(r_claim.ids, r_claim.committed, r_claim.attempt_offset, r_claim.attempt_count)
            u (id, committed, attempt_offset, attempt_count)
        CROSS JOIN LATERAL (
            SELECT x.name, x.log_start, greatest(u.committed + 1, x.log_start) AS wanted FROM queen.log_partitions x WHERE x.id = u.id
            OFFSET 0 -- a probe for each row, whatever the statistics say
        ) p
        CROSS JOIN LATERAL (
            SELECT x.*, (p.wanted - x.base_offset + 1)::integer AS lo, (p.wanted - x.base_offset + p_budget)::integer AS hi
            FROM queen.log_segments x
            WHERE x.partition_id = u.id AND x.base_offset BETWEEN greatest(p.log_start, p.wanted - 999) AND p.wanted -- no segment spans more
            ORDER BY x.base_offset DESC
            LIMIT 1
        ) s
        WHERE s.bytes <= 1048576 AND s.offsets IS NULL AND (s.hi <= s.frames OR NOT EXISTS (
            SELECT FROM queen.log_segments n WHERE n.partition_id = u.id AND n.base_offset > s.base_offset))
    LOOP
        CONTINUE WHEN NOT queen._is_ordinary(r_out.payloads, r_out.first_offset, r_out.last_offset);
        EXIT WHEN p_bytes > 16777216;
        v_done := v_done + 1;
        v_ids[v_done] := r_out.partition_id;
        v_leases[v_done] := r_out.lease_id;
        v_starts[v_done] := r_out.first_offset;
        v_ends[v_done] := r_out.last_offset;
        p_bytes := p_bytes + queen._payload_bytes(r_out.payloads);
        RETURN NEXT r_out;
    END LOOP;
    PERFORM queen._note_leases(v_ids, p_group, v_leases, v_starts, v_ends, v_expires);

    IF v_done = p_cap OR p_bytes > 16777216 THEN
        RETURN;
    END IF;
    -- A loop over what is rare: it ends when the pops have what they wanted.
    FOREACH v_id IN ARRAY ARRAY(
        SELECT u.id FROM unnest(p_ids) u (id)
        WHERE u.id <> ALL (v_ids) AND (
            SELECT true FROM queen.log_consumers c
            WHERE c.partition_id = u.id AND c.consumer_group = p_group AND c.worker_id IS NOT NULL AND c.lease_expires_at > clock_timestamp()) IS NULL)
    LOOP
        EXIT WHEN v_done = p_cap OR p_bytes > 16777216;
        FOR r_out IN SELECT * FROM queen._pop_partition(v_id, r_queue, p_group, p_budget, NULL, p_lease_seconds, false, p_mode, p_from) LOOP
            IF v_ids[v_done] IS DISTINCT FROM v_id THEN
                v_done := v_done + 1;
                v_ids[v_done] := v_id;
            END IF;
            p_bytes := p_bytes + queen._payload_bytes(r_out.payloads);
            RETURN NEXT r_out;
        END LOOP;
    END LOOP;
END $$;
REVOKE ALL ON FUNCTION queen._pop_apart(uuid[], integer, queen.queues, text, integer, integer, text, text, bigint) FROM PUBLIC;

/*
 * Purpose:     bytes of payloads, uncompressed.
 * Locks:       none.  Isolation: any.  Volatility: STABLE.  Bounds: none.  Idempotency: yes.  Raises: nothing.
 * Source:      O-30.
 */
CREATE OR REPLACE FUNCTION queen._payload_bytes(p_payloads text[]) RETURNS integer
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT octet_length(array_to_string(p_payloads, ''))
$$;
REVOKE ALL ON FUNCTION queen._payload_bytes(text[]) FROM PUBLIC;

/*
 * Purpose:     whether frames cut from a segment that was not compacted are an ordinary slice: one for each offset from p_first to
 *              p_last, all there. False for none, for what is unknown, and for what was damaged by hand.
 * Locks:       none.  Isolation: any.  Volatility: IMMUTABLE; it is inlined.  Bounds: one slice.  Idempotency: yes.  Raises: nothing.
 * Source:      O-31, F079.
 */
CREATE OR REPLACE FUNCTION queen._is_ordinary(p_payloads text[], p_first bigint, p_last bigint) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT (p_first <= p_last AND cardinality(p_payloads) = p_last - p_first + 1 AND array_position(p_payloads, NULL) IS NULL) IS TRUE
$$;
REVOKE ALL ON FUNCTION queen._is_ordinary(text[], bigint, bigint) FROM PUBLIC;
