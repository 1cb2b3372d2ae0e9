-- A fetch does not name its group, so it cannot apply the group's pause or limits. A group therefore has either
-- controls or Kafka consumers on a topic, and whichever comes second is refused. Only a member that joins a paused
-- group waits instead. What holds back a whole topic is applied by log_fetch_v3.

-- Returns the names of the members of a controls document that pause or limit its group.
CREATE OR REPLACE FUNCTION queen._restricting_controls(p_controls jsonb) RETURNS text[]
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT ARRAY(
        SELECT c.key FROM jsonb_each(p_controls - '{queue,consumerGroup,subscribed,pausedAt,queuePaused}'::text[]) c
        WHERE c.value NOT IN ('null', 'false') ORDER BY c.key COLLATE "C")
$$;

-- Returns the refusal for a Kafka consumer of a group that has controls on a topic or runs its task, or NULL. With
-- p_waits, a pause is reported by an error after which clients ask again.
CREATE OR REPLACE FUNCTION queen._kafka_check_controls(p_queue_id uuid, p_group text, p_waits boolean)
RETURNS queen.kafka_outcome_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_controls jsonb := queen._controls_document(p_queue_id, p_group);
    v_names text[] := queen._restricting_controls(v_controls);
    v_of_task text := queen._task_group_refusal(p_queue_id, p_group, 'kafka');
BEGIN
    RETURN CASE WHEN v_of_task IS NOT NULL THEN queen._kafka_outcome('POLICY_VIOLATION', v_of_task)
    WHEN 'paused' = ANY (v_names) THEN queen._kafka_outcome(
        CASE WHEN p_waits THEN 'COORDINATOR_LOAD_IN_PROGRESS' ELSE 'POLICY_VIOLATION' END,
        format('the group is paused on queue %s; resume it, or use another group', v_controls -> 'queue'))
    WHEN v_names <> '{}' THEN queen._kafka_outcome('POLICY_VIOLATION',
        format('the group has a limit on queue %s that cannot apply to Kafka consumers; remove %s, or use another '
            'group', v_controls -> 'queue', array_to_string(v_names, ' and '))) END;
END $$;

/*
 * Raises QN409 if p_changes pause or limit a group that Kafka consumers are using on a queue. Those that assign
 * themselves partitions are known only by their commits, which Flink sends only at checkpoints.
 *
 * Locks:     the caller holds the queue row, for which the first join on the queue waits.
 */
CREATE OR REPLACE FUNCTION queen._require_no_kafka_consumers(p_queue_id uuid, p_group text, p_changes jsonb)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_name text := (queen._restricting_controls(p_changes))[1];
    v_remedy text;
BEGIN
    IF v_name IS NULL THEN
        RETURN;
    ELSIF queen._kafka_hold_seconds(p_queue_id, p_group) > 0 THEN
        v_remedy := 'stop them';
    ELSIF EXISTS (
        SELECT FROM queen.group_activity a
        WHERE a.queue_id = p_queue_id AND a.consumer_group = p_group
        -- A recent commit by a consumer that is no member, and no pop since. The negative bound allows for a clock that was set
        -- back.
        HAVING clock_timestamp() - max(a.kafka_commit_at) BETWEEN '-6 minutes' AND '6 minutes'
           AND max(a.kafka_commit_at) > coalesce(max(a.popped_at), '-infinity')
    ) THEN
        v_remedy := 'wait until six minutes after their last commit';
    END IF;
    PERFORM queen._raise('QN409', format('%s cannot be set, because Kafka consumers are using group %s and would read '
        'on; %s, or pause the whole queue', v_name, to_json(p_group), v_remedy), v_name)
    WHERE v_remedy IS NOT NULL;
END $$;

-- Reports whether a commit that came from no member has been recorded in the last minute.
CREATE OR REPLACE FUNCTION queen._kafka_commit_is_recorded(p_queue_id uuid, p_group text) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM queen.group_activity a
        WHERE a.queue_id = p_queue_id AND a.consumer_group = p_group
          AND clock_timestamp() - a.kafka_commit_at BETWEEN '0' AND '1 minute');
END $$;

/*
 * Records a commit that comes from no member, at most once a minute.
 *
 * Locks:     one of the group's activity rows. Never waits.
 */
CREATE OR REPLACE FUNCTION queen._kafka_record_commit(p_queue_id uuid, p_group text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_tid tid;
BEGIN
    IF NOT queen._kafka_commit_is_recorded(p_queue_id, p_group) THEN
        v_tid := queen._lock_activity_row(p_queue_id, p_group);
        UPDATE queen.group_activity a SET kafka_commit_at = clock_timestamp()
        WHERE a.ctid = v_tid;
    END IF;
END $$;
