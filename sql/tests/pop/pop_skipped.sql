-- A pop reports how many messages retention deleted unread.
BEGIN;
\ir ../lib/ack.sql

CREATE FUNCTION pg_temp.skipped(p_batch integer, p_group text DEFAULT 'g') RETURNS bigint[] LANGUAGE sql AS $$
    SELECT ARRAY(SELECT skipped FROM queen.log_pop_v2('q', NULL, p_group, p_batch, p_auto_ack => true) WHERE partition_id IS NOT NULL)
$$;

DO $$
BEGIN
    PERFORM pg_temp.push('q', 10);
    ASSERT pg_temp.skipped(1) = '{NULL}';
    PERFORM queen._move_log_start(pg_temp.partition_id('q'), 3);
    ASSERT pg_temp.skipped(2) = '{2,NULL}', 'on the first slice only';
    ASSERT pg_temp.skipped(1, 'late') = '{NULL}', 'a new group has missed nothing';
    PERFORM queen._move_log_start(pg_temp.partition_id('q'), 10);
    ASSERT pg_temp.skipped(1) = '{}';
    PERFORM pg_temp.push('q', 2);
    ASSERT pg_temp.skipped(1) = '{5}', 'an emptied partition reports with its next message';
    ASSERT pg_temp.skipped(1) = '{NULL}';
    ASSERT ARRAY(SELECT "offset" FROM queen.pop_v1('q', 9, 'late')) = '{10,11}';
END $$;

ROLLBACK;
