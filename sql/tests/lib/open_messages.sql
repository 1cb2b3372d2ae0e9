-- Helpers of the tests that count open messages, which include this file after unordered.sql.
CREATE FUNCTION pg_temp.complete(p_queue text, p_from integer, p_to integer, p_except integer[] DEFAULT '{}') RETURNS void LANGUAGE sql AS $$
    SELECT count(pg_temp.finish(p_queue, o || 'c')) FROM generate_series(p_from, p_to) o WHERE o <> ALL (p_except)
$$;
-- Makes a queue of 100 messages. 3 and 57 are leased, 58 and 59 share a lease, and 20 has failed and waits for about an
-- hour. The others up to 59 are completed, and the last 40 are new.
CREATE FUNCTION pg_temp.known_state(p_queue text, p_options jsonb DEFAULT '{}') RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_temp.jobs(p_queue, 100, '{"leaseTime": 60, "retryBackoffMs": 3600000, "retryBackoffMaxMs": 3600000}' || p_options);
    PERFORM pg_temp.claim(p_queue, 58), pg_temp.claim(p_queue, 1, 2);
    PERFORM pg_temp.complete(p_queue, 0, 56, '{3,20}'), pg_temp.finish(p_queue, '20f');
END $$;
CREATE FUNCTION pg_temp.stored_at(p_queue text, p_offset bigint) RETURNS timestamptz LANGUAGE sql AS $$
    SELECT s.created_at FROM queen.log_segments s WHERE s.partition_id = pg_temp.partition_id(p_queue) AND s.base_offset = p_offset
$$;
CREATE FUNCTION pg_temp.partition_row(p_queue text, p_group text DEFAULT 'g') RETURNS json LANGUAGE sql AS $$
    SELECT queen.list_partitions_v1(p_queue, p_group) #> '{partitions,0}'
$$;
CREATE FUNCTION pg_temp.listed(p_queue text, p_group text, p_state text) RETURNS int8multirange LANGUAGE sql AS $$
    SELECT coalesce(range_agg(int8range(m."offset", m."offset" + 1)), '{}') FROM queen.list_messages_v1(p_queue, p_group => p_group, p_state => p_state) m
$$;
-- Checks everything that reports the counts of group g. p_first is the offset of its oldest pending message.
CREATE FUNCTION pg_temp.check_group(p_queue text, p_pending bigint, p_processing bigint, p_leases bigint, p_consumed bigint, p_first bigint)
RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_at timestamptz := pg_temp.stored_at(p_queue, p_first);
    v_want text := concat_ws(' ', p_pending, v_at, p_leases, p_consumed);
    j json;
BEGIN
    PERFORM pg_temp.is((SELECT concat_ws(' ', s.pending, s.oldest_pending_at, s.leases, s.consumed) FROM queen.group_status s
        WHERE s.queue = p_queue AND s.consumer_group = 'g'), v_want, 'group_status');
    PERFORM queen.log_refresh_all_stats_v1();
    PERFORM pg_temp.is((SELECT concat_ws(' ', s.lag, s.oldest_pending_at, s.leases, s.consumed) FROM queen.group_stats s
        JOIN queen.queues q ON q.id = s.queue_id WHERE q.name = p_queue AND s.consumer_group = 'g'), v_want, 'the stored counts of the group');
    j := queen.get_consumer_group_v1('g') -> p_queue #> '{partitions,0}';
    PERFORM pg_temp.is(concat_ws(' ', j ->> 'offsetLag', j ->> 'totalConsumed', (j ->> 'leaseActive')::boolean),
        concat_ws(' ', p_pending, p_consumed, p_leases > 0), 'get_consumer_group_v1');
    j := pg_temp.partition_row(p_queue);
    PERFORM pg_temp.is(concat_ws(' ', j ->> 'pending', j ->> 'processing', j ->> 'nextOffset', j ->> 'oldestPendingAt', j ->> 'leasedAt' IS NOT NULL),
        concat_ws(' ', p_pending, p_processing, p_first, queen._utc_ms(v_at), p_leases > 0), 'list_partitions_v1');
    j := queen.log_queue_depth_v1(p_queue, 'g');
    PERFORM pg_temp.is(concat_ws(' ', j ->> 'pending', j ->> 'processing'), concat_ws(' ', p_pending, p_processing), 'log_queue_depth_v1');
    PERFORM pg_temp.is((SELECT concat_ws(' ', l ->> 'offset_lag', l ->> 'oldest_unconsumed_at') FROM json_array_elements(queen.list_lagging_partitions_v1(0)) l
        WHERE l ->> 'queue_name' = p_queue AND l ->> 'consumer_group' = 'g'), nullif(p_pending, 0) || ' ' || queen._utc_ms(v_at), 'list_lagging_partitions_v1');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.list_messages_v1(p_queue, p_group => 'g') m WHERE m.state IN ('pending', 'processing')),
        p_pending, 'the states of the messages');
END $$;
-- Checks everything that reports the counts of a queue without dead letters.
CREATE FUNCTION pg_temp.check_queue(p_queue text, p_total bigint, p_pending bigint, p_processing bigint, p_first bigint)
RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_at timestamptz := pg_temp.stored_at(p_queue, p_first);
    v_want text := concat_ws(' ', p_pending, p_processing, p_total - p_pending);
    j json;
BEGIN
    PERFORM pg_temp.is((SELECT concat_ws(' ', s.pending, s.processing, s.completed, s.oldest_pending_at) FROM queen.list_partition_status_v1(p_queue) s),
        concat_ws(' ', v_want, v_at), 'partition_status');
    PERFORM queen.log_refresh_all_stats_v1();
    PERFORM pg_temp.is((SELECT concat_ws(' ', s.pending_messages, s.processing_messages, s.completed_messages, s.oldest_pending_at)
        FROM queen.stats s JOIN queen.queues q ON q.id = s.queue_id WHERE q.name = p_queue), concat_ws(' ', v_want, v_at), 'the stored counts of the queue');
    j := queen.get_queue_status_v1(p_queue) #> '{totals,messages}';
    PERFORM pg_temp.is(concat_ws(' ', j ->> 'pending', j ->> 'processing', j ->> 'completed'), v_want, 'get_queue_status_v1');
    PERFORM pg_temp.is((SELECT concat(p ->> 'pending', ' ' || (p ->> 'nextOffset')) FROM json_array_elements(queen.list_partitions_v1(p_queue, p_sort => s) -> 'partitions') p),
        nullif(p_pending, 0) || ' ' || p_first, 'partitions by ' || s)
    FROM unnest('{pending,age}'::text[]) s;
    PERFORM pg_temp.is((SELECT count(*) FROM queen.list_messages_v1(p_queue, p_state => 'completed')), p_total - p_pending, 'completed messages');
    PERFORM pg_temp.is((SELECT string_agg(v.finding, '; ') FROM queen.verify_v1(p_queue) v), NULL, 'verify_v1');
END $$;
