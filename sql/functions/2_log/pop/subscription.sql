/*
 * Resolves a request's subscription arguments to the mode (all, new or timestamp) and time that a registration stores.
 * Queue mode is always all. If start_at is set, new cursors start at that time. is_returning means that the group is
 * one of _returning_groups and must receive the queue from its first message; a time that it names takes precedence.
 *
 * A returning group was reading a deleted queue of the same name. r_pop.new_since is the time from which a waiting pop counts messages
 * as new.
 *
 * Raises:    QN400 for an unparsable time.
 */
CREATE OR REPLACE FUNCTION queen._subscription(
    r_pop queen._pop_request,
    OUT mode text,
    OUT since timestamptz,
    OUT start_at timestamptz,
    OUT is_returning boolean
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_from text := lower(btrim(r_pop.subscription_from));
    v_now timestamptz := clock_timestamp();
    r_deleted queen.deleted_groups;
BEGIN
    mode := CASE
        WHEN r_pop.consumer_group COLLATE "C" = '__QUEUE_MODE__' THEN 'all'
        WHEN v_from NOT IN ('', 'now') THEN 'timestamp'
        WHEN v_from = 'now' OR lower(btrim(r_pop.subscription_mode)) IN ('new', 'new-only', 'new_only', 'newonly')
            THEN 'new'
        ELSE 'all' END;
    start_at := CASE mode WHEN 'timestamp' THEN r_pop.subscription_from::timestamptz
        WHEN 'new' THEN r_pop.new_since END;
    IF mode = 'new' THEN
        -- A group that was deleted starts when it first popped again (returned_at), but not before its deletion.
        SELECT * INTO r_deleted FROM queen.deleted_groups d
        WHERE d.queue_id = r_pop.queue_id AND d.consumer_group = r_pop.consumer_group;
        start_at := least(start_at, r_deleted.returned_at);
        -- The group may have consumed messages since then, and have been deleted afterwards.
        IF start_at < r_deleted.deleted_at THEN
            start_at := r_deleted.deleted_at;
        END IF;
    END IF;
    since := coalesce(start_at, CASE mode WHEN 'new' THEN v_now ELSE 'epoch' END);
    is_returning := mode <> 'timestamp' AND r_pop.consumer_group IN (
        SELECT g.consumer_group FROM queen._returning_groups(r_pop.queue_id, v_now) g);
EXCEPTION WHEN data_exception THEN
    PERFORM queen._raise('QN400', 'subscriptionFrom is not a valid time', 'subscriptionFrom');
END $$;

/*
 * Records where a pop in mode new would start a group whose deletion is still in progress. The group cannot subscribe
 * yet, and would otherwise skip what is pushed until the last step.
 *
 * Locks:     the group's row of deleted_groups, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._record_return(r_pop queen._pop_request) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.deleted_groups d SET returned_at = s.since
    FROM queen._subscription(r_pop) s
    WHERE s.mode = 'new' AND d.ctid = (
        SELECT x.ctid FROM queen.deleted_groups x
        WHERE x.queue_id = r_pop.queue_id AND x.consumer_group = r_pop.consumer_group AND x.returned_at IS NULL
        FOR NO KEY UPDATE SKIP LOCKED);
END $$;
