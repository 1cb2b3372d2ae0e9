-- A debounced job keeps its first id, so the ids of later requests are in no partition. To recognize a request that a client
-- repeats, the namespace regent.jobs keeps its reference for ten minutes. Returns the key of that row, or NULL unless the job
-- is debounced and its id is generated.
CREATE OR REPLACE FUNCTION queen._debounce_request_key(p_queue text, p_timer_key text, p_id text) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN queen._is_debounced(p_timer_key) AND queen._reserved_number(p_queue, p_id) IS NOT NULL
        THEN concat('debounced/', p_id, '/', hashtextextended(p_timer_key COLLATE "C", 0)) END
$$;
