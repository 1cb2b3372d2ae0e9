/*
 * Purpose:     where each group of a call ends among its items (from 1): the running sums of the counts.
 * Locks:       none.  Isolation: any.  Volatility: IMMUTABLE.
 * Bounds:      one pass; a loop, which costs less than setting up a window does.  Idempotency: yes.  Raises: nothing.
 * Source:      design 4 (set face).
 */
CREATE OR REPLACE FUNCTION queen._running_sums(p_counts integer[]) RETURNS integer[]
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
BEGIN
    FOR i IN 2 .. cardinality(p_counts) LOOP
        p_counts[i] := p_counts[i - 1] + p_counts[i];
    END LOOP;
    RETURN p_counts;
END $$;
REVOKE ALL ON FUNCTION queen._running_sums(integer[]) FROM PUBLIC;
