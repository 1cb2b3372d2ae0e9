-- Calls enqueue_many_v2 without a definition.
CREATE OR REPLACE FUNCTION queen.enqueue_many_v1(p_queue text, p_payloads json[], p_options jsonb DEFAULT NULL)
RETURNS SETOF queen.enqueued_job
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY SELECT j.item, j.reference, j.duplicate, j.transaction_id FROM queen.enqueue_many_v2(p_queue, p_payloads, p_options) j;
END $$;
COMMENT ON FUNCTION queen.enqueue_many_v1(text, json[], jsonb) IS 'Like enqueue_many_v2, without the column canceling.';
