/*
 * Pushes the messages that a feed has popped, and gives back those that it cannot push now, so that a later step pops them again.
 * The messages of a source partition must be adjacent and in order. Normally one push stores them all. After an error, the push is
 * halved until it succeeds or has only the message at fault, so that the messages before that one and those of other partitions are
 * still copied.
 *
 * Locks:     the caller holds the cursors. Then as log_push_v1.
 * Bounds:    messages not reached within a second are given back.
 * Raises:    errors of the database server, such as a full disk, which must not count against a message.
 */
CREATE OR REPLACE FUNCTION queen._copy_feed(r_target queen.queues, p_messages queen._feed_message[])
RETURNS queen.feed_step_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_out queen.feed_step_row := ROW(0, false, '{}'::text[]); -- copied, done, warnings
    v_deadline timestamptz := clock_timestamp() + interval '1 second';
    v_size integer := cardinality(p_messages); -- how many of the remaining messages the next push takes
    v_free integer[];
BEGIN
    WHILE cardinality(p_messages) > 0 LOOP
        BEGIN
            PERFORM queen._push_copies(r_target, p_messages[: v_size]);
            r_out.copied := r_out.copied + v_size;
            p_messages := p_messages[v_size + 1 :];
            v_size := 2 * v_size;
        EXCEPTION WHEN lock_not_available THEN -- continue with the messages whose partition in the target (number) is free
            v_free := queen._lock_free_numbers(r_target, ARRAY(SELECT DISTINCT m.number FROM unnest(p_messages) m));
            PERFORM queen._give_back(r_target,
                ARRAY(SELECT m FROM unnest(p_messages) m WHERE m.number <> ALL (v_free)));
            p_messages := ARRAY(SELECT m FROM unnest(p_messages) m WHERE m.number = ANY (v_free));
        WHEN transaction_rollback OR connection_exception OR insufficient_resources OR operator_intervention
            OR system_error THEN
            RAISE;
        WHEN OTHERS THEN
            IF v_size = 1 THEN -- this is the message at fault; give it back with the rest of its source partition
                r_out.warnings := r_out.warnings || format('offset %s of partition %s cannot be copied: %s',
                    p_messages[1].at, to_json(p_messages[1].partition), sqlerrm);
                v_size := (SELECT count(*) FROM unnest(p_messages) m WHERE m.partition_id = p_messages[1].partition_id);
                PERFORM queen._give_back(r_target, p_messages[: v_size], sqlerrm);
                p_messages := p_messages[v_size + 1 :];
                v_size := 1;
            ELSE
                v_size := v_size / 2;
                CONTINUE; -- whatever the time, or a slow failure would never be traced to its message
            END IF;
        END;
        v_size := least(v_size, cardinality(p_messages));
        IF v_size > 0 AND clock_timestamp() > v_deadline THEN
            PERFORM queen._give_back(r_target, p_messages);
            EXIT;
        END IF;
    END LOOP;
    RETURN r_out;
END $$;

-- Stores a copy of each message in a target, with the name of its partition as the key and a generated transaction id.
-- Envelopes are bound only to their tenant, so they are copied as they are. Raises QN409 for plaintext in an encrypted
-- target. The copies for a task get those of its rules that they can meet. Locks and other errors are those of log_push_v1.
CREATE OR REPLACE FUNCTION queen._push_copies(r_target queen.queues, p_messages queen._feed_message[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r record;
    r_groups record;
    r_push queen._push_request;
    v_ruled queen._ruled_group[];
    v_rows queen.push_row[];
BEGIN
    SELECT array_agg(m.number) AS numbers, array_agg(m.payload) AS payloads, array_agg(m.partition) AS keys,
           array_agg(m.trace_id) AS trace_ids, array_agg(m.producer_sub) AS subs,
           array_agg(queen._feed_headers(m.headers, m.key)) AS headers
    INTO r
    FROM unnest(p_messages) m;
    -- For the rules of a task, each message is a group of its own. It counts as already accepted, so that no rule refuses it.
    IF r_target.kind = 'task' THEN
        SELECT array_agg(r_target.name) AS queues, array_agg(queen._spread_name(n)) AS partitions, array_agg(1) AS counts,
            array_agg(clock_timestamp()) AS times
        INTO r_groups FROM unnest(r.numbers) n;
        r_push := queen._new_push_request(r_target.tenant_id, r_groups.queues, r_groups.partitions, r_groups.counts);
        v_ruled := queen._ruled_groups(r_push, r.payloads, p_keys => r.keys, p_headers => r.headers, p_accepted_at => r_groups.times);
    END IF;
    IF v_ruled IS NULL THEN
        v_rows := queen._push_numbered(r_target.tenant_id, r_target.name, r.numbers, r.payloads, p_ids => NULL, p_keys => r.keys,
            p_trace_ids => queen._unless_all_null(r.trace_ids), p_producer_subs => queen._unless_all_null(r.subs),
                p_headers => queen._unless_all_null(r.headers));
    ELSE
        v_rows := queen._push_by_rules(r_push, v_ruled, r.payloads, p_keys => r.keys, p_trace_ids => r.trace_ids, p_producer_subs => r.subs,
            p_headers => r.headers);
    END IF;
    PERFORM queen._raise(p.code, 'the feedQueue is encrypted, and the message was stored before its queue was')
    FROM unnest(v_rows) p WHERE p.status = 'failed';
END $$;

-- Returns the headers of a copy, in their original order. The original key becomes regent-key, even if that exceeds the
-- limits of _headers_text. regent-kafka-key is renamed, because it would stand for the new key. regent-only-group is
-- removed, because every group receives the copy.
CREATE OR REPLACE FUNCTION queen._feed_headers(p_headers text, p_key text) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_headers IS NULL THEN
        RETURN '{"regent-key":' || to_json(p_key)::text || '}';
    END IF;
    RETURN (
        SELECT '{' || string_agg(to_json(h.name)::text || ':' || h.value::text, ',') || '}'
        FROM (
            SELECT CASE e.key WHEN 'regent-kafka-key' THEN 'regent-original-kafka-key' ELSE e.key END, e.value
            FROM json_each(p_headers::json) e
            WHERE e.key <> 'regent-only-group' AND (e.key <> 'regent-key' OR p_key IS NULL)
              AND (e.key <> 'regent-original-kafka-key' OR p_headers::json -> 'regent-kafka-key' IS NULL)
            UNION ALL
            SELECT 'regent-key', to_json(p_key) WHERE p_key IS NOT NULL
        ) h (name, value));
END $$;

-- Locks those of the numbered partitions that no other transaction holds, and returns their numbers.
CREATE OR REPLACE FUNCTION queen._lock_free_numbers(r_target queen.queues, p_numbers integer[]) RETURNS integer[]
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN ARRAY(
        SELECT n FROM unnest(p_numbers) n
        WHERE queen._try_lock_spread(ARRAY[r_target.name], ARRAY[queen._spread_name(n)], r_target.tenant_id));
END $$;
