-- Raises QN400 if the arrays of an ack do not match, a status is unknown or the isolation level is not READ COMMITTED.
CREATE OR REPLACE FUNCTION queen._check_ack(
    p_partition_ids uuid[],
    p_consumer_groups text[],
    p_lease_ids text[],
    p_counts integer[],
    p_transaction_ids text[],
    p_statuses text[],
    p_errors text[]
) RETURNS void
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_items integer := coalesce(cardinality(p_transaction_ids), 0);
    v_groups integer := coalesce(cardinality(p_partition_ids), 0);
BEGIN
    IF current_setting('transaction_isolation') <> 'read committed' THEN
        PERFORM queen._require_read_committed();
    ELSIF NOT (queen._is_list(p_partition_ids) AND queen._is_list(p_consumer_groups) AND queen._is_list(p_lease_ids)
        AND queen._is_list(p_counts)
        AND queen._is_list(p_transaction_ids) AND queen._is_list(p_statuses) AND queen._is_list(p_errors)) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_transaction_ids');
    ELSIF coalesce(cardinality(p_consumer_groups), 0) <> v_groups OR cardinality(p_lease_ids) <> v_groups
       OR coalesce(cardinality(p_counts), 0) <> v_groups OR array_position(p_counts, NULL) IS NOT NULL
       OR 0 > ANY (p_counts) THEN
        PERFORM queen._raise('QN400', 'partitions, groups, leases and counts must have one element a group',
            'p_counts');
    ELSIF coalesce(cardinality(p_statuses), 0) <> v_items OR cardinality(p_errors) <> v_items
       OR coalesce((SELECT sum(c) FROM unnest(p_counts) c), 0) <> v_items THEN
        PERFORM queen._raise('QN400', 'p_counts must add up to the number of items', 'p_counts');
    ELSIF array_position(p_consumer_groups, NULL) IS NOT NULL THEN
        PERFORM queen._raise('QN400', 'a consumer group must not be null', 'p_consumer_groups');
    ELSIF array_position(p_transaction_ids, NULL) IS NOT NULL THEN
        PERFORM queen._raise('QN400', 'a transaction id must not be null', 'p_transaction_ids');
    -- The first test saves the conversion to lower case in the usual call.
    ELSIF NOT p_statuses <@ '{completed}'
       AND NOT queen._lower_all(p_statuses) <@ '{completed,failed,retry,unstarted,split,dlq}' THEN
        PERFORM queen._raise('QN400', 'a status must be completed, failed, retry, unstarted, split or dlq',
            'p_statuses');
    END IF;
END $$;

-- Raises QN400 unless p_delays is NULL or has one valid delay per item.
CREATE OR REPLACE FUNCTION queen._check_delays(p_delays integer[], p_items integer, p_field text) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF NOT queen._is_list(p_delays) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', p_field);
    ELSIF cardinality(p_delays) <> p_items OR -1 > ANY (p_delays) THEN
        PERFORM queen._raise('QN400', format('%s needs one value of -1 or more per item', p_field), p_field);
    END IF;
END $$;

-- Raises QN400 unless the arrays of a completion are lists of equal length, no offset is NULL and the isolation
-- level is READ COMMITTED.
CREATE OR REPLACE FUNCTION queen._check_positions(
    p_partition_ids uuid[],
    p_groups text[],
    p_lease_ids text[],
    p_offsets bigint[]
) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF current_setting('transaction_isolation') <> 'read committed' THEN
        PERFORM queen._require_read_committed();
    ELSIF array_dims(p_offsets) = ALL (ARRAY[array_dims(p_partition_ids), array_dims(p_groups), array_dims(p_lease_ids)])
        AND queen._is_list(p_offsets) AND array_position(p_offsets, NULL) IS NULL THEN
        RETURN; -- this test costs half as much as those below
    ELSIF NOT (queen._is_list(p_partition_ids) AND queen._is_list(p_groups) AND queen._is_list(p_lease_ids)
        AND queen._is_list(p_offsets)) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_offsets');
    ELSIF cardinality(p_groups) IS DISTINCT FROM cardinality(p_partition_ids)
       OR cardinality(p_lease_ids) IS DISTINCT FROM cardinality(p_partition_ids)
       OR cardinality(p_offsets) IS DISTINCT FROM cardinality(p_partition_ids)
       OR array_position(p_offsets, NULL) IS NOT NULL THEN
        PERFORM queen._raise('QN400', 'the arrays must be equally long, and no offset null', 'p_offsets');
    END IF;
END $$;
