-- The task whose name is another's followed by .on_cancel gets a job for each canceled job that has a journal. A cancellation
-- requests a check with the name on_cancel, which waits for the handler to stop. It goes on watching the canceled job until the
-- hook's job has ended, so that retention keeps the journal.

/*
 * Requests that check for canceled offsets, if their task has the hook. A job that is leased may yet record its first step.
 * p_group is empty for all groups.
 *
 * Bounds:    the offsets.
 */
CREATE OR REPLACE FUNCTION queen._request_cancel_hooks(p_queue_id uuid, p_partition_id uuid, p_group text, p_offsets int8multirange)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_group text := (SELECT queen._task_group(q.id) FROM queen.queues q WHERE q.id = p_queue_id AND queen._has_hook(q, '.on_cancel'));
BEGIN
    IF p_group IN ('', v_group) AND v_group IS NOT NULL THEN
        INSERT INTO queen.job_checks (partition_id, "offset", name, watched_id, watched_offset)
        SELECT k.partition_id, k."offset", 'on_cancel', p_partition_id, o.at
        FROM queen._each_offset(p_offsets) o CROSS JOIN LATERAL queen._journal_of(p_partition_id, o.at) k
        WHERE queen._has_begun(k) OR o.at <= (queen._job_delivery(p_partition_id, v_group, o.at)).batch_end;
    END IF;
END $$;

-- Reports whether a journal has a step, wait or spawn.
CREATE OR REPLACE FUNCTION queen._has_begun(k queen._journal_key) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM queen.job_journal e
        WHERE e.partition_id = k.partition_id AND e."offset" = k."offset" AND e.kind <> 'signal');
END $$;

-- Returns the status of the job of a journal, which is that of its latest message, or NULL fields if that has been deleted.
CREATE OR REPLACE FUNCTION queen._latest_status(p_partition_id uuid, p_offset bigint) RETURNS queen.job_row_v2
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT j FROM queen._journal_messages(p_partition_id, p_offset) m
        CROSS JOIN LATERAL queen._owner(m.partition_id) o
        CROSS JOIN LATERAL queen._message_jobs(m.partition_id, m.at, NULL, queen._task_group(o.queue_id), clock_timestamp()) j
        WHERE (SELECT true FROM queen.log_redrives x
            WHERE x.origin_partition_id = m.partition_id AND x.origin_offset = m.at LIMIT 1) IS NULL
        LIMIT 1);
END $$;

/*
 * Enqueues the job of the hook once a job is canceled, and returns the next request, or NULL fields. The journal gets an entry
 * with that job's reference, so that a further request enqueues nothing. Its position 0 keeps it out of all lists.
 */
CREATE OR REPLACE FUNCTION queen._check_cancellation(k queen.job_checks) RETURNS queen.job_checks
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    j queen.job_row_v2 := queen._latest_status(k.partition_id, k."offset");
    r_queue queen.queues := (SELECT q FROM queen.queues q WHERE q.id = (SELECT o.queue_id FROM queen._owner(j.partition_id) o));
    v_hook text := (SELECT e.value::json #>> '{}' FROM queen._entry(k.partition_id, k."offset", 'hook', k.name, 0) e);
BEGIN
    k.watched_id := j.partition_id;
    k.watched_offset := j."offset";
    IF j.state = 'canceling' THEN
        RETURN k;
    ELSIF (j.state = 'canceled' AND queen._has_hook(r_queue, '.on_cancel')
        AND queen._has_begun(ROW(k.partition_id, k."offset"))) IS NOT TRUE THEN
        RETURN NULL;
    ELSIF v_hook IS NULL THEN
        INSERT INTO queen.job_journal (partition_id, "offset", created_at, number, position, total_bytes, encrypted,
            reopened, kind, name, state, value)
        SELECT k.partition_id, k."offset", clock_timestamp(), 0, 0, 0, false, false, 'hook', k.name, 'completed',
            to_json(queen._enqueue_hook(r_queue, '.on_cancel', gen_random_uuid(),
                queen._encode_reference(r_queue.name, queen._partition_name(j.partition_id),
                    queen._id_at(j.partition_id, 0, j."offset"), j."offset", NULL),
                s.payloads[f.i], s.headers[f.i], '{}'))
        FROM queen._segment_at(j.partition_id, j."offset") s, queen._frame_position(s, j."offset") f (i);
    ELSIF (queen._job_status(r_queue.tenant_id, v_hook, NULL)).state IN ('completed', 'canceled', 'unknown') THEN
        RETURN NULL;
    END IF;
    k.due_at := k.due_at + interval '1 minute';
    RETURN k;
END $$;
