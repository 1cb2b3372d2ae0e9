-- A member's requests are recorded only once per slack, because beside an old snapshot every version of its row stays
-- and is read by each later request of the group. The session is longer by as much, so that it never ends early.
-- Members choose a short timeout to be replaced quickly, and get no slack.
CREATE OR REPLACE FUNCTION queen._kafka_session_slack(p_timeout interval) RETURNS interval
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_timeout >= '30 seconds' THEN least(p_timeout / 3, '15 seconds') ELSE '0' END
$$;

CREATE OR REPLACE FUNCTION queen._kafka_session_end(p_last_seen_at timestamptz, p_timeout interval) RETURNS timestamptz
LANGUAGE sql STABLE AS $$
    SELECT p_last_seen_at + p_timeout + queen._kafka_session_slack(p_timeout)
$$;
