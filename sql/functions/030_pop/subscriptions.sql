-- Resolves subscription arguments to a mode (all, new or timestamp) and a time. Queue mode is always all. An unparsable
-- time raises QN400.
CREATE OR REPLACE FUNCTION queen._subscription(
    p_group text,
    p_mode text,
    p_from text,
    OUT mode text,
    OUT since timestamptz
)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    mode := 'all';
    since := 'epoch';
    IF p_group COLLATE "C" = '__QUEUE_MODE__' THEN
        RETURN;
    END IF;
    IF coalesce(btrim(p_from), '') <> '' AND lower(btrim(p_from)) <> 'now' THEN
        BEGIN
            since := p_from::timestamptz;
            mode := 'timestamp';
            RETURN;
        EXCEPTION WHEN data_exception THEN
            PERFORM queen._raise('QN400', 'subscriptionFrom is not a valid time', 'subscriptionFrom');
        END;
    ELSIF lower(btrim(p_from)) = 'now' OR lower(btrim(p_mode)) IN ('new', 'new-only', 'new_only', 'newonly') THEN
        mode := 'new';
    END IF;
    IF mode = 'new' THEN
        since := clock_timestamp();
    END IF;
END $$;
REVOKE ALL ON FUNCTION queen._subscription(text, text, text) FROM PUBLIC;

-- Returns the initial cursor of a partition: before the log start (all), at the head (new), or before the first segment
-- written at or after p_since (timestamp). Returns NULL if the partition does not exist.
CREATE OR REPLACE FUNCTION queen._seed_cursor(
    p_partition_id uuid,
    p_mode text,
    p_since timestamptz
) RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_head queen.partition_head;
BEGIN
    SELECT * INTO r_head FROM queen.partition_head h WHERE h.id = p_partition_id;
    RETURN CASE p_mode
        WHEN 'all' THEN greatest(r_head.log_start - 1, -1)
        WHEN 'new' THEN r_head.head_offset
        ELSE coalesce((
            SELECT s.base_offset - 1
            FROM queen.log_segments s
            WHERE s.partition_id = p_partition_id AND s.base_offset >= r_head.log_start AND s.created_at >= p_since
            ORDER BY s.base_offset
            LIMIT 1), r_head.head_offset)
    END;
END $$;
REVOKE ALL ON FUNCTION queen._seed_cursor(uuid, text, timestamptz) FROM PUBLIC;
