/*
 * Computes the times of an expression without storing anything.
 *
 * Bounds:    p_count times.
 * Raises:    QN400.
 */
CREATE OR REPLACE FUNCTION queen.cron_times_v1(
    p_cron text,
    p_timezone text DEFAULT 'UTC',
    p_after timestamptz DEFAULT NULL,
    p_count integer DEFAULT 5
) RETURNS timestamptz[]
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_after timestamptz := coalesce(p_after, clock_timestamp());
BEGIN
    IF (p_count BETWEEN 1 AND 1000) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'count must be from 1 to 1000', 'count');
    ELSIF v_after < 'epoch' OR v_after >= '2200-01-01Z' THEN
        PERFORM queen._raise('QN400', 'after must be a time in the years 1970 to 2199', 'after');
    END IF;
    PERFORM queen._check_unambiguous(p_tenant_id => NULL, p_queue => NULL, p_name => NULL, p_cron => p_cron, p_timezone => p_timezone);
    RETURN queen._first_times(queen._parse_rule(p_cron, coalesce(p_timezone, 'UTC'), v_after), v_after, p_count);
END $$;
COMMENT ON FUNCTION queen.cron_times_v1(text, text, timestamptz, integer) IS
'Returns the next times at which a schedule with this expression would fire, after p_after or the current time.';
