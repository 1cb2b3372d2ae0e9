/*
 * Returns sentences that tell why a filter may have missed jobs. A filter is never interpreted more freely than it is
 * written, because the same one selects the jobs to cancel.
 *
 * p_found tells whether the search has found any job.
 *
 * Bounds:    one segment, and the tenant's queues if the filter names none.
 */
CREATE OR REPLACE FUNCTION queen._filter_notes(r_filter queen._job_filter, p_found boolean) RETURNS text[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_encrypted text := CASE WHEN queen._filters_payloads(r_filter) OR queen._reads_error_text(r_filter.error)
        THEN queen._encrypted_queue(r_filter) END;
    -- The names of the members of match, down to a depth of 4.
    v_names jsonb := jsonb_path_query_array(r_filter.payload_match, 'strict $.**{0 to 4} ? (@.type() == "object").keyvalue().key');
    v_misses boolean := NOT p_found AND r_filter.payload_match IS NOT NULL;
    v_example text := CASE WHEN v_misses THEN queen._example_payload(r_filter) END;
BEGIN
    RETURN ARRAY(
        SELECT n.note FROM (VALUES
            (v_encrypted IS NOT NULL AND queen._reads_error_text(r_filter.error),
                format('The database cannot read encrypted errors, such as those of queue %s, so only their types match.',
                    to_json(v_encrypted))),
            (v_encrypted IS NOT NULL AND queen._filters_payloads(r_filter),
                format('The database cannot read encrypted payloads, such as those of queue %s, so they match no filter.',
                    to_json(v_encrypted))),
            (NOT p_found AND r_filter.queue IS NULL AND r_filter.django_task IS NOT NULL,
                format('No queue has the name %s, so it was taken for the dotted path of a Django task.',
                    to_json(r_filter.django_task))),
            (NOT p_found AND num_nonnulls(r_filter.error, r_filter.payload_text) > 0,
                'Filters on an error or a text are case-sensitive.'),
            (NOT p_found AND v_names @? '$[*] ? (@ starts with "$")',
                'A field is not a JSON path. Write user instead of $.user.'),
            (NOT p_found AND v_names @? '$[*] ? (@ like_regex "^[0-9]+$|[0-9][]]$")',
                'A field cannot name a position in an array. The value [5] matches the arrays that contain 5.'),
            (NOT p_found AND r_filter.payload_match @? 'strict $.** ? (@ like_regex "^(true|false|none|null)$" flag "i")',
                'True, False and None are compared as strings. In JSON they are true, false and null.'),
            (v_misses,
                'The filter is compared with the payload as it is stored, in which 7 and "7" differ.'),
            (ltrim(v_example, E' \t\r\n') NOT LIKE '{%' AND r_filter.parameters -> r_filter.queue IS NULL,
                'A single argument is the payload itself, without its name, so the match 7 finds it.'),
            (v_misses AND coalesce(r_filter.django_task, queen._django_task(v_example)) IS NOT NULL,
                'The arguments of a Django task are in args and kwargs.')
        ) n (applies, note)
        WHERE n.applies);
END $$;

-- Returns a recent payload of the filter's queue, or NULL. It reads one segment.
CREATE OR REPLACE FUNCTION queen._example_payload(r_filter queen._job_filter) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT s.payloads[1] FROM queen._named_queue(r_filter.tenant_id, r_filter.queue) q
        CROSS JOIN LATERAL (SELECT x.id FROM queen.log_partitions x WHERE x.queue_id = q.id ORDER BY x.last_write_at DESC LIMIT 1) p
        CROSS JOIN LATERAL (SELECT x.payloads FROM queen.log_segments x WHERE x.partition_id = p.id ORDER BY x.base_offset DESC LIMIT 1) s);
END $$;

-- Returns the states in a list that is separated by commas, in their documented spelling.
CREATE OR REPLACE FUNCTION queen._filter_states(p_list text) RETURNS text[]
LANGUAGE sql IMMUTABLE AS $$
    SELECT array_replace(array_replace(string_to_array(translate(lower(p_list COLLATE "C"), ' _-', ''), ','),
        'deadletter', 'dead_letter'), 'cancelled', 'canceled')
$$;
