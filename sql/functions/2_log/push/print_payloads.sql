/*
 * Converts jsonb payloads to text. jsonb prints numbers without exponents, so a few kilobytes can become gigabytes. The
 * loop stops as soon as the text is too large, and counts the digits of a large payload before printing it.
 *
 * Raises:    QN413 if the text would exceed both 16 MiB and 32 times the size of the jsonb. Numbers in the range of
 *            double precision never cause that.
 */
CREATE OR REPLACE FUNCTION queen._print_payloads(p_payloads jsonb[]) RETURNS json[]
LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE
    v_bytes_left bigint := greatest(16777216, 32::bigint * pg_column_size(p_payloads));
    v_payload jsonb;
    v_text json;
    v_texts json[] := '{}';
BEGIN
    IF NOT queen._is_list(p_payloads) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_payloads');
    END IF;
    FOREACH v_payload IN ARRAY p_payloads LOOP
        -- 4 KiB of jsonb print as at most 45 MB.
        EXIT WHEN pg_column_size(v_payload) > 4096 AND queen._printed_digits(v_payload) > v_bytes_left;
        v_text := v_payload::json;
        v_bytes_left := v_bytes_left - coalesce(pg_column_size(v_text), 0);
        EXIT WHEN v_bytes_left < 0;
        v_texts := array_append(v_texts, v_text);
    END LOOP;
    IF cardinality(v_texts) < cardinality(p_payloads) THEN
        PERFORM queen._raise('QN413', 'the numbers in the payload have too many digits', 'payload',
            'jsonb prints numbers without exponents. Push the text as json instead, and give a unique job a uniqueKey.');
    END IF;
    RETURN v_texts;
END $$;
