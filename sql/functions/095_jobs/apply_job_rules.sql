/*
 * Returns the options of a job together with those that it lacks of its task's rules; see 020_push/job_rules.sql. Invalid
 * options are left to _parse_job.
 *
 * Raises:    QN400 if the job lacks a key that the task's code computes.
 */
CREATE OR REPLACE FUNCTION queen._apply_job_rules(p_options jsonb, p_rules jsonb) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF coalesce(p_rules, '{}') = '{}' OR jsonb_typeof(p_options) NOT IN ('object', 'null') THEN
        RETURN p_options;
    ELSIF p_rules ? 'needsPartition' AND p_options ->> 'partition' IS NULL THEN
        PERFORM queen._raise('QN400', 'partition is required: give the key that the task''s code computes for this job', 'partition');
    ELSIF p_rules ? 'needsUniqueKey' AND p_options ->> 'uniqueKey' IS NULL THEN
        PERFORM queen._raise('QN400', 'uniqueKey is required: give the unique key that the task''s code computes for this job', 'uniqueKey');
    END IF;
    RETURN coalesce(nullif(p_options, 'null'), '{}') || jsonb_strip_nulls(jsonb_build_object(
        'unique', CASE WHEN coalesce(p_options -> 'unique', 'null') IN ('null', 'false') THEN p_rules -> 'unique' END,
        'priority', CASE WHEN coalesce(p_options ->> 'priority', p_options #>> '{headers,regent-priority}',
            nullif(p_options ->> 'partition', 'Default')) IS NULL AND NOT p_rules ? 'needsPartition' THEN p_rules -> 'priority' END,
        'expiresMs', CASE WHEN coalesce(p_options ->> 'expiresMs', p_options ->> 'expiresAt') IS NULL THEN p_rules -> 'expiresMs' END));
END $$;
