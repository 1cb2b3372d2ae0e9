/*
 * Encodes a pagination cursor: mode (n: by name, t: by time), checksum, queue id, safe time of the first page, and
 * the time and name of the last partition returned. Times are in microseconds. The checksum detects truncated or
 * edited cursors. A cursor's safe time can only lower that of the response.
 *
 * For example: t|CHECKSUM|QUEUE_ID|1767225595000000|1767225600000000|orders-7. safe_time.sql defines the safe time.
 *
 * Bounds:    400 characters.
 */
CREATE OR REPLACE FUNCTION queen._changed_cursor(
    p_mode text,
    p_queue_id uuid,
    p_safe_time timestamptz,
    p_at timestamptz,
    p_name text
) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT concat_ws('|', p_mode, left(md5(p_mode || b.body), 8), b.body)
    FROM (SELECT concat_ws('|', p_queue_id, queen._micros(p_safe_time), queen._micros(p_at), p_name) AS body) b
$$;

-- Decodes a pagination cursor. mode is NULL if the cursor is invalid.
CREATE OR REPLACE FUNCTION queen._parse_changed_cursor(
    p_cursor text,
    OUT mode text,
    OUT queue_id text,
    OUT safe_time timestamptz,
    OUT at timestamptz,
    OUT name text
)
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE AS $$
DECLARE
    v_part text[];
BEGIN
    -- The groups are 1 mode, 2 checksum, 3 all of the rest, 4 queue id, 5 safe time, 6 time and 7 name.
    v_part := CASE WHEN char_length(p_cursor) <= 400 THEN
        regexp_match(p_cursor, E'^([nt])\\|([0-9a-f]{8})\\|(([0-9a-f-]{36})\\|(\\d{1,16})\\|(\\d{1,16})\\|(.*))$') END;
    IF v_part[2] = left(md5(v_part[1] || v_part[3]), 8) THEN
        mode := v_part[1];
        queue_id := v_part[4];
        safe_time := 'epoch'::timestamptz + v_part[5]::bigint * interval '1 microsecond';
        at := 'epoch'::timestamptz + v_part[6]::bigint * interval '1 microsecond';
        name := v_part[7];
    END IF;
END $$;

-- Returns microseconds since the epoch, or 0 for earlier times.
CREATE OR REPLACE FUNCTION queen._micros(p_at timestamptz) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT (extract(epoch FROM greatest(queen._clamp_time(p_at), 'epoch'::timestamptz)) * 1000000)::bigint
$$;
