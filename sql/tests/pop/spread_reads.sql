-- A read of a spread queue must name its partition, because new messages are not in Default.
BEGIN;
CREATE FUNCTION pg_temp.outcome(p_call text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_text text;
BEGIN
    EXECUTE 'SELECT string_agg(x::text, '' '') FROM (SELECT ' || p_call || ') r (x)' INTO v_text;
    RETURN coalesce(v_text, 'nothing');
EXCEPTION WHEN SQLSTATE 'QN400' OR SQLSTATE 'QN404' THEN
    GET STACKED DIAGNOSTICS v_text = PG_EXCEPTION_DETAIL;
    RETURN sqlstate || ' ' || v_text;
END $$;

DO $$
DECLARE
    r record;
BEGIN
    PERFORM queen.push_v1('plain', '1'), queen.push_v1('later', '1');
    PERFORM queen.configure_queue_v1(q, '{"spreadPartitions": 1}'), queen.push_v1(q, '2') FROM unnest('{later,always}'::text[]) q;
    FOR r IN SELECT * FROM (VALUES
        ($c$payload FROM queen.read_v2('later')$c$, 'QN400 partition'),
        ($c$payload FROM queen.read_v2('always')$c$, 'QN400 partition'),
        ($c$payload FROM queen.read_v2('later', 'Default')$c$, '1'),
        ($c$payload FROM queen.read_v2('later', 'Default-0')$c$, '2'),
        ($c$payload FROM queen.read_v2('plain')$c$, '1'),
        ($c$payload FROM queen.read_v2('unknown')$c$, 'QN404 p_queue'),
        ($c$payload FROM queen.read_v1('always')$c$, 'QN404 partition'),
        ($c$payload FROM queen.read_v1('later')$c$, '1'),
        ($c$payload FROM queen.read_v1('plain', NULL)$c$, 'QN404 p_queue'),
        ($c$unnest(payloads) FROM queen.log_fetch_v2('{plain,later}', '{NULL,NULL}', '{0,0}')$c$, 'QN400 partition'),
        ($c$unnest(payloads) FROM queen.log_fetch_v2('{plain,later}', '{NULL,Default}', '{0,0}')$c$, '1 1')
    ) c (call, expected) LOOP
        ASSERT pg_temp.outcome(r.call) = r.expected, r.call || ': ' || pg_temp.outcome(r.call);
    END LOOP;
END $$;
ROLLBACK;
