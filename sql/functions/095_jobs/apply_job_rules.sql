/*
 * Returns the options of a job together with those that it lacks of its task's rules; see 020_push/job_rules.sql. Invalid
 * options are left to _parse_job. Warns of a key that would share a partition with other jobs, or be spread over several.
 *
 * Raises:    QN400 if the job lacks a key that the task's code computes.
 */
CREATE OR REPLACE FUNCTION queen._apply_job_rules(p_options jsonb, p_rules jsonb) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF coalesce(p_rules, '{}') = '{}' OR jsonb_typeof(p_options) NOT IN ('object', 'null') THEN
        RETURN p_options;
    ELSIF p_rules ? 'needsPartition' AND nullif(p_options -> 'partition', 'null') IS NULL THEN
        PERFORM queen._raise('QN400', 'partition is required: give the key that the task''s code computes for this job', 'partition');
    ELSIF p_rules ? 'needsUniqueKey' AND nullif(p_options -> 'uniqueKey', 'null') IS NULL THEN
        PERFORM queen._raise('QN400', 'uniqueKey is required: give the unique key that the task''s code computes for this job', 'uniqueKey');
    END IF;
    IF p_rules ? 'needsPartition' AND queen._is_default_or_spread(p_options ->> 'partition') THEN
        PERFORM queen._warn_once(format('the key %s names a partition that Regent itself chooses, so the limits and order of a key may not '
            'hold for it; give all keys a prefix', p_options -> 'partition'));
    END IF;
    RETURN coalesce(nullif(p_options, 'null'), '{}') || jsonb_strip_nulls(jsonb_build_object(
        'unique', CASE WHEN coalesce(p_options -> 'unique', 'null') IN ('null', 'false') THEN p_rules -> 'unique' END,
        'priority', CASE WHEN coalesce(nullif(p_options -> 'priority', 'null'), nullif(p_options #> '{headers,regent-priority}', 'null'),
            nullif(nullif(p_options -> 'partition', 'null'), '"Default"')) IS NULL AND NOT p_rules ? 'needsPartition'
            THEN p_rules -> 'priority' END,
        'expiresMs', CASE WHEN coalesce(nullif(p_options -> 'expiresMs', 'null'), nullif(p_options -> 'expiresAt', 'null')) IS NULL
            THEN p_rules -> 'expiresMs' END));
END $$;
