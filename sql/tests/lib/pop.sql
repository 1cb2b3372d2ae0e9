-- Subscribes a group from the start and claims from any partitions, each with its own lease and batch, as a server does.
CREATE FUNCTION pg_temp.claim_separately(p_queue text, p_group text, p_batch integer, p_max integer, p_seconds integer DEFAULT 30)
RETURNS SETOF queen.slice_row LANGUAGE sql AS $$
    SELECT queen.log_subscribe_v1(p_queue, p_group, 'all');
    SELECT * FROM queen.log_claim_v1(p_queue, p_group, NULL, NULL, p_batch, p_max, 'separate', p_seconds)
$$;
