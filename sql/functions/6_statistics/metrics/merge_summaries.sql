-- Merges several {avg, min, max, last} summaries into one. The input is ordered oldest first; p_counts weights the
-- averages.
CREATE OR REPLACE FUNCTION queen._merge_summaries(
    p_summaries jsonb[],
    p_counts bigint[]
) RETURNS json
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT json_build_object(
        'avg', sum((l.summary ->> 'avg')::float8 * l.samples)
            / nullif(sum(l.samples) FILTER (WHERE l.summary ? 'avg'), 0),
        'min', min((l.summary ->> 'min')::float8),
        'max', max((l.summary ->> 'max')::float8),
        'last', (array_agg((l.summary ->> 'last')::float8 ORDER BY l.ord DESC) FILTER (WHERE l.summary ? 'last'))[1])
    FROM unnest(p_summaries, p_counts) WITH ORDINALITY l (summary, samples, ord)
$$;
COMMENT ON FUNCTION queen._merge_summaries(jsonb[], bigint[]) IS
'Merges several {avg, min, max, last} summaries into one.';

-- Merges the metrics of several rows of system_metrics, which are ordered oldest first.
CREATE OR REPLACE FUNCTION queen._merge_samples(p_metrics jsonb[], p_counts bigint[]) RETURNS json
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT json_build_object(
        'cpu', json_build_object(
            'user_us', queen._merge_summaries(array_agg(m #> '{cpu,user_us}'), p_counts),
            'system_us', queen._merge_summaries(array_agg(m #> '{cpu,system_us}'), p_counts)),
        'memory', json_build_object(
            'rss_bytes', queen._merge_summaries(array_agg(m #> '{memory,rss_bytes}'), p_counts)),
        'database', json_build_object(
            'pool_size', queen._merge_summaries(array_agg(m #> '{database,pool_size}'), p_counts),
            'pool_idle', queen._merge_summaries(array_agg(m #> '{database,pool_idle}'), p_counts),
            'pool_active', queen._merge_summaries(array_agg(m #> '{database,pool_active}'), p_counts)),
        'threadpool', NULL,
        'uptime_seconds', queen._merge_summaries(array_agg(m -> 'uptime_seconds'), p_counts),
        'shared_state', json_build_object('enabled', false))
    FROM unnest(p_metrics) m
$$;
