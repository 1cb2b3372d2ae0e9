/*
 * Returns a page of an export. Every record has its stored payload as a string, and within a partition the oldest come
 * first, so that pushing them in this order restores it. A cursor begins with the time of the first page, in microseconds.
 * The member topics lists the page's queues that have numbered partitions.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    500 records and about 10 MB of payloads, or one larger segment; otherwise as the search of each kind.
 * Raises:    QN400 for an invalid kind, filter or cursor; QN404 for an unknown queue; QN403 for another tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_export_v1(
    p_kind text, p_filter jsonb DEFAULT '{}', p_after text DEFAULT NULL, p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    -- For example, 1785402000000000_WyJk... has that time, and after the underscore the cursor of the search.
    v_cursor text[] := regexp_match(p_after, '^([0-9]{1,16})_(.+)$');
    v_began bigint := coalesce(v_cursor[1]::bigint, (extract(epoch FROM clock_timestamp()) * 1000000)::bigint);
    v_to timestamptz := least(queen._filter_time(p_filter, 'to'), timestamptz 'epoch' + v_began * interval '1 microsecond');
    r_page record;
BEGIN
    IF p_after IS NOT NULL AND v_cursor IS NULL THEN
        PERFORM queen._raise('QN400', 'after is not a cursor of this export', 'after');
    END IF;
    CASE p_kind
        WHEN 'messages' THEN r_page := queen._export_messages(v_tenant, p_filter, v_to, v_cursor[2]);
        WHEN 'dlq' THEN r_page := queen._export_dead_letters(v_tenant, p_filter, v_to, v_cursor[2]);
        -- The time of a job changes when it finishes, so a fixed end would leave out those that finish during the export.
        WHEN 'jobs' THEN r_page := queen._export_jobs(v_tenant, p_filter, v_cursor[2]);
        ELSE PERFORM queen._raise('QN400', 'p_kind must be messages, dlq or jobs', 'p_kind');
    END CASE;
    RETURN json_build_object('records', r_page.records, 'next', v_began || '_' || r_page.next, 'topics', ARRAY(
        SELECT u.name FROM (SELECT DISTINCT r ->> 'queue' FROM unnest(r_page.records) r) u (name)
        WHERE (SELECT q.numbered_partitions > 0 FROM queen.queues q
               WHERE q.id = (SELECT n.id FROM queen._named_queue(v_tenant, u.name) n))));
END $$;
COMMENT ON FUNCTION queen.log_export_v1(text, jsonb, text, uuid) IS
'Returns a page of the messages, dead letters or jobs that match a filter, with their whole payloads, keys and headers.';

-- Returns a page of an export of messages.
CREATE OR REPLACE FUNCTION queen._export_messages(
    p_tenant_id uuid, p_filter jsonb, p_to timestamptz, p_after text, OUT records json[], OUT next text
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    -- -1 means that there is no such bound.
    v_first bigint := nullif((p_filter ->> 'firstOffset')::bigint, -1);
    v_last bigint := nullif((p_filter ->> 'lastOffset')::bigint, -1);
    v_page json := queen.log_search_messages_v1(
        p_queue => p_filter ->> 'queue', p_partition => p_filter ->> 'partition', p_transaction_id => p_filter ->> 'transactionId',
        p_key => p_filter ->> 'key', p_text => p_filter ->> 'text', p_match => (p_filter ->> 'match')::json,
        p_message_id => (p_filter ->> 'messageId')::uuid, p_from => queen._filter_time(p_filter, 'from'), p_to => p_to,
        p_offset => coalesce(v_first, CASE WHEN v_last IS NOT NULL THEN 0 END),
        p_order => 'oldest', p_limit => 500, p_after => p_after, p_tenant_id => p_tenant_id);
BEGIN
    records := ARRAY(
        SELECT m.message FROM json_array_elements(v_page -> 'messages') m (message)
        WHERE v_last IS NULL OR (m.message ->> 'offset')::bigint <= v_last);
    IF cardinality(records) = json_array_length(v_page -> 'messages') THEN -- otherwise the page has passed lastOffset
        next := v_page ->> 'next';
    END IF;
END $$;

-- Returns a page of an export of dead letters, in the order of a redrive. Only an empty page ends the export.
CREATE OR REPLACE FUNCTION queen._export_dead_letters(
    p_tenant_id uuid, p_filter jsonb, p_to timestamptz, p_after text, OUT records json[], OUT next text
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    c_max_bytes CONSTANT integer := 4 * 1024 * 1024;
    r_filter queen._dead_letter_filter := queen._letter_filter(p_tenant_id, p_filter ->> 'queue', p_filter ->> 'consumerGroup',
        p_filter ->> 'partition', p_filter ->> 'transactionId', p_filter ->> 'error', queen._filter_time(p_filter, 'from'), p_to,
        p_filter ->> 'signature');
    -- The name of this cursor is the time of the previous dead letter, and its subname the id.
    r_after record := queen._parse_page('dlq', '{dlq}', 1, p_after);
    v_bytes bigint := 0;
    v_record json;
    r_letter record;
BEGIN
    IF r_filter.queue IS NOT NULL THEN -- an empty export of a misspelled queue would pass for a backup
        PERFORM queen._find_queue(r_filter.queue, p_tenant_id);
    END IF;
    PERFORM queen._check_error_filter(p_tenant_id, r_filter.queue, r_filter.error);
    records := '{}';
    -- A loop, so that no payload is read after the page is full.
    FOR r_letter IN
        SELECT b.id, b.failed_at
        FROM queen._dead_letter_page(r_filter, 500, p_newest_first => false,
            p_after_failed_at => r_after.name::timestamptz, p_after_id => r_after.subname::uuid) b
    LOOP
        v_record := queen._exported_dead_letter(r_letter.id);
        records := records || v_record;
        next := queen._page_cursor('dlq', 0, queen._utc(r_letter.failed_at), r_letter.id::text);
        v_bytes := v_bytes + octet_length(v_record::text);
        EXIT WHEN v_bytes > c_max_bytes;
    END LOOP;
END $$;

-- Returns the record of a dead letter in an export.
CREATE OR REPLACE FUNCTION queen._exported_dead_letter(p_id uuid) RETURNS json
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT json_build_object('queue', (SELECT q.name FROM queen.queues q WHERE q.id = p.queue_id), 'partition', p.name,
            'partitionId', p.id, 'offset', d."offset", 'transactionId', d.transaction_id, 'key', d.key, 'headers', d.headers::json,
            'traceId', d.trace_id, 'producerSub', d.producer_sub, 'deadLetterId', d.id, 'consumerGroup', d.consumer_group,
            'errorMessage', d.error, 'stack', d.stack, 'retryCount', d.retry_count, 'failedAt', queen._utc_ms(d.failed_at),
            'payload', d.payload)
        FROM queen.log_dlq d CROSS JOIN LATERAL (SELECT * FROM queen.log_partitions x WHERE x.id = d.partition_id OFFSET 0) p
        WHERE d.id = p_id);
END $$;

-- Returns a page of an export of jobs.
CREATE OR REPLACE FUNCTION queen._export_jobs(p_tenant_id uuid, p_filter jsonb, p_after text, OUT records json[], OUT next text)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_filter queen._job_filter := queen._parse_job_filter(p_tenant_id, p_filter,
        '{scheduled,pending,running,retrying,dead_letter,canceled,completed}');
    v_runs queen._job_run[];
BEGIN
    PERFORM queen._refuse_encrypted_filter(r_filter);
    r_filter.purpose := 'export';
    r_filter.reads_payloads := true;
    r_filter.returns_payloads := true;
    r_filter.max_jobs := 500;
    r_filter.budget := 10000;
    v_runs := ARRAY(SELECT s FROM queen._select_jobs(r_filter, (queen._parse_job_cursor('job export', p_after)).start) s);
    records := ARRAY(
        SELECT queen._exported_job(j.job)::json
        FROM unnest(v_runs) u, queen._found_jobs(r_filter, u.queue, u.consumer_group, u.partition_id, u.name, u.state, u.offsets) j
        ORDER BY u.phase, u.queue COLLATE "C", u.consumer_group COLLATE "C",
            queen._sorted_name(u.name, j.job ->> 'partition') COLLATE "C", j.at);
    IF v_runs[cardinality(v_runs)].state IS NULL THEN -- the last row is a position, so more may follow
        next := queen._job_cursor('job export', v_runs[cardinality(v_runs)], p_before => NULL);
    END IF;
END $$;

-- Adds to an element of a list what only its timer, dead letter or message has.
CREATE OR REPLACE FUNCTION queen._exported_job(p_job jsonb) RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_offset bigint := (p_job ->> 'offset')::bigint;
    v_headers text := p_job ->> 'headers';
    r_letter record;
    v_key text;
BEGIN
    SELECT d.key, d.error, d.stack INTO r_letter FROM queen.log_dlq d
    WHERE d.id = (p_job ->> 'deadLetterId')::uuid AND d."offset" = v_offset;
    IF FOUND THEN
        v_key := r_letter.key;
    ELSIF p_job ->> 'state' = 'scheduled' THEN
        v_key := queen._message_key(v_headers); -- a timer has the key of its message among its headers
        v_headers := queen._fired_headers(v_headers);
    ELSE
        SELECT s.keys[queen._frame_position(s, v_offset)] INTO v_key
        FROM queen._segment_at((p_job ->> 'partitionId')::uuid, v_offset) s;
    END IF;
    RETURN p_job - '{envelope,payloadPreview,lastError}'::text[] || jsonb_build_object('key', v_key, 'headers', v_headers::jsonb,
        'errorMessage', coalesce(r_letter.error, p_job ->> 'lastError'), 'stack', r_letter.stack,
        'state', CASE WHEN p_job ? 'postponed' THEN 'postponed' ELSE p_job ->> 'state' END);
END $$;
