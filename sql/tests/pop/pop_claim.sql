-- The functions that a server uses for many partitions at once: log_claim_v1, log_complete_v1, log_extend_leases_v1,
-- log_list_pending_v2 and log_check_partitions_v1.
BEGIN;
\ir ../lib/ack.sql

CREATE TEMP TABLE leases (partition text, id text);
CREATE FUNCTION pg_temp.ids(p_partitions text[]) RETURNS uuid[] LANGUAGE sql AS $$
    SELECT ARRAY(SELECT pg_temp.partition_id('q', u) FROM unnest(p_partitions) u)
$$;
CREATE FUNCTION pg_temp.lease_ids(p_partitions text[]) RETURNS text[] LANGUAGE sql AS $$
    SELECT ARRAY(SELECT (SELECT max(l.id) FROM leases l WHERE l.partition = u) FROM unnest(p_partitions) u)
$$;
-- Returns "partition:payloads" for each slice, and remembers the leases.
CREATE FUNCTION pg_temp.claim(p_partitions text[], p_batch integer, p_mode text) RETURNS text LANGUAGE sql AS $$
    WITH slices AS (
        SELECT * FROM queen.log_claim_v1('q', 'g', pg_temp.ids(p_partitions), NULL, p_batch, 10, p_mode, 30)
            WITH ORDINALITY
    ), forgotten AS (
        DELETE FROM leases WHERE partition IN (SELECT partition FROM slices)
    ), remembered AS (
        INSERT INTO leases SELECT partition, lease_id FROM slices
    )
    SELECT coalesce(string_agg(partition || ':' || array_to_string(payloads, ','), ' ' ORDER BY ordinality), '')
    FROM slices
$$;
-- Returns, for each element, its error or the number of completed messages with "released" or "repeated".
CREATE FUNCTION pg_temp.complete(p_partitions text[], p_offsets bigint[]) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(coalesce(r.error, concat_ws(' ', r.completed,
        CASE WHEN r.lease_released THEN 'released' WHEN r.noop THEN 'repeated' END)), '; ' ORDER BY r.item)
    FROM queen.log_complete_v1(pg_temp.ids(p_partitions), array_fill('g'::text, ARRAY[cardinality(p_partitions)]),
        pg_temp.lease_ids(p_partitions), p_offsets) r
$$;
-- Returns the pending partitions with their state.
CREATE FUNCTION pg_temp.pending() RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(p.name || CASE WHEN r.leased THEN ' leased' WHEN r.ready_in_seconds > 0 THEN ' later'
        ELSE ' ready' END, '; ' ORDER BY p.name), '')
    FROM queen.log_list_pending_v2('{q}', '{g}', '{t}', 100, '{NULL}') r
    JOIN queen.log_partitions p ON p.id = r.partition_id
$$;

DO $$
DECLARE
    v_got text;
BEGIN
    PERFORM queen.push_many_v1('q', '{1,2,3,4,5,6}', '{a,a,a,b,b,c}');
    ASSERT pg_temp.claim('{a}', 5, 'separate') = '' AND pg_temp.pending() = '', 'the group is not registered';
    PERFORM queen.log_subscribe_v1('q', 'g', 'all');
    ASSERT pg_temp.pending() = 'a ready; b ready; c ready';

    -- With separate leases, the batch size applies to each partition.
    ASSERT pg_temp.claim('{c,a,b}', 2, 'separate') = 'c:6 a:1,2 b:4,5';
    ASSERT (SELECT count(DISTINCT id) FROM leases) = 3;
    ASSERT pg_temp.claim('{a,b,c}', 2, 'separate') = '' AND pg_temp.pending() = 'a leased; b leased; c leased';

    -- Each element has its own result.
    v_got := pg_temp.complete('{a,b,c}', '{1,0,5}');
    ASSERT v_got = '2 released; 1; position beyond leased batch', v_got;
    ASSERT pg_temp.pending() = 'a ready; b leased; c leased';
    v_got := pg_temp.complete('{a,b,b,c}', '{1,0,1,0}');
    ASSERT v_got = '0 repeated; 0 repeated; 1 released; 1 released', v_got;
    ASSERT pg_temp.pending() = 'a ready';
    ASSERT ARRAY(SELECT r.item FROM queen.log_check_partitions_v1(pg_temp.ids('{b,a,c,missing}'), '{g,g,g,g}') r) = '{1}';

    -- A shared lease has one batch size for all partitions.
    PERFORM queen.push_many_v1('q', '{7,8,9}', '{b,b,c}');
    ASSERT pg_temp.claim('{a,b,c}', 2, 'shared') = 'a:3 b:7';
    ASSERT (pg_temp.lease_ids('{a}'))[1] = (pg_temp.lease_ids('{b}'))[1];
    ASSERT pg_temp.claim('{c}', 2, 'separate') = 'c:9';

    -- An expired lease is neither extended nor completed, and does not affect the others.
    UPDATE queen.log_consumers SET lease_expires_at = now() - interval '1 s' WHERE partition_id = (pg_temp.ids('{c}'))[1];
    SELECT string_agg(concat_ws(' ', r.renewed, r.expires_at > now() + interval '500 s'), '; ' ORDER BY r.item) INTO v_got
    FROM queen.log_extend_leases_v1(pg_temp.lease_ids('{c,a}') || 'unknown'::text, 600) r;
    ASSERT v_got = '0; 2 t; 0', v_got;
    v_got := pg_temp.complete('{c,a}', '{1,2}');
    ASSERT v_got = 'invalid or expired lease; 1 released', v_got;

    -- A failed message waits for its back-off, and the list says so.
    PERFORM queen.log_ack_v2(pg_temp.ids('{b}'), '{g}', pg_temp.lease_ids('{b}'), '{1}',
        ARRAY(SELECT m.transaction_id FROM queen.read_v1('q', 'b') m WHERE m.payload::text = '7'), '{failed}',
        p_retry_after_ms => '{60000}');
    ASSERT pg_temp.pending() = 'b later; c ready', pg_temp.pending();

    -- Without a lease, delivery completes the messages.
    ASSERT pg_temp.claim('{b,c}', 5, 'none') = 'c:9' AND pg_temp.pending() = 'b later';
END $$;

DO $$
DECLARE
    v_call text;
    v_field text;
    v_detail text;
BEGIN
    FOR v_call, v_field IN VALUES
        ($c$log_claim_v1('q', 'g', p_lease_mode => 'each')$c$, 'p_lease_mode'),
        ($c$log_claim_v1('q', 'g', '{}', '{1}')$c$, 'p_ready_seconds'),
        ($c$log_complete_v1(pg_temp.ids('{a}'), '{g}', '{x}', '{NULL}')$c$, 'p_offsets'),
        ($c$log_check_partitions_v1(pg_temp.ids('{a}'), '{}')$c$, 'p_consumer_groups')
    LOOP
        BEGIN
            EXECUTE 'SELECT FROM queen.' || v_call;
            ASSERT false, 'no error from ' || v_call;
        EXCEPTION WHEN SQLSTATE 'QN400' THEN
            GET STACKED DIAGNOSTICS v_detail = PG_EXCEPTION_DETAIL;
            ASSERT v_detail = v_field, v_call || ' names ' || v_detail;
        END;
    END LOOP;
END $$;
ROLLBACK;
