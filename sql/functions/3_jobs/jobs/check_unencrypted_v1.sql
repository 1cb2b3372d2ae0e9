/*
 * Raises the error with which an encrypted queue would refuse a value. PostgreSQL logs the arguments of a call that fails, so the
 * client libraries call this before they send the value.
 *
 * Bounds:    two index lookups, or for a signal as get_job_v2.
 * Raises:    QN409, or for a step QN400, if the queue is encrypted; QN400 for an invalid argument.
 */
CREATE OR REPLACE FUNCTION queen.check_unencrypted_v1(p_kind text, p_target text) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._current_tenant();
    v_queues text[];
    v_partitions uuid[];
BEGIN
    IF p_kind = 'message' THEN
        v_queues := ARRAY[p_target];
    ELSIF p_kind IN ('signal', 'mailbox entry') THEN -- a redrive may have moved the job to another queue
        v_queues := ARRAY[(queen._job_status(v_tenant, p_target, p_group => NULL)).queue, (queen._parse_reference(p_target)).queue];
    ELSIF p_kind IN ('output', 'step') AND p_target COLLATE "C" ~* '^([0-9a-f]{4}-?){7}[0-9a-f]{4}$' THEN
        v_partitions := ARRAY[p_target::uuid];
    ELSE
        PERFORM queen._raise('QN400', 'p_kind must be message, signal or mailbox entry, or else output or step with the id of a partition', 'p_kind');
    END IF;
    PERFORM queen._raise(CASE p_kind WHEN 'step' THEN 'QN400' ELSE 'QN409' END, CASE p_kind
        WHEN 'message' THEN 'the queue is encrypted: send its messages and jobs over HTTP, not in a transaction'
        WHEN 'output' THEN 'the queue is encrypted: store the output of its jobs over HTTP'
        ELSE format('the queue is encrypted, so a %s in a transaction must have the value null', p_kind) END)
    FROM queen.log_find_encrypted_v1(v_queues, v_partitions, v_tenant);
    RETURN true;
END $$;
COMMENT ON FUNCTION queen.check_unencrypted_v1(text, text) IS
'Returns true, or fails if a queue is encrypted. Call it before you send a value that must stay out of PostgreSQL''s log. p_kind is '
'message with the name of a queue as p_target, signal or mailbox entry with the reference of a job, '
'or output or step with the id of its partition.';
