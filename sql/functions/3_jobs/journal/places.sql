-- Returns the partition id under which the signals of delayed jobs are stored, and their timers are watched. In place of an
-- offset, such a job has its _job_hash.
CREATE OR REPLACE FUNCTION queen._timer_place() RETURNS uuid
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT '00000000-0000-0000-0000-000000000000'::uuid
$$;

/*
 * Returns where the signals of a job are stored, as an entry that has only partition_id, offset and number:
 *
 *   A job with a message            its journal, and the number 0
 *   A delayed job or an arrival     _timer_place, its _job_hash, and the number 0
 *   A timer that could not fire     the partition of its dead letter, the offset -1, and a hash of the dead letter's id
 *
 * Raises:    QN404 for a job that is not found.
 */
CREATE OR REPLACE FUNCTION queen._signal_place(p_tenant_id uuid, r_status queen.job_row_v2) RETURNS queen.job_journal
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_place queen.job_journal;
BEGIN
    IF r_status.state = 'unknown' THEN
        PERFORM queen._raise('QN404', 'the job was not found; it may have been deleted', 'reference');
    END IF;
    r_place.number := 0;
    IF r_status.partition_id IS NULL THEN
        r_place.partition_id := queen._timer_place();
        r_place."offset" := queen._job_hash(p_tenant_id, r_status.queue, r_status.partition, r_status.transaction_id);
    ELSIF r_status."offset" IS NULL THEN
        r_place.partition_id := r_status.partition_id;
        r_place."offset" := -1;
        r_place.number := hashtext(r_status.dead_letter_id::text COLLATE "C");
    ELSE
        SELECT k.partition_id, k."offset" INTO r_place.partition_id, r_place."offset"
        FROM queen._journal_of(r_status.partition_id, r_status."offset") k;
    END IF;
    RETURN r_place;
END $$;

-- Returns 128 bits of a hash of a text.
CREATE OR REPLACE FUNCTION queen._hash_uuid(p_text text) RETURNS uuid
LANGUAGE sql STABLE AS $$
    SELECT encode(substr(sha256(convert_to(p_text, 'UTF8')), 1, 16), 'hex')::uuid
$$;
