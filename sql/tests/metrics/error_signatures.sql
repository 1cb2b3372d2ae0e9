-- Errors that differ only in what belongs to one job have one cause, and those that differ in a code or a name do not.
BEGIN;
SELECT setseed(0.5);
CREATE FUNCTION pg_temp.drawn(p_alphabet text, p_length integer) RETURNS text LANGUAGE sql VOLATILE AS $$
    SELECT string_agg(substr(p_alphabet, 1 + floor(random() * length(p_alphabet))::integer, 1), '') FROM generate_series(1, p_length)
$$;

DO $$
DECLARE
    c_digits CONSTANT text := '0123456789';
    c_lower CONSTANT text := 'abcdefghijklmnopqrstuvwxyz';
    c_any CONSTANT text := c_digits || c_lower || upper(c_lower);
    r record;
    v text[];
BEGIN
    -- A bare id can look like a word by chance, so a few of those may stray.
    FOR r IN SELECT * FROM (VALUES
        ('APIError: Request req_%s: try again', c_any, 10, 0),
        ('No such customer: ''cus_%s''', c_any, 14, 0),
        ('S3: GetObject failed, RequestID: %s, SlowDown', c_digits || upper(c_lower), 16, 0),
        ('{"error": "overloaded", "request_id": "%s"}', c_any || '-_', 21, 0),
        ('No such file: ''/tmp/tmp%s/page.png''', c_digits || c_lower || '_', 8, 0),
        ('commit %s not found', c_digits || 'abcdef', 8, 0),
        ('<Mailer object at 0x%s> is closed', c_digits || 'abcdef', 12, 0),
        ('mailbox %s@example.com is full', c_lower, 7, 0),
        ('GET https://example.com/a?token=%s&b=1 timed out', c_lower, 9, 0),
        ('order 01%s is locked', c_digits || upper(c_lower), 24, 0),
        ('document %s is missing', c_any, 20, 6),
        ('user c%s is missing', c_digits || c_lower, 24, 3),
        ('upstream returned 1%s rows', c_digits, 2, 0)
    ) t (template, alphabet, length, strays) LOOP
        v := ARRAY(SELECT DISTINCT queen._error_signature(format(r.template, pg_temp.drawn(r.alphabet, r.length + 0 * i))) FROM generate_series(1, 150) i);
        ASSERT cardinality(v) <= 1 + r.strays, v;
    END LOOP;
    FOR r IN SELECT * FROM (VALUES
        ('Request failed with status code %s', '401', '503'),
        ('HTTP Error %s', '401', '503'),
        ('Error code: %s - try again', '429', '500'),
        ('https response error StatusCode: %s', '403', '404'),
        ('{"status":%s}', '400', '502'),
        ('the API returned %s', '401', '503'),
        ('HTTP/1.1 %s', '301', '404'),
        ('exit status %s', '1', '137'),
        ('[Errno %s]', '104', '111'),
        ('failed (SQLSTATE %s)', '23505', '40P01'),
        ('%s: failed', 'HTTPSConnectionPool', 'SSLCertVerificationError'),
        ('%s: failed', 'Base64DecodeError', 'OAuth2TokenExpired'),
        ('%s: failed', 'getUserById', 'XMLHttpRequest'),
        ('connect %s', 'ECONNREFUSED', 'EHOSTUNREACH'),
        ('violates constraint "%s"', 'User_emailAddress_key', 'orders_customerId_fkey'),
        ('no column %s', 'billing_address', 'billing_currency')
    ) t (template, a, b) LOOP
        v := ARRAY[queen._error_signature(format(r.template, r.a)), queen._error_signature(format(r.template, r.b))];
        ASSERT v[1] <> v[2] AND v::text NOT LIKE '%<id>%', v;
    END LOOP;
END $$;

DO $$ -- a signature in a filter selects only its own cause
BEGIN
    PERFORM queen.push_many_v1('q', array_fill('1'::json, '{4}'), '{a,b,c,d}');
    PERFORM queen.nack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, NULL, 'dlq', p_error => 'status code ' || CASE p.partition
        WHEN 'a' THEN '401' WHEN 'd' THEN '1234567' ELSE '503' END)
    FROM queen.pop_v2('q', 4, p_max_partitions => 4) p;
    ASSERT ARRAY(
        SELECT format('%s: %s %s', c ->> 'signature', c ->> 'count', queen.summarize_dead_letters_v1('q', p_signature => c ->> 'signature') ->> 'total')
        FROM json_array_elements(queen.summarize_dead_letters_v1('q') -> 'causes') c ORDER BY (c ->> 'signature') COLLATE "C")
        = '{"status code 401: 1 1", "status code 503: 2 2", "status code <number>: 1 1"}';
    ASSERT queen.summarize_dead_letters_v1('q', p_signature => 'status code <n>') ->> 'total' = '0';
END $$;
ROLLBACK;
