-- Returns a lower bound of the digits that the numbers in p_value have as text, without printing them. jsonb stores
-- 1e131071 in a few bytes but prints it without the exponent. Only very large and very small numbers are counted; zero
-- is among them because of 0e-16383. The result is 0 if there are so few that printing them is cheap.
CREATE OR REPLACE FUNCTION queen._printed_digits(p_value jsonb) RETURNS bigint
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
DECLARE
    -- jsonb_path_query would take quadratic time to return the numbers as rows.
    v_numbers jsonb := jsonb_path_query_array(p_value, 'strict $.** ? (@.abs() > 1e20)');
BEGIN
    -- Each comparison allocates memory until its statement ends, so there are two statements with one each.
    v_numbers := v_numbers || jsonb_path_query_array(p_value, 'strict $.** ? (@.abs() < 1e-20)');
    IF jsonb_array_length(v_numbers) <= 32 THEN
        RETURN 0;
    END IF;
    -- The weight in a number's binary format is the count of its groups of four digits before the point, less one.
    -- It is in bytes 2 and 3 of numeric_send.
    RETURN (
        SELECT sum(CASE WHEN abs(x.n) < 1 THEN scale(x.n)
            ELSE 4 * (get_byte(numeric_send(x.n), 2) * 256 + get_byte(numeric_send(x.n), 3)) END)
        FROM (SELECT jsonb_array_elements(v_numbers)::numeric AS n) x);
END $$;
