-- Helpers of the unordered_*.sql tests, which include this file after ack.sql. The group is always g.
CREATE TEMP TABLE received (queue text, partition_id uuid, at bigint, id text, lease_id text, PRIMARY KEY (partition_id, at));
-- Configures an unordered queue and pushes p_count messages to its partition p.
CREATE FUNCTION pg_temp.jobs(p_queue text, p_count integer, p_options jsonb DEFAULT '{}') RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM queen.configure_queue_v1(p_queue, '{"ordered": false}' || p_options), queen.log_subscribe_v1(p_queue, 'g', 'all');
    PERFORM pg_temp.push(p_queue, p_count);
END $$;
-- Pops in SQL. Returns the offsets, each with its delivery attempt if that is not the first.
CREATE FUNCTION pg_temp.pop(p_queue text, p_batch integer, p_auto_ack boolean DEFAULT false) RETURNS text LANGUAGE sql AS $$
    WITH popped AS (SELECT * FROM queen.pop_v1(p_queue, p_batch, 'g', p_auto_ack => p_auto_ack, p_max_partitions => 0) WITH ORDINALITY),
    noted AS (
        INSERT INTO received SELECT p_queue, partition_id, "offset", transaction_id, lease_id FROM popped
        ON CONFLICT (partition_id, at) DO UPDATE SET lease_id = excluded.lease_id)
    SELECT coalesce(string_agg("offset" || coalesce('#' || nullif(delivery_attempt, 1), ''), ' ' ORDER BY ordinality), '') FROM popped
$$;
-- Claims as a server does for a worker. Returns the offsets like pop, with a bar between leases, and any handling.
CREATE FUNCTION pg_temp.claim(p_queue text, p_leases integer, p_size integer DEFAULT 1, p_isolate boolean DEFAULT false) RETURNS text LANGUAGE sql AS $$
    WITH claimed AS (
        SELECT s.partition_id, at, s.transaction_ids[at - s.first_offset + 1] AS id, queen._message_lease(s.lease_id, at) AS lease_id,
               at || coalesce('#' || nullif(s.delivery_attempt, 1), '') || coalesce(':' || s.handling, '') AS shown, s.ordinality
        FROM queen.log_claim_v1(p_queue, 'g', ARRAY(
            SELECT p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = p_queue ORDER BY p.name),
            p_max_partitions => p_leases, p_lease_mode => 'separate', p_unordered_batch => p_size, p_isolate_crashes => p_isolate) WITH ORDINALITY s,
            generate_series(s.first_offset, s.last_offset) at),
    noted AS (
        INSERT INTO received SELECT p_queue, partition_id, at, id, lease_id FROM claimed
        ON CONFLICT (partition_id, at) DO UPDATE SET lease_id = excluded.lease_id)
    SELECT coalesce(string_agg(l.shown, '|' ORDER BY l.place), '')
    FROM (SELECT string_agg(shown, ' ' ORDER BY at) AS shown, min(ARRAY[ordinality, at]) AS place FROM claimed GROUP BY lease_id) l
$$;
CREATE FUNCTION pg_temp.lease_of(p_queue text, p_offset bigint) RETURNS text LANGUAGE sql AS $$
    SELECT r.lease_id FROM received r WHERE r.partition_id = pg_temp.partition_id(p_queue) AND r.at = p_offset
$$;
-- Acknowledges items as pg_temp.ack does, under the latest lease of the first.
CREATE FUNCTION pg_temp.finish(p_queue text, p_items text) RETURNS text LANGUAGE sql AS $$
    SELECT pg_temp.ack(p_queue, pg_temp.lease_of(p_queue, left(split_part(p_items, ' ', 1), -1)::bigint), p_items)
$$;
-- Lets time pass for the leases and back-offs of a queue.
CREATE FUNCTION pg_temp.elapse(p_queue text, p_time interval) RETURNS void LANGUAGE sql AS $$
    UPDATE queen.log_open_messages m SET due_at = m.due_at - p_time WHERE m.partition_id = pg_temp.partition_id(p_queue);
    UPDATE queen.log_consumers c SET next_due = c.next_due - p_time, retry_at = c.retry_at - p_time, lease_expires_at = c.lease_expires_at - p_time
    WHERE c.partition_id = pg_temp.partition_id(p_queue)
$$;
CREATE FUNCTION pg_temp.is(p_got anycompatible, p_want anycompatible, p_what text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    ASSERT p_got IS NOT DISTINCT FROM p_want, format('%s: got %L, want %L', p_what, p_got, p_want);
END $$;
