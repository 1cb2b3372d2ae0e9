-- Does what _pop does for a list that includes the id of the queue, which stands for its arrivals.
--
-- p_listed_at has the time at which each element of p_ids became ready. The result is NULL or empty if nothing is delivered.
CREATE OR REPLACE FUNCTION queen._pop_with_arrivals(r_pop queen._pop_request, p_ids uuid[], p_listed_at timestamptz[])
RETURNS queen.slice_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_slices queen.slice_row[];
    v_queue_position integer;
    v_wanted integer := 0; -- how many arrivals this pop expects to take
    v_moved_to uuid[];
BEGIN
    -- A worker that keeps up has only arrivals to take, and wants a lease for each.
    IF cardinality(p_ids) = 1 AND r_pop.unordered
       AND r_pop.conflates IS FALSE -- the group is registered, and does not conflate
       AND r_pop.separate_leases AND r_pop.unordered_batch = 1
       AND r_pop.has_controls IS NOT TRUE AND NOT queen._has_priorities(r_pop.queue_id) THEN
        v_slices := CASE WHEN queen._is_plain(r_pop) THEN queen._claim_arrivals(r_pop) END;
        IF v_slices IS NOT NULL THEN -- NULL means that the short path has declined, and an empty array that there are no arrivals
            RETURN v_slices;
        END IF;
        v_wanted := r_pop.max_partitions; -- nothing else is ready, so it will probably take them at once
    END IF;
    v_queue_position := array_position(p_ids, r_pop.queue_id);
    v_moved_to := queen._move_for_pop(r_pop.queue_id, v_wanted);
    -- Their partitions replace the id of the queue. _pop ignores the second occurrence of a partition.
    RETURN queen._pop(r_pop, p_ids[:v_queue_position - 1] || p_ids[v_queue_position + 1:] || v_moved_to,
        p_listed_at[:v_queue_position - 1] || p_listed_at[v_queue_position + 1:]);
END $$;
