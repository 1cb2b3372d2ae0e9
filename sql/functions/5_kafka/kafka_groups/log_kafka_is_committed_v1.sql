/*
 * Reports whether log_kafka_commit_offsets_v1 would accept these offsets and have nothing to record. Idle consumers
 * commit the same offsets every few seconds. Unlike a commit, this locks nothing and needs no transaction id. If the
 * result is false, the commit decides.
 *
 * Isolation: READ COMMITTED only.
 * Bounds:    the members of the group and a few index lookups per element; without a generation, also a search for the
 *            group's live leases and recent pops.
 * Raises:    QN400 for mismatched arrays; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_is_committed_v1(
    p_group text,
    p_member_id text,
    p_instance_id text,
    p_generation integer,
    p_topics text[],
    p_partitions integer[],
    p_offsets bigint[],
    p_metadata bytea[] DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_leader_epochs integer[] DEFAULT NULL
) RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_group queen.kafka_groups := (
        SELECT g FROM queen.kafka_groups g WHERE g.tenant_id = v_tenant AND g.name = p_group COLLATE "C");
    v_queue_ids uuid[]; -- those on which the sender is known to be active
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM queen._check_lengths('p_topics', queen._list_length(p_topics), queen._list_length(p_partitions),
        queen._list_length(p_offsets), queen._list_length(p_metadata), queen._list_length(p_leader_epochs));
    IF p_generation < 0 AND coalesce(r_group.state, 'Empty') = 'Empty' THEN
        v_queue_ids := ARRAY(
            SELECT t.id FROM queen._kafka_named_topics(v_tenant, p_topics) t
            WHERE queen._kafka_commit_is_recorded(t.id, p_group) AND NOT queen._has_native_consumers(t.id, p_group));
    ELSIF r_group.type = 'consumer' THEN
        v_queue_ids := CASE
            WHEN queen._kafka_epoch_error(r_group, p_member_id, p_generation, p_topics, p_partitions) = ''
                AND queen._kafka_is_settled(r_group) THEN r_group.queue_ids END;
    ELSIF queen._kafka_generation_error(r_group, p_member_id, p_instance_id, p_generation) = ''
        AND queen._kafka_sends_heartbeats(r_group.id, p_member_id) AND queen._kafka_is_settled(r_group) THEN
        v_queue_ids := r_group.queue_ids;
    END IF;
    -- Every element must be on such a topic, and its cursor must already have the offset, metadata and leader epoch (-1 for none).
    -- The cursor must have no lease (worker_id), no offset outside the log (kafka_offset), and no offset staged by a transaction.
    RETURN v_queue_ids IS NOT NULL AND NOT EXISTS (
        SELECT FROM queen._kafka_requested_partitions(v_tenant, p_topics, p_partitions) r
        JOIN unnest(p_offsets, p_metadata) WITH ORDINALITY u (next_offset, metadata, ord) ON u.ord = r.item + 1
        WHERE (r.queue_id = ANY (v_queue_ids) AND (
            SELECT c.committed + 1 = u.next_offset AND c.kafka_metadata = coalesce(u.metadata, '')
               AND c.worker_id IS NULL AND c.kafka_offset IS NULL
               AND c.kafka_leader_epoch IS NOT DISTINCT FROM nullif(p_leader_epochs[u.ord], -1)
            FROM queen.log_consumers c WHERE c.partition_id = r.partition_id AND c.consumer_group = p_group
        ) AND NOT EXISTS (
            SELECT FROM queen.kafka_staged_offsets o
            WHERE o.consumer_group = p_group COLLATE "C" AND o.partition_id = r.partition_id)) IS NOT TRUE);
END $$;
COMMENT ON FUNCTION queen.log_kafka_is_committed_v1(text, text, text, integer, text[], integer[], bigint[], bytea[],
    uuid, integer[]) IS
'Reports whether a commit of a Kafka client would succeed and change nothing.';
