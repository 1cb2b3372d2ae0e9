-- A queue with the option feedQueue is the source of a feed, and the queue that it names is the target. The checks in
-- this file keep every target in existence, numbered, of a fixed size, uncompacted and encrypted like its sources, so that
-- a step of the feed can rely on that. A feed copies every message of its source to the target, as a consumer group of the source.
-- feed_queue is '' in a queue without one.

-- Returns the name of the first queue that feeds a queue, or NULL. VOLATILE, so that it sees a feed whose configuration
-- the caller has waited for.
CREATE OR REPLACE FUNCTION queen._feed_source(r_target queen.queues) RETURNS text
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN (
        SELECT min(q.name) FROM queen.queues q
        WHERE q.tenant_id = r_target.tenant_id AND q.feed_queue = r_target.name AND q.feed_queue <> ''
          AND q.deleted_at IS NULL);
END $$;

-- Returns the request with which a source is popped. Conflation would drop messages, so it is off whatever the group's
-- registration says. A feed keeps the order even of an unordered queue.
CREATE OR REPLACE FUNCTION queen._feed_pop(r_source queen.queues, p_batch integer) RETURNS queen._pop_request
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_pop queen._pop_request := queen._new_pop(p_tenant_id => NULL, p_group => queen._feed_group(r_source.feed_queue), p_batch => p_batch,
        p_max_partitions => 0, p_auto_ack => true, p_subscription_mode => 'all');
BEGIN
    r_pop.tenant_id := r_source.tenant_id;
    r_pop := queen._load_queue(r_pop, r_source.name);
    r_pop.conflates := false;
    r_pop.records_completions := false; -- a feed may give back what it has popped
    r_pop.unordered := false;
    RETURN r_pop;
END $$;

/*
 * Validates a change of options against the feeds from and to a queue. A new feed's group is registered at once, so
 * that it holds retention before its first step.
 *
 * r_before is the queue before the change, and r_queue after it.
 *
 * Locks:     the caller holds the queue row. The target FOR SHARE, which waits for a change or deletion of it. If
 *            feedQueue changes, the feed's lock, and as _register_group.
 * Isolation: READ COMMITTED.
 * Raises:    QN400 with the option name as detail.
 */
CREATE OR REPLACE FUNCTION queen._configure_feed(r_before queen.queues, r_queue queen.queues) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    c_loss CONSTANT text := 'the feed uses partition names as keys, so only the newest message of each source partition would be kept';
    r_target queen.queues;
    v_source text := queen._feed_source(r_queue); -- NULL unless this queue is a target
    -- The first changed option that matters to a feed.
    v_option text := CASE
        WHEN r_queue.feed_queue <> r_before.feed_queue THEN 'feedQueue'
        WHEN r_queue.encryption_enabled <> r_before.encryption_enabled THEN 'encryptionEnabled'
        WHEN r_queue.numbered_partitions <> r_before.numbered_partitions THEN 'numberedPartitions' END;
    v_problem text;
BEGIN
    IF v_source IS NOT NULL AND r_before.cleanup_policy = 'delete' AND r_queue.cleanup_policy <> 'delete' THEN
        PERFORM queen._raise('QN400', format('cleanupPolicy must be delete while queue %s has this queue as its feedQueue: %s',
            to_json(v_source), c_loss), 'cleanupPolicy');
    ELSIF v_option IS NULL THEN
        RETURN;
    -- A target can change none of them. If it names itself as its feedQueue, the next branch has the better error.
    ELSIF v_source IS NOT NULL AND r_queue.feed_queue <> r_queue.name THEN
        PERFORM queen._raise('QN400', format('%s cannot change while queue %s has this queue as its feedQueue',
            v_option, to_json(v_source)), v_option);
    ELSIF r_queue.feed_queue <> '' THEN
        SELECT * INTO r_target FROM queen.queues q
        WHERE q.tenant_id = r_queue.tenant_id AND q.name = r_queue.feed_queue AND q.deleted_at IS NULL
        FOR SHARE;
        v_problem := CASE
            WHEN r_target.id IS NULL THEN 'does not exist; create it with numberedPartitions first'
            WHEN r_target.id = r_queue.id THEN 'is this queue itself'
            WHEN r_target.numbered_partitions = 0 THEN 'does not have numberedPartitions'
            WHEN r_target.cleanup_policy <> 'delete' THEN 'must not be compacted: ' || c_loss
            WHEN r_target.feed_queue <> '' THEN 'has a feedQueue of its own'
            WHEN r_target.encryption_enabled <> r_queue.encryption_enabled
                THEN 'must have the same encryptionEnabled as this queue' END;
    END IF;
    IF v_problem IS NOT NULL THEN
        PERFORM queen._raise('QN400', format('feedQueue %s %s', to_json(r_queue.feed_queue), v_problem), v_option);
    ELSIF v_option = 'feedQueue' THEN
        PERFORM pg_advisory_xact_lock(queen._feed_lock(r_queue.id));
        PERFORM queen._register_group(queen._feed_pop(r_queue, 1), p_conflation => false) WHERE r_queue.feed_queue <> '';
    END IF;
END $$;

-- Returns the warnings about a change of the option feedQueue.
CREATE OR REPLACE FUNCTION queen._feed_warnings(r_before queen.queues, r_queue queen.queues) RETURNS jsonb
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN r_before.feed_queue IN ('', r_queue.feed_queue) THEN '[]' ELSE jsonb_build_array(
        format('group %s keeps its position, and holds retention until it is deleted', to_json(queen._feed_group(r_before.feed_queue)))) END
$$;

/*
 * Ends the feed of a queue that is being deleted.
 *
 * Locks:     the caller holds the queue row. The feed's lock, so that no step outlasts its source.
 * Raises:    QN409 if the queue is a target.
 */
CREATE OR REPLACE FUNCTION queen._end_feed(r_queue queen.queues) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._require_no_feed_source(r_queue);
    IF r_queue.feed_queue <> '' THEN
        PERFORM pg_advisory_xact_lock(queen._feed_lock(r_queue.id));
    END IF;
END $$;

-- Raises QN409 if a queue is the target of a feed.
CREATE OR REPLACE FUNCTION queen._require_no_feed_source(r_queue queen.queues) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_source text := queen._feed_source(r_queue);
BEGIN
    IF v_source IS NOT NULL THEN
        PERFORM queen._raise('QN409', format('queue %s is the feedQueue of queue %s; remove that option first',
            to_json(r_queue.name), to_json(v_source)), 'queue');
    END IF;
END $$;

-- Raises QN409 if a group is that of a feed from one of the queues. Without its cursors, the feed would copy every
-- stored message again.
CREATE OR REPLACE FUNCTION queen._require_no_feed(p_queue_ids uuid[], p_group text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._raise('QN409', format('group %s belongs to the feedQueue of queue %s; remove that option first, or '
        'seek the group instead', to_json(p_group), to_json(q.name)), 'consumerGroup')
    FROM queen.queues q
    WHERE q.id = ANY (p_queue_ids) AND q.feed_queue <> '' AND queen._feed_group(q.feed_queue) = p_group;
END $$;
