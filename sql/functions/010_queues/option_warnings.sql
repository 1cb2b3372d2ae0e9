-- Returns a warning for each validated option that does not have the effect its value suggests, or NULL.
CREATE OR REPLACE FUNCTION queen._option_warnings(p_options jsonb) RETURNS jsonb
LANGUAGE sql IMMUTABLE AS $$
    SELECT jsonb_agg(w.text ORDER BY o.key COLLATE "C")
    FROM queen._option_catalog() o,
        LATERAL (SELECT p_options -> o.key) v (value),
        LATERAL (SELECT CASE
            WHEN o.key = 'retryDelay' THEN 'retryDelay is stored but not enforced; use retryBackoffMs'
            WHEN o.key = 'ttl' THEN 'ttl is stored but not enforced; use retentionSeconds'
            WHEN o.key IN ('maxSize', 'priority') THEN o.key || ' is stored but not enforced'
            WHEN o.key = 'leaseTime' AND v.value <= '0' THEN format('leaseTime %s acts as 60', v.value)
            WHEN v.value < '0' THEN format('%s %s acts as 0', o.key, v.value)
            WHEN v.value > to_jsonb(o.clamp_above) THEN format('%s %s acts as %s', o.key, v.value, o.clamp_above)
        END) w (text)
    WHERE jsonb_typeof(v.value) = 'number' AND v.value <> o.default_value AND w.text IS NOT NULL
$$;
REVOKE ALL ON FUNCTION queen._option_warnings(jsonb) FROM PUBLIC;
