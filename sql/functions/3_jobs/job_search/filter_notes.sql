/*
 * Returns sentences that tell why a filter may have missed jobs. A filter is never interpreted more freely than it is
 * written, because the same one selects the jobs to cancel.
 *
 * Bounds:    as _encrypted_queue.
 */
CREATE OR REPLACE FUNCTION queen._filter_notes(f queen._job_filter, p_found boolean) RETURNS text[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_encrypted text := CASE WHEN queen._filters_payloads(f) OR queen._reads_error_text(f.error) THEN queen._encrypted_queue(f) END;
    v_names jsonb := jsonb_path_query_array(f.payload_match, 'strict $.**{0 to 4} ? (@.type() == "object").keyvalue().key');
BEGIN
    RETURN ARRAY(
        SELECT n.note FROM (VALUES
            (v_encrypted IS NOT NULL AND queen._reads_error_text(f.error),
                format('The database cannot read encrypted errors, such as those of queue %s, so only their types match.', to_json(v_encrypted))),
            (v_encrypted IS NOT NULL AND queen._filters_payloads(f),
                format('The database cannot read encrypted payloads, such as those of queue %s, so they match no filter.', to_json(v_encrypted))),
            (NOT p_found AND f.queue IS NULL AND f.django_task IS NOT NULL,
                format('No queue has the name %s, so it was taken for the dotted path of a Django task.', to_json(f.django_task))),
            (NOT p_found AND num_nonnulls(f.error, f.payload_text) > 0,
                'Filters on an error or a text are case-sensitive.'),
            (NOT p_found AND v_names @? '$[*] ? (@ starts with "$")',
                'A field is not a JSON path. Write user=7 instead of $.user=7.'),
            (NOT p_found AND v_names @? '$[*] ? (@ like_regex "^[0-9]+$|[0-9][]]$")',
                'A field cannot name a position in an array. args=[5] matches the arrays that contain 5.'),
            (NOT p_found AND f.payload_match @? 'strict $.** ? (@ like_regex "^(true|false|none|null)$" flag "i")',
                'True, False and None are compared as strings. In JSON they are true, false and null.'),
            (NOT p_found AND f.payload_match IS NOT NULL,
                'The filter is compared with the payload as the list shows it, in which 7 and "7" differ. A single argument is '
                'the payload itself, without its name, so the match 7 finds it. Several arguments are in args and kwargs.')
        ) n (applies, note)
        WHERE n.applies);
END $$;

-- Returns the states in a list that is separated by commas, in their documented spelling.
CREATE OR REPLACE FUNCTION queen._filter_states(p_list text) RETURNS text[]
LANGUAGE sql IMMUTABLE AS $$
    SELECT array_replace(array_replace(string_to_array(translate(lower(p_list COLLATE "C"), ' _-', ''), ','),
        'deadletter', 'dead_letter'), 'cancelled', 'canceled')
$$;
