-- Usage measurement and its schedule.
BEGIN;
DO $$
DECLARE
    v_keys uuid := 'b0000000-0000-4000-8000-00000000000b';
    v_timers uuid := 'c0000000-0000-4000-8000-00000000000c';
    r queen.kv_quota_row;
BEGIN
    ASSERT (SELECT worked = 0 AND done FROM queen.log_refresh_kv_usage_step_v1());
    PERFORM queen.kv_put_v1('n', n::text, '"value"', NULL, v_keys) FROM generate_series(1, 9) n;
    UPDATE queen.kv SET expires_at = now() WHERE key = '9';
    INSERT INTO queen.log_timers (tenant_id, message_id, deliver_at, fire_at, created_at, updated_at, queue, timer_key,
        partition, transaction_id, payload)
    SELECT v_timers, gen_random_uuid(), d, d, now(), now(), 'q', d::text, 'p', 't', '123'
    FROM unnest('{2040-01-02,2040-01-01}'::timestamptz[]) d;
    WHILE NOT (SELECT done FROM queen.log_refresh_kv_usage_step_v1()) LOOP END LOOP;
    SELECT * INTO r FROM queen.list_kv_quotas_v1(v_keys);
    ASSERT (r.kv_rows, r.kv_bytes, r.timer_rows) = (8, 8 * 14, 0) AND r.enabled IS NULL, r;
    SELECT * INTO r FROM queen.list_kv_quotas_v1(v_timers);
    ASSERT (r.kv_rows, r.timer_rows, r.timer_bytes, r.timer_oldest) = (0, 2, 6, '2040-01-01'), r;

    PERFORM queen.set_kv_quota_v1(v_keys, p_max_rows => 10), queen.set_kv_quota_v1(v_timers, p_max_timers => 10);
    DELETE FROM queen.kv;
    UPDATE queen.kv_usage SET computed_at = now() - interval '31 s';
    ASSERT (SELECT worked = 1 FROM queen.log_refresh_kv_usage_step_v1()), 'only the tenant at 80% is due';
    ASSERT (SELECT kv_rows = 0 AND kv_bytes = 0 FROM queen.list_kv_quotas_v1(v_keys)), 'an empty tenant gets zeros';
    UPDATE queen.kv_usage SET computed_at = now() + interval '1 day' WHERE tenant_id = v_timers;
    PERFORM queen.log_refresh_kv_usage_step_v1();
    ASSERT (SELECT max(computed_at) <= clock_timestamp() FROM queen.kv_usage), 'the clock stepped back';

    INSERT INTO queen.kv (tenant_id, namespace, key, value)
    SELECT v_keys, 'n', n::text, to_jsonb(repeat('x', 1000)) FROM generate_series(1, 5000) n;
    PERFORM queen._measure_kv_usage(v_keys, 100);
    SELECT * INTO r FROM queen.list_kv_quotas_v1(v_keys);
    ASSERT r.kv_rows BETWEEN 3500 AND 6500 AND r.kv_bytes = r.kv_rows * 1012, r;
END $$;

-- Measuring a tenant does not read the timers of others.
DO $$
DECLARE
    v_before bigint := pg_stat_get_xact_tuples_returned('queen.log_timers_fire_at_idx'::regclass);
BEGIN
    PERFORM queen.measure_kv_usage_v1();
    ASSERT pg_stat_get_xact_tuples_returned('queen.log_timers_fire_at_idx'::regclass) = v_before;
END $$;
ROLLBACK;
