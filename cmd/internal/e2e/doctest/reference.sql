-- Renders the public functions and views of schema queen as a Markdown page.
WITH subject (place, precedence, title, pattern) AS (
    -- A function stands under the matching subject that has the lowest precedence.
    VALUES
        (1, 1, 'Everyday functions', '^(enqueue|enqueue_many|get_job|explain_job|(cancel|retry|redrive)_jobs?|rerun_jobs|(configure|pause|resume)_queue|'
            'set_group_controls|push|pop|ack_lease|read|seek_consumer_group|doctor|run_maintenance)_v'),
        (2, 7, 'Jobs', 'job|^(reference|set_output|set_progress|emit|read_emitted|record_result|begin_step|finish_step|get_journal|list_children|log_(emit|call_journals|open_journal|record_result|await_entry|end_mailbox|reopen_entry))_'),
        (3, 6, 'Tasks and workers', 'task_|definition|job_queue|list_workers'),
        (4, 4, 'Timers and schedules', 'timer|schedule|cron'),
        (5, 11, 'Messages', '^(push|pop|n?ack)_|message|trace|get_latest|partitions_changed|check_unencrypted'),
        (6, 5, 'Dead letters', 'dead_letter|retry_message'),
        (7, 13, 'Queues and partitions', 'queue|partition|namespaces|list_tasks'),
        (8, 12, 'Consumer groups', 'group|subscription|lag|restrictions'),
        (9, 8, 'Retention and the archive', 'retention|retained|pins|sink'),
        (10, 2, 'The key-value store', 'kv_'),
        (11, 3, 'Streams', 'stream'),
        (12, 9, 'Statistics', 'metrics|series|stats|overview|workload|get_status|get_queue_(lag|ops|parked)'),
        (13, 10, 'Maintenance and access', 'maintenance|verify|repair|api_key|tenant|replication|timeline'),
        (14, 14, 'Other functions', ''),
        (15, 0, 'Superseded functions', NULL)
), routine AS (
    SELECT p.proname AS name, (
        SELECT s.place FROM subject s WHERE coalesce(p.proname ~ s.pattern, n.name IS NOT NULL) ORDER BY s.precedence LIMIT 1) AS place, format(
        E'### %s\n\n%s\n\n```sql\n%squeen.%1$s(%4$s)%s\n```\n\n%sRoles: %s.\n',
        p.proname,
        replace(obj_description(p.oid, 'pg_proc'), '<', '&lt;'),
        CASE p.prokind WHEN 'p' THEN 'CALL ' END,
        regexp_replace(
            regexp_replace(pg_get_function_arguments(p.oid), '::[\w .\[\]]+', '', 'g'),
            '(^|(,) )(?:IN )?(p_|INOUT )', E'\\2\n    \\3', 'g'),
        E'\nRETURNS ' || pg_get_function_result(p.oid),
        (SELECT 'Columns: ' || string_agg(format('`%s %s`', attname, atttypid::regtype), ', ' ORDER BY attnum) || E'.\n\n'
            FROM pg_type t JOIN pg_attribute ON attrelid = t.typrelid AND attnum > 0 WHERE t.oid = p.prorettype),
        (SELECT coalesce(string_agg('`' || rolname || '`', ', ' ORDER BY rolname), 'owner only')
            FROM pg_roles r WHERE rolname LIKE 'queen\_%' AND has_function_privilege(r.oid, p.oid, 'EXECUTE'))) AS text
    FROM pg_proc p
    LEFT JOIN LATERAL (
        SELECT max(x.proname) FROM pg_proc x WHERE x.pronamespace = p.pronamespace AND x.proname > p.proname
            AND rtrim(x.proname, '0123456789') = rtrim(p.proname, '0123456789')
            -- The README teaches push_v1 and pop_v1, and locate_jobs_v2 only continues a search.
            AND p.proname NOT IN ('push_v1', 'pop_v1', 'locate_jobs_v1')) n (name) ON true
    WHERE p.pronamespace = 'queen'::regnamespace AND p.proname NOT LIKE '\_%' AND p.proname NOT LIKE 'log\_%'
        AND p.prorettype <> 'trigger'::regtype
), public_view AS (
    SELECT c.relname AS name, format(
        E'### %s\n\n%s\n\n| Column | Type | Description |\n|---|---|---|\n%s',
        c.relname,
        obj_description(c.oid, 'pg_class'),
        (SELECT string_agg(format(E'| `%s` | %s | %s |\n', attname, atttypid::regtype, col_description(c.oid, attnum)),
            '' ORDER BY attnum) FROM pg_attribute WHERE attrelid = c.oid)) AS text
    FROM pg_class c
    WHERE c.relnamespace = 'queen'::regnamespace AND c.relkind = 'v' AND c.relname NOT LIKE '\_%'
        AND pg_get_viewdef(c.oid) NOT LIKE '%WHERE false;'
), verify_check AS (
    -- The checks are the rows of a VALUES list, one on each line.
    SELECT m.position, format(E'| `%s` | %s |\n', m.fields[1], replace(m.fields[2], '''''', '''')) AS text
    FROM pg_proc p, regexp_matches(p.prosrc, $re$\('(.+)', '(.+)'\)$re$, 'gn') WITH ORDINALITY m (fields, position)
    WHERE p.oid = 'queen._explain_violation'::regproc
)
SELECT replace(concat_ws(E'\n',
    E'# SQL reference\n\n<!-- Generated from the catalog by make generate. Do not edit. -->\n',
    E'The views and functions of schema `queen`. [Administering from psql](../operate/psql.md) shows the common ones in use.',
    E'The functions named `log_*` serve the server and are left out; `\\df+ queen.log_*` in psql describes them.\n',
    '- [Views](#views)',
    (SELECT string_agg(format('- [%s](#%s)', title, lower(replace(title, ' ', '-'))), E'\n' ORDER BY place) FROM subject
        WHERE place IN (SELECT place FROM routine)),
    E'- [Checks of verify](#checks-of-verify)\n',
    E'## Views\n', (
        SELECT string_agg(text, E'\n' ORDER BY array_position('{jobs,task_status,worker_status,queue_status,group_status}', name), name) FROM public_view),
    (SELECT string_agg(format(E'## %s\n\n%s', s.title, r.text), E'\n' ORDER BY s.place)
        FROM subject s JOIN (SELECT place, string_agg(text, E'\n' ORDER BY name) AS text FROM routine GROUP BY place) r USING (place)),
    E'## Checks of verify\n\n| Check | Meaning |\n|---|---|', (SELECT string_agg(text, '' ORDER BY position) FROM verify_check)
), 'timestamp with time zone', 'timestamptz')
