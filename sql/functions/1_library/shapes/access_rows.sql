-- Row types for API keys. The views only define columns and are never queried.
CREATE OR REPLACE VIEW queen.api_key_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS id,
    '00000000-0000-0000-0000-000000000000'::uuid AS tenant_id,
    ''::text AS name,
    ''::text AS role,
    'epoch'::timestamptz AS created_at,
    NULL::timestamptz AS last_used_at,
    NULL::timestamptz AS revoked_at
WHERE false;
COMMENT ON VIEW queen.api_key_row IS 'An API key without its secret. last_used_at can be up to a minute out of date.';
