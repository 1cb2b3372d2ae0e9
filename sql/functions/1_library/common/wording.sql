-- Formats a count with a singular or plural noun.
CREATE OR REPLACE FUNCTION queen._pluralize(p_n numeric, p_noun text) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT p_n || ' ' || p_noun || CASE WHEN p_n = 1 THEN '' ELSE 's' END
$$;

-- Formats a size with binary units. pg_size_pretty divides by 1024 too, but its MB is not the MB of the command line.
CREATE OR REPLACE FUNCTION queen._format_bytes(p_bytes numeric) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT replace(replace(pg_size_pretty(round(p_bytes)), 'k', 'K'), 'B', 'iB')
$$;

-- Names a queue in a finding. The doctor can see the queues of all tenants, and their names are not unique.
CREATE OR REPLACE FUNCTION queen._queue_label(r_queue queen.queues) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT concat('queue ', r_queue.name, ' of tenant ' || nullif(r_queue.tenant_id, queen._current_tenant())::text)
$$;

-- Returns the last argument of a suggested call, which keeps it from changing another tenant's queue of the same name.
-- The statement may be run in another session, so the argument is left out only if everything is of the default tenant.
CREATE OR REPLACE FUNCTION queen._tenant_argument(r_queue queen.queues) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN '00000000-0000-0000-0000-000000000001' = ALL (ARRAY[r_queue.tenant_id, queen._current_tenant()])
        THEN '' ELSE format(', p_tenant_id => %L', r_queue.tenant_id) END
$$;

-- Returns the statement that sets some options of a queue.
CREATE OR REPLACE FUNCTION queen._configure_statement(r_queue queen.queues, p_options jsonb) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT format('SELECT queen.configure_queue_v1(%L, %L, ''merge''%s);', r_queue.name, p_options,
        queen._tenant_argument(r_queue))
$$;

-- Returns the statement that makes a group's next or open message a dead letter.
CREATE OR REPLACE FUNCTION queen._dead_letter_statement(
    r_queue queen.queues,
    p_group text,
    p_partition text,
    p_offset bigint
) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT format('SELECT queen.dead_letter_message_v1(%L, %L, %L, %s%s);', r_queue.name, p_group, p_partition,
        p_offset, queen._tenant_argument(r_queue))
$$;
