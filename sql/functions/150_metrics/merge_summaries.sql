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
