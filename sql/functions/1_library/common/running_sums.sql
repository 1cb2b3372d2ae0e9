-- Returns the running sums of p_counts, that is, the 1-based position of each group's last item. A loop is cheaper
-- here than setting up a window function.
CREATE OR REPLACE FUNCTION queen._running_sums(p_counts integer[]) RETURNS integer[]
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
BEGIN
    FOR i IN 2 .. cardinality(p_counts) LOOP
        p_counts[i] := p_counts[i - 1] + p_counts[i];
    END LOOP;
    RETURN p_counts;
END $$;
