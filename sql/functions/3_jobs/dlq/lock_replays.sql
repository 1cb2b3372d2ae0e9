/*
 * Returns a replay for each dead letter, with a result if it cannot be moved. p_needs_envelope refuses plaintext.
 *
 * A replay is a row of the type _replay; see README.md. p_only_group sends each message only to the group that failed.
 *
 * Locks:     the dead letters, last in the lock order, FOR UPDATE SKIP LOCKED; a locked one is busy.
 */
CREATE OR REPLACE FUNCTION queen._lock_replays(p_ids uuid[], p_partition_ids uuid[], p_only_group boolean, p_needs_envelope boolean)
RETURNS queen._replay[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_replay queen._replay;
    r_checked queen._replay; -- the last replay for which _only_group_error was called, with that error
    v_replays queen._replay[] := '{}';
BEGIN
    FOR r_replay IN
        SELECT given.item, given.id, given.partition_id,
            (SELECT p.name FROM queen.log_partitions p WHERE p.id = given.partition_id) AS partition,
            letter.consumer_group, letter.transaction_id, letter.failed_at, letter.only_group, letter.unique_key, letter.error,
            NULL AS code, NULL AS result, NULL AS message_id, NULL AS "offset"
        FROM unnest(p_ids, p_partition_ids) WITH ORDINALITY given (id, partition_id, item)
        LEFT JOIN LATERAL (
            SELECT x.consumer_group, x.transaction_id, x.failed_at, queen._only_group(x, p_only_group) AS only_group,
                queen._unique_key(x.headers) AS unique_key, queen._letter_error(x, p_needs_envelope) AS error
            FROM queen.log_dlq x WHERE x.id = given.id FOR UPDATE SKIP LOCKED) letter ON true
    LOOP
        IF r_replay.failed_at IS NULL THEN -- the dead letter is locked or gone
            SELECT coalesce(letter.consumer_group, ''), coalesce(letter.transaction_id, ''), coalesce(letter.failed_at, 'epoch'),
                CASE WHEN letter.id IS NULL THEN 'gone' ELSE 'busy' END,
                CASE WHEN letter.id IS NOT NULL THEN 'another session holds the dead letter; try again' END
            INTO r_replay.consumer_group, r_replay.transaction_id, r_replay.failed_at, r_replay.result, r_replay.error
            FROM (SELECT) one LEFT JOIN queen.log_dlq letter ON letter.id = r_replay.dlq_id; -- one row, even if it is gone
        ELSIF r_replay.only_group IS NOT NULL OR r_replay.error IS NOT NULL THEN
            -- Check that the group can receive the message, once for each run of replays with the same partition and group.
            IF r_replay.partition_id IS DISTINCT FROM r_checked.partition_id
                OR r_replay.only_group IS DISTINCT FROM r_checked.only_group THEN
                r_checked := r_replay;
                r_checked.error := queen._only_group_error(r_replay.partition_id, r_replay.only_group);
            END IF;
            r_replay.code := CASE WHEN r_checked.error IS NOT NULL THEN 'QN400' WHEN r_replay.error IS NOT NULL THEN 'QN409' END;
            r_replay.error := coalesce(r_checked.error, r_replay.error);
            r_replay.result := CASE WHEN r_replay.error IS NOT NULL THEN 'failed' END;
        END IF;
        v_replays := array_append(v_replays, r_replay);
    END LOOP;
    RETURN v_replays;
END $$;

-- Returns the reason why a dead letter cannot be redriven, or NULL. A seek back lets its job be canceled after its failure.
CREATE OR REPLACE FUNCTION queen._letter_error(r_letter queen.log_dlq, p_encrypted boolean) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM FROM queen.log_cancellations x
    WHERE x.partition_id = r_letter.partition_id AND x."offset" = r_letter."offset"
      AND x.consumer_group IN ('', r_letter.consumer_group)
      AND x.canceled_at > r_letter.failed_at;
    IF FOUND THEN
        IF (SELECT s.state IN ('canceled', 'canceling')
            FROM queen._states(r_letter.partition_id, r_letter.consumer_group, r_letter."offset", r_letter."offset", now()) s) THEN
            RETURN 'its job has been canceled since it failed';
        END IF;
    END IF;
    RETURN queen._replay_error(r_letter.payload, p_encrypted);
END $$;

/*
 * Returns the reason why a dead letter's payload cannot be pushed to a queue, or NULL if it can.
 *
 * Bounds:    one payload.
 */
CREATE OR REPLACE FUNCTION queen._replay_error(
    p_payload text,
    p_encrypted boolean
) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_payload IS NULL THEN
        RETURN 'the message was already deleted when it failed, its payload is lost';
    ELSIF p_encrypted AND NOT queen._are_envelopes(ARRAY[p_payload]) THEN
        RETURN 'the queue is encrypted and the dead letter is not: replay it over HTTP, through a '
            'server that has a key';
    END IF;
    PERFORM p_payload::json;
    RETURN NULL;
EXCEPTION WHEN data_exception THEN
    RETURN 'the stored payload is damaged, it is no JSON';
END $$;
