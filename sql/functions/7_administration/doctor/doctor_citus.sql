-- Points to the guide for Citus, where a job does not always commit with the application's rows.
CREATE OR REPLACE FUNCTION queen._doctor_citus() RETURNS SETOF queen.doctor_row
LANGUAGE sql STABLE AS $$
    SELECT 'citus', 'note', 'extension citus',
        'a job may not commit together with rows on another node. Follow docs/operate/citus.md', NULL::text
    FROM pg_catalog.pg_extension e WHERE e.extname = 'citus'
$$;
