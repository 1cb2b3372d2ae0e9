-- Adding entries to a journal, and its limits: 10,000 entries, 1 MiB for a value, and 16 MiB for all values.

-- Returns the size of a value before its encryption. An envelope has some 200 bytes of its own, and is in base64.
-- It subtracts 300 so as not to overestimate, and four characters of base64 hold three bytes.
CREATE OR REPLACE FUNCTION queen._value_bytes(p_value text, p_encrypted boolean) RETURNS integer
LANGUAGE sql IMMUTABLE AS $$
    SELECT coalesce(CASE WHEN p_encrypted THEN greatest(octet_length(p_value) - 300, 0) / 4 * 3 ELSE octet_length(p_value) END, 0)
$$;

-- Returns the number of entries that a journal can have.
CREATE OR REPLACE FUNCTION queen._max_entries() RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 10000
$$;

-- Raises QN400 for an invalid name of an entry.
CREATE OR REPLACE FUNCTION queen._check_entry_name(p_name text) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_name = '' OR queen._is_bad_name(p_name) THEN
        PERFORM queen._raise('QN400', 'name must have 1 to 255 characters and no control character', 'name');
    END IF;
END $$;

/*
 * Returns a completed entry with the value of a step or signal. null reveals nothing, so it needs no encryption.
 *
 * Raises:    QN400 for an invalid name or value; QN409 with detail value for plaintext on an encrypted queue; QN413.
 */
CREATE OR REPLACE FUNCTION queen._value_entry(p_kind text, p_name text, p_value json, p_encrypted boolean) RETURNS queen.job_journal
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_entry queen.job_journal;
BEGIN
    r_entry.kind := p_kind;
    r_entry.name := p_name;
    r_entry.state := 'completed';
    r_entry.value := p_value;
    r_entry.encrypted := p_encrypted AND json_typeof(p_value) <> 'null';
    IF p_name = '' OR queen._is_bad_name(p_name) THEN
        PERFORM queen._check_entry_name(p_name);
    ELSIF p_value IS NULL THEN
        PERFORM queen._raise('QN400', 'value must not be null; write the JSON null', 'value');
    ELSIF r_entry.encrypted AND NOT queen._are_envelopes(ARRAY[r_entry.value]) THEN
        PERFORM queen._raise('QN409', format('the queue is encrypted, so a %s in a transaction must have the value null', p_kind), 'value');
    ELSIF queen._value_bytes(r_entry.value, r_entry.encrypted) > 1048576 THEN
        PERFORM queen._raise('QN413', format('the value of %s %s is larger than 1 MiB', p_kind, to_json(p_name)), 'value');
    ELSIF strpos(r_entry.value, E'\\u') > 0 THEN -- only an escape can be an unpaired surrogate
        PERFORM queen._check_surrogates(ARRAY[p_value]);
    END IF;
    RETURN r_entry;
END $$;

-- Returns the place of an entry among the calls of its job's function. The function is inlined, and job_journal_call_idx has its result.
CREATE OR REPLACE FUNCTION queen._call_of(r_entry queen.job_journal) RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT coalesce(r_entry.call_number, r_entry.position)
$$;

/*
 * Returns the call_number of a new entry. p_call is the worker's count of the function's calls, or 0 if the caller has none,
 * and then the entry follows all others. A signal or a value of the mailbox is no call, so it shares the number of the last
 * one. A patch shares that of the call before p_call.
 *
 * Raises:    QN400 for an invalid p_call.
 */
CREATE OR REPLACE FUNCTION queen._call_number(p_partition_id uuid, p_offset bigint, p_kind text, p_call integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF (p_call BETWEEN 0 AND 1000000) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'call must be from 0 to 1000000', 'call');
    ELSIF p_call > 0 THEN
        RETURN p_call - (p_kind = 'patch')::integer; -- one less for a patch
    END IF;
    -- The highest number so far, plus 1 unless the entry is sent to the job.
    RETURN (NOT queen._is_sent(p_kind))::integer + coalesce((
        SELECT queen._call_of(e) FROM queen.job_journal e
        WHERE e.partition_id = p_partition_id AND e."offset" = p_offset AND e.position > 0
        ORDER BY queen._call_of(e) DESC LIMIT 1), 0);
END $$;

/*
 * Returns an entry as the next one of a journal. p_bytes is the size of its value.
 *
 * Positions are in the order of writing. Each entry has the totals up to itself, so the limits need no count and no lock.
 * Concurrent entries miss each other, which an occasional count corrects.
 */
CREATE OR REPLACE FUNCTION queen._next_entry(p_partition_id uuid, p_offset bigint, r_entry queen.job_journal, p_bytes integer)
RETURNS queen.job_journal
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    SELECT e.position, e.total_bytes INTO r_entry.position, r_entry.total_bytes FROM queen.job_journal e
    WHERE e.partition_id = p_partition_id AND e."offset" = p_offset AND e.position > 0
    ORDER BY e.position DESC LIMIT 1;
    -- Count at every hundredth entry, and for a value of more than 16 KiB. The step's own earlier row is about to be replaced.
    IF r_entry.position % 100 = 0 OR p_bytes > 16384 THEN
        SELECT greatest(r_entry.position, count(*)), greatest(r_entry.total_bytes, sum(queen._value_bytes(e.value, e.encrypted)))
        INTO r_entry.position, r_entry.total_bytes FROM queen.job_journal e
        WHERE e.partition_id = p_partition_id AND e."offset" = p_offset AND e.position > 0
          AND (e.kind, e.name) <> ('step', r_entry.name);
    END IF;
    r_entry.partition_id := p_partition_id;
    r_entry."offset" := p_offset;
    r_entry.position := coalesce(r_entry.position, 0) + 1;
    r_entry.total_bytes := coalesce(r_entry.total_bytes, 0) + p_bytes;
    r_entry.created_at := coalesce(r_entry.created_at, clock_timestamp());
    r_entry.number := coalesce(r_entry.number, 0);
    r_entry.encrypted := r_entry.encrypted IS TRUE;
    RETURN r_entry;
END $$;

-- Raises QN413 if a new entry, whose value has p_bytes, exceeds the limits of a journal.
CREATE OR REPLACE FUNCTION queen._check_journal_size(r_entry queen.job_journal, p_bytes integer) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF r_entry.position > queen._max_entries() THEN
        PERFORM queen._raise('QN413', 'the job has more than 10000 steps, waits, signals and spawns; move work to child jobs', 'name');
    ELSIF p_bytes > 0 AND r_entry.total_bytes > 16777216 THEN
        PERFORM queen._raise('QN413', 'the values of the job''s steps and signals have more than 16 MiB in all', 'value');
    END IF;
END $$;

/*
 * Adds a wait, signal, spawn or patch to a journal, and reports whether it is new. p_bytes is the size of its value, and p_call is
 * as in _call_number.
 *
 * Locks:     the new row. It waits for a transaction that is adding the same one.
 * Raises:    QN400 for an invalid p_call; QN413 if the journal is full.
 */
CREATE OR REPLACE FUNCTION queen._add_entry(
    p_partition_id uuid, p_offset bigint, r_entry queen.job_journal, p_bytes integer, p_call integer
)
RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    r_entry := queen._next_entry(p_partition_id, p_offset, r_entry, p_bytes);
    INSERT INTO queen.job_journal (partition_id, "offset", created_at, ended_at, until, number, position, total_bytes, encrypted,
        reopened, kind, name, state, error, value, call_number)
    VALUES (r_entry.partition_id, r_entry."offset", r_entry.created_at, r_entry.ended_at, r_entry.until,
        r_entry.number, r_entry.position, r_entry.total_bytes, r_entry.encrypted,
        false, -- reopened
        r_entry.kind, r_entry.name, r_entry.state, r_entry.error, r_entry.value,
        queen._call_number(p_partition_id, p_offset, r_entry.kind, p_call))
    ON CONFLICT DO NOTHING;
    IF NOT FOUND THEN
        -- The entry exists. If it has not ended and is from release 9, it has no call_number, so give it one. Its position would
        -- count instead, which includes signals, and so could exceed the numbers of the next calls.
        UPDATE queen.job_journal e SET call_number = p_call
        WHERE p_call > 0 AND e.partition_id = p_partition_id AND e."offset" = p_offset
          AND e.kind = r_entry.kind AND e.name = r_entry.name
          AND e.number = r_entry.number AND (e.call_number IS NULL AND e.state IN ('waiting', 'started')) IS TRUE;
        RETURN false;
    END IF;
    PERFORM queen._check_journal_size(r_entry, p_bytes);
    RETURN true;
END $$;

-- Adds an entry with the position 0, which no list shows, unless it exists. Above READ COMMITTED, it raises 40001 if the snapshot
-- lacks an existing one.
CREATE OR REPLACE FUNCTION queen._add_unlisted_entry(p_partition_id uuid, p_offset bigint, p_kind text, p_name text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.job_journal (partition_id, "offset", created_at, number, position, total_bytes, encrypted, reopened, kind, name, state)
    VALUES (p_partition_id, p_offset, clock_timestamp(),
        0, 0, 0, false, false, -- number, position, total_bytes, encrypted, reopened
        p_kind, p_name, 'started')
    ON CONFLICT DO NOTHING;
END $$;

-- Returns an entry, or no row. The function is inlined.
CREATE OR REPLACE FUNCTION queen._entry(p_partition_id uuid, p_offset bigint, p_kind text, p_name text, p_number integer)
RETURNS SETOF queen.job_journal
LANGUAGE sql STABLE AS $$
    SELECT * FROM queen.job_journal e
    WHERE e.partition_id = p_partition_id AND e."offset" = p_offset AND e.kind = p_kind COLLATE "C" AND e.name = p_name COLLATE "C"
      AND e.number = p_number
    OFFSET 0
$$;
