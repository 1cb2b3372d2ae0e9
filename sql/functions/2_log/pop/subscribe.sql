/*
 * Validates a request and calls _load_queue. On the group's first pop it registers the group, after creating the queue
 * if necessary. A pop of one partition, p_partition, does neither, except that it registers a group that asks for
 * conflation. Before that, it moves the queue's arrivals, which are older than the subscription.
 *
 * p_waited_ms marks a repeated attempt of a waiting pop. It does not create a deleted queue again, and the messages
 * pushed since the wait began count as new.
 *
 * Locks:     the arrivals that it moves, with their partitions. On a first pop, the group's advisory locks, its registration and
 *            its new cursors; if one of those stays locked for 50 ms, the next pop registers the group.
 * Raises:    QN400 for an invalid name, and as _check_pop, _load_queue and _register_unless_busy.
 */
CREATE OR REPLACE FUNCTION queen._subscribe(
    r_pop queen._pop_request,
    p_queue text,
    p_partition text,
    p_conflation boolean,
    p_waited_ms integer
) RETURNS queen._pop_request
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_loaded queen._pop_request := queen._load_queue(r_pop, p_queue);
BEGIN
    IF r_loaded.records_completions OR r_loaded.unordered THEN -- a task or an unordered queue can have arrivals
        IF current_setting('transaction_isolation') = 'read committed' THEN
            PERFORM queen._move_for_pop(r_loaded.queue_id, p_key => p_partition);
        END IF;
    END IF;
    -- The usual case: the group is registered, without conflation. Its names were checked when it registered.
    IF r_loaded.conflates IS FALSE AND p_conflation IS NOT TRUE
       AND current_setting('transaction_isolation') = 'read committed' THEN
        RETURN r_loaded;
    END IF;
    PERFORM queen._check_name(p_queue, 'queue'), queen._check_pop(r_pop, p_conflation);
    r_pop.subscription_mode := coalesce(r_pop.subscription_mode, 'all');
    IF p_waited_ms > 0 THEN
        -- Starting at the head would skip the push that created the partition during the wait. An extra 30 s allows for
        -- delay between the caller and the database. This delivers nothing older, because partitions that existed at
        -- the first call already have cursors. _subscription covers a deletion of those cursors. A wait counts up to a day.
        r_pop.new_since := least(r_pop.new_since,
            clock_timestamp() - make_interval(secs => 30 + least(p_waited_ms, 86400000) / 1000.0));
    END IF;
    r_pop.queue_id := r_loaded.queue_id;
    -- The group cannot register while its deletion is in progress, so remember when it first asked.
    IF NOT queen._is_registered(r_loaded) AND r_loaded.has_controls THEN
        PERFORM queen._record_return(r_pop) WHERE queen._has_reset(r_pop.queue_id, r_pop.consumer_group);
    END IF;
    -- A missing queue is created only by the first attempt of a pop that names no partition. On an existing queue, a pop of one
    -- partition registers only if it asks for conflation.
    IF NOT queen._is_registered(r_loaded) AND (CASE WHEN r_loaded.queue_id IS NULL
        THEN p_partition IS NULL AND p_waited_ms IS NULL ELSE p_partition IS NULL OR p_conflation END) THEN
        -- A first pop that rolled back left no cursor, but its registration locked the queue row.
        r_pop.random_order := (SELECT queen._rolled_back(q.xmax) FROM queen.queues q WHERE q.id = r_loaded.queue_id);
        IF r_loaded.records_completions THEN -- any that the move above has left would count as new
            PERFORM queen._move_all_arrivals(r_loaded.queue_id, p_wait => false) WHERE (queen._subscription(r_pop)).mode = 'new';
        END IF;
        PERFORM queen._register_unless_busy(r_pop, p_queue, p_conflation IS TRUE);
        r_loaded := queen._load_queue(r_pop, p_queue);
    END IF;
    IF r_loaded.conflates <> (p_conflation IS TRUE) THEN
        RAISE NOTICE 'group "%" was registered % conflation, and keeps to it', r_pop.consumer_group,
            CASE WHEN r_loaded.conflates THEN 'with' ELSE 'without' END;
    END IF;
    r_loaded.subscription_mode := r_pop.subscription_mode;
    r_loaded.new_since := r_pop.new_since;
    RETURN r_loaded;
END $$;
