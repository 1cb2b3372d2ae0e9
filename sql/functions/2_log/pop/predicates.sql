-- Names for what the rows of a pop express with a NULL. These functions are inlined, so they cost no more than the tests.

-- Reports whether the group is registered on the queue of a request that has passed _load_queue.
CREATE OR REPLACE FUNCTION queen._is_registered(r_pop queen._pop_request) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT r_pop.conflates IS NOT NULL
$$;

-- Reports whether the group has limits for each partition, after _load_controls.
CREATE OR REPLACE FUNCTION queen._has_partition_limits(r_pop queen._pop_request) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT (r_pop.partition_controls).queue_id IS NOT NULL
$$;

-- Reports whether a batch gets its lease on the cursor. Any other consists of open messages, or becomes such.
CREATE OR REPLACE FUNCTION queen._is_ordered_batch(r_batch queen._batch) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT r_batch.kind IS NULL
$$;

-- Reports whether the messages of a slice are open ones.
CREATE OR REPLACE FUNCTION queen._is_open_slice(r_slice queen.slice_row) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT r_slice.due_in_seconds IS NOT NULL
$$;
