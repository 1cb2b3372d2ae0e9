-- A rate limit is a token bucket that holds rate_messages tokens and refills in rate_seconds. Each delivered message
-- takes one token; refunds.sql says when it is returned.

-- Returns the tokens of a bucket at p_now, or NULL without a rate limit. A clock that steps back adds none.
CREATE OR REPLACE FUNCTION queen._tokens_at(
    r_controls queen.group_controls,
    r_bucket queen.group_buckets,
    p_now timestamptz
) RETURNS double precision
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN r_controls.rate_messages IS NOT NULL THEN least(r_controls.rate_messages, r_bucket.tokens
        + greatest(date_part('epoch', p_now - r_bucket.counted_at), 0) * r_controls.rate_messages
            / r_controls.rate_seconds) END
$$;

-- Returns the tokens of a group now, or NULL without a rate limit. Refunds are included unless another transaction has
-- locked the bucket.
CREATE OR REPLACE FUNCTION queen._tokens(r_controls queen.group_controls) RETURNS double precision
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_bucket queen.group_buckets;
BEGIN
    IF r_controls.rate_messages IS NULL THEN
        RETURN NULL;
    ELSIF EXISTS (
        SELECT FROM queen.group_refunds f
        WHERE f.queue_id = r_controls.queue_id AND f.consumer_group = r_controls.consumer_group AND NOT f.applied
    ) THEN
        IF pg_try_advisory_xact_lock(queen._bucket_lock(r_controls.queue_id, r_controls.consumer_group)) THEN
            PERFORM queen._apply_refunds(r_controls);
        END IF;
    END IF;
    SELECT * INTO r_bucket FROM queen.group_buckets b
    WHERE b.queue_id = r_controls.queue_id AND b.consumer_group = r_controls.consumer_group;
    -- A bucket from the future would otherwise stay empty until the clock has caught up.
    IF r_bucket.counted_at > clock_timestamp() + interval '1 second' THEN
        IF pg_try_advisory_xact_lock(queen._bucket_lock(r_bucket.queue_id, r_bucket.consumer_group)) THEN
            UPDATE queen.group_buckets b SET counted_at = clock_timestamp()
            WHERE b.queue_id = r_bucket.queue_id AND b.consumer_group = r_bucket.consumer_group;
        END IF;
    END IF;
    RETURN queen._tokens_at(r_controls, r_bucket, clock_timestamp());
END $$;

-- Locks a group's bucket and reports whether it could. It waits long enough for a pop that is committing, but not for
-- a transaction that stays open, and less than deadlock_timeout.
CREATE OR REPLACE FUNCTION queen._lock_bucket(p_queue_id uuid, p_group text) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text;
BEGIN
    IF pg_try_advisory_xact_lock(queen._bucket_lock(p_queue_id, p_group)) THEN
        RETURN true;
    END IF;
    BEGIN
        v_timeout := queen._limit_lock_wait('50ms');
        PERFORM pg_advisory_xact_lock(queen._bucket_lock(p_queue_id, p_group));
        v_timeout := set_config('lock_timeout', v_timeout, true);
        RETURN true;
    EXCEPTION WHEN lock_not_available THEN
        RETURN false; -- the rollback also restores lock_timeout
    END;
END $$;

-- Takes tokens from a group's bucket, adds the refill, and returns the token_position of the leases that they pay for.
-- A negative number gives back tokens that the same pop has taken. The caller holds the bucket's lock.
CREATE OR REPLACE FUNCTION queen._spend_tokens(r_controls queen.group_controls, p_tokens bigint) RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_position bigint;
BEGIN
    UPDATE queen.group_buckets b
    SET tokens = queen._tokens_at(r_controls, b, v_now) - p_tokens, counted_at = v_now,
        taken = b.taken + greatest(p_tokens, 0)
    WHERE b.queue_id = r_controls.queue_id AND b.consumer_group = r_controls.consumer_group
    RETURNING b.taken INTO v_position;
    RETURN v_position;
END $$;
