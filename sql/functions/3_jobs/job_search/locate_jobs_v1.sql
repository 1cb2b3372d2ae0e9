/*
 * Finds jobs by their id alone. No index has all ids, so it also asks each partition, in up to three ways, the cheapest
 * first:
 *
 *   index   looks in the deduplication index, the dead letters and the redrives.
 *   time    reads up to 100 segments that were stored from the time in the id on, if it has one.
 *   scan    reads up to 5,000 segments that the deduplication index no longer covers.
 *
 * An id that begins with a time was usually generated, so its search ends with the first way that finds a job.
 *
 * txns_start is the first offset of a partition that the deduplication index covers. The argument '(,)' is the range of all times.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    10,000 partitions of each queue, with the ids of 5,000 segments in each; stops after five seconds or at 20 jobs.
 * Raises:    QN400 for an empty id; QN403 as _tenant.
 */
CREATE OR REPLACE FUNCTION queen.locate_jobs_v1(p_transaction_id text, p_queue text DEFAULT NULL, p_tenant_id uuid DEFAULT NULL) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    c_partitions CONSTANT integer := 5000;
    c_max_jobs CONSTANT integer := 20;
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_time timestamptz := queen._id_time(p_transaction_id);
    v_hash bigint := hashtextextended(p_transaction_id COLLATE "C", 0);
    v_stop_at timestamptz := clock_timestamp() + interval '5 seconds';
    v_is_partial boolean := false;
    v_found text[]; -- references
    v_done uuid[] := '{}'; -- the partitions in which a job has been found
    v_way text;
    v_at bigint;
    r_candidate record;
BEGIN
    IF coalesce(p_transaction_id, '') = '' THEN
        PERFORM queen._raise('QN400', 'transactionId must not be empty', 'transactionId');
    END IF;
    -- Begin with the indexes that cover whole queues.
    SELECT coalesce(array_agg(i.reference), '{}'), coalesce(array_agg(i.partition_id) FILTER (WHERE i.partition_id IS NOT NULL), '{}')
    INTO v_found, v_done
    FROM (SELECT * FROM queen._indexed_jobs(v_tenant, p_queue, p_transaction_id) LIMIT c_max_jobs) i;
    IF EXISTS (SELECT FROM queen._named_queue(v_tenant, p_queue) q, queen._arrival_with_id(q.id, p_transaction_id)) THEN
        RETURN json_build_object('references', v_found, 'partial', false, 'next', NULL); -- no stored job has its id
    END IF;
    <<ways>>
    FOREACH v_way IN ARRAY '{index,time,scan}'::text[] LOOP
        CONTINUE WHEN v_way = 'time' AND v_time IS NULL;
        FOR r_candidate IN
            -- Most partitions of a queue with keys are small, and ruling them out here costs far less than a call.
            SELECT q.name AS queue, p.part, p.n, CASE
                -- A dead letter or a redrive has the hash of the id.
                WHEN v_way = 'index' AND (
                    (SELECT true FROM queen.log_dlq d
                     WHERE d.partition_id = (p.part).id AND hashtextextended(d.transaction_id, 0) = v_hash LIMIT 1)
                    OR (SELECT true FROM queen.log_redrives d WHERE d.origin_partition_id = (p.part).id AND d.origin_hash = v_hash LIMIT 1))
                THEN true
                -- This way has nothing to read, because the deduplication index covers no message, or all of them.
                WHEN (v_way = 'index' AND (p.part).settled AND (p.part).txns_start > (p.part).last_offset)
                    OR (v_way <> 'index' AND (p.part).txns_start <= (p.part).log_start) THEN false
                -- A settled partition with at most 100 messages is searched here, and any other needs the call.
                ELSE NOT (p.part).settled OR (p.part).last_offset - (p.part).log_start >= 100 OR (
                    SELECT true FROM queen.log_segments s
                    CROSS JOIN LATERAL queen._offsets_of_id(s.base_offset, s.end_offset, s.id_base,
                        s.transaction_ids, s.offsets, p_transaction_id)
                    WHERE s.partition_id = (p.part).id AND s.base_offset >= (p.part).log_start LIMIT 1)
                END AS may_have_it
            FROM (
                SELECT x.id, x.name FROM queen.queues x
                WHERE x.tenant_id = v_tenant AND x.deleted_at IS NULL AND (p_queue IS NULL OR x.name = p_queue)
                ORDER BY x.records_completions DESC, x.name OFFSET 0) q -- the queues of tasks first
            -- The partitions that were written last, and in a larger queue also those that were written first after the id's time.
            CROSS JOIN LATERAL (
                (SELECT x AS part, row_number() OVER (ORDER BY x.last_write_at DESC) AS n FROM queen.log_partitions x WHERE x.queue_id = q.id
                 ORDER BY x.last_write_at DESC LIMIT c_partitions)
                UNION ALL
                (SELECT x AS part, 0 AS n FROM queen.log_partitions x
                 WHERE queen._is_wide(q.id, c_partitions) AND x.queue_id = q.id AND x.last_write_at >= v_time - interval '1 second'
                 ORDER BY x.last_write_at LIMIT c_partitions)) p
        LOOP
            IF cardinality(v_found) >= c_max_jobs OR clock_timestamp() > v_stop_at THEN
                v_is_partial := true;
                EXIT ways;
            END IF;
            v_is_partial := v_is_partial OR r_candidate.n = c_partitions; -- the queue may have more partitions
            CONTINUE WHEN r_candidate.may_have_it IS NOT TRUE OR (r_candidate.part).id = ANY (v_done);
            v_at := CASE
                WHEN v_way = 'index'
                    THEN coalesce(queen._find_hashed((r_candidate.part).id, (r_candidate.part).log_start, p_transaction_id),
                        queen._find_failed((r_candidate.part).id, p_transaction_id, p_offset => NULL, p_stored => '(,)'))
                WHEN v_way = 'scan' THEN queen._scan_for_id(r_candidate.part, p_transaction_id, p_from => NULL, p_stored => '(,)',
                    p_below => (r_candidate.part).txns_start, p_segments => 5000)
                -- The way time.
                ELSE queen._scan_for_id(r_candidate.part, p_transaction_id, v_time, '(,)', (r_candidate.part).txns_start, 100) END;
            v_is_partial := v_is_partial
                OR (v_way = 'scan' AND v_at IS NULL AND (r_candidate.part).txns_start - (r_candidate.part).log_start > 5000);
            CONTINUE WHEN v_at IS NULL;
            v_done := v_done || (r_candidate.part).id;
            v_found := v_found || queen._encode_reference(r_candidate.queue, (r_candidate.part).name,
                p_transaction_id, nullif(v_at, -1), p_deliver_at => NULL); -- -1 is the offset of a timer's dead letter
        END LOOP;
        EXIT WHEN v_time IS NOT NULL AND v_found <> '{}';
    END LOOP;
    v_is_partial := v_is_partial AND (v_time IS NULL OR v_found = '{}'); -- a generated id has only one job
    RETURN json_build_object('references', v_found, 'partial', v_is_partial,
        'next', CASE WHEN v_is_partial THEN queen._page_cursor('places', 0, '', '') END); -- the first position of locate_jobs_v2
END $$;
COMMENT ON FUNCTION queen.locate_jobs_v1(text, text, uuid) IS
'Returns the references of up to 20 jobs that have an id, in all queues or in one. partial means that it could not examine '
'every partition; locate_jobs_v2 then continues from next.';

-- Returns the jobs with an id that are scheduled, arrivals or in job_ids, in one or all queues. The function is inlined.
CREATE OR REPLACE FUNCTION queen._indexed_jobs(p_tenant_id uuid, p_queue text, p_id text) RETURNS TABLE (reference text, partition_id uuid)
LANGUAGE sql STABLE AS $$
    SELECT queen._listed_timer(t) ->> 'reference', NULL::uuid
    FROM (SELECT x FROM queen.log_timers x WHERE hashtextextended(x.transaction_id, 0) = hashtextextended(p_id COLLATE "C", 0) OFFSET 0) u (t)
    WHERE (t).tenant_id = p_tenant_id AND (t).transaction_id = p_id AND (p_queue IS NULL OR (t).queue = p_queue)
    UNION ALL
    SELECT found.*
    FROM (
        SELECT n.id, p_queue FROM queen._named_queue(p_tenant_id, p_queue) n
        UNION ALL
        SELECT x.id, x.name FROM queen.queues x WHERE p_queue IS NULL AND x.tenant_id = p_tenant_id AND x.deleted_at IS NULL
    ) q (id, name)
    CROSS JOIN LATERAL (
        SELECT queen._arrival_reference(q.name, a), NULL::uuid FROM queen._arrival_with_id(q.id, p_id) a
        UNION ALL
        SELECT queen._encode_reference(q.name, queen._partition_name(k.partition_id), p_id, k."offset", p_deliver_at => NULL), k.partition_id
        FROM (SELECT * FROM queen.job_ids x WHERE x.hash = queen._id_hash(q.id, p_id) OFFSET 0) k
        WHERE queen._has_job(k.partition_id, k."offset") AND queen._partition_name(k.partition_id) IS NOT NULL) found
$$;
