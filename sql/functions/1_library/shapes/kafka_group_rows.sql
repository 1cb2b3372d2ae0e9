-- Row types for Kafka groups. In all of them, error is the name of a Kafka error, or empty. If reason is not empty, it
-- explains a refusal that the client's protocol cannot, and the server logs it.
CREATE OR REPLACE VIEW queen.kafka_outcome_row AS
SELECT
    0::integer AS item,
    ''::text AS error,
    ''::text AS reason
WHERE false;
COMMENT ON VIEW queen.kafka_outcome_row IS 'The outcome of a Kafka request, or of its element with the index item.';

CREATE OR REPLACE VIEW queen.kafka_join_row AS
SELECT
    ''::text AS error,
    ''::text AS reason,
    false AS waiting,
    ''::text AS member_id,
    0::integer AS generation,
    NULL::text AS protocol_type,
    NULL::text AS protocol,
    ''::text AS leader,
    ARRAY[]::text[] AS member_ids,
    ARRAY[]::text[] AS instance_ids,
    ARRAY[]::bytea[] AS metadata
WHERE false;
COMMENT ON VIEW queen.kafka_join_row IS
'The answer to JoinGroup, unless waiting is true. The arrays describe the members to a leader that must assign.';

CREATE OR REPLACE VIEW queen.kafka_sync_row AS
SELECT
    ''::text AS error,
    ''::text AS reason,
    false AS waiting,
    NULL::text AS protocol_type,
    NULL::text AS protocol,
    ''::bytea AS assignment
WHERE false;
COMMENT ON VIEW queen.kafka_sync_row IS 'The answer to SyncGroup, unless waiting is true.';

CREATE OR REPLACE VIEW queen.kafka_offset_row AS
SELECT
    ''::text AS error,
    ''::text AS topic,
    0::integer AS partition,
    0::bigint AS next_offset,
    ''::bytea AS metadata,
    NULL::integer AS leader_epoch
WHERE false;
COMMENT ON VIEW queen.kafka_offset_row IS 'A committed offset, which is that of the next message, or -1 for none.';

CREATE OR REPLACE VIEW queen.kafka_group_row AS
SELECT
    ''::text AS name,
    ''::text AS state,
    ''::text AS protocol_type,
    ''::text AS type
WHERE false;
COMMENT ON VIEW queen.kafka_group_row IS 'A group in the answer to ListGroups.';

CREATE OR REPLACE VIEW queen.kafka_description_row AS
SELECT
    ''::text AS state,
    ''::text AS protocol_type,
    ''::text AS protocol,
    ARRAY[]::text[] AS member_ids,
    ARRAY[]::text[] AS instance_ids,
    ARRAY[]::text[] AS client_ids,
    ARRAY[]::text[] AS client_hosts,
    ARRAY[]::bytea[] AS metadata,
    ARRAY[]::bytea[] AS assignments
WHERE false;
COMMENT ON VIEW queen.kafka_description_row IS 'A group in the answer to DescribeGroups, with an element per member.';

-- The checked arguments of JoinGroup.
CREATE OR REPLACE VIEW queen._kafka_join_request AS
SELECT
    NULL::text AS member_id,
    NULL::text AS instance_id,
    NULL::text AS client_id,
    NULL::text AS client_host,
    NULL::interval AS session_timeout,
    NULL::interval AS rebalance_timeout,
    NULL::text AS protocol_type,
    NULL::text[] AS protocols,
    NULL::bytea[] AS metadata, -- one for each of protocols
    NULL::bigint AS metadata_bytes,
    NULL::text[] AS topics,
    NULL::text AS group_type -- classic or consumer
WHERE false;

CREATE OR REPLACE VIEW queen.kafka_heartbeat_row AS
SELECT
    ''::text AS error,
    ''::text AS reason,
    0::integer AS epoch,
    false AS has_assignment,
    ARRAY[]::uuid[] AS topic_ids,
    ARRAY[]::integer[] AS partitions,
    false AS waiting,
    0::integer AS members,
    ARRAY[]::text[] AS patterns
WHERE false;
COMMENT ON VIEW queen.kafka_heartbeat_row IS
'The answer to ConsumerGroupHeartbeat. waiting is true if a partition may be on its way to the member, and members '
'then counts those of the group. A reason without an error says why a topic is not assigned. The server must send the '
'matches of patterns.';

CREATE OR REPLACE VIEW queen.kafka_consumers_row AS
SELECT
    ''::text AS error,
    ''::text AS state,
    0::integer AS generation,
    0::integer AS assigned_generation,
    ''::text AS assignor,
    '[]'::json AS members
WHERE false;
COMMENT ON VIEW queen.kafka_consumers_row IS 'A group in the answer to ConsumerGroupDescribe.';

-- Topics that have the same subscribers in a group.
CREATE OR REPLACE VIEW queen._kafka_pool AS
SELECT
    NULL::text[] COLLATE "C" AS member_ids,
    NULL::uuid[] AS queue_ids
WHERE false;

CREATE OR REPLACE VIEW queen.kafka_producer_row AS
SELECT
    ''::text AS error,
    ''::text AS reason,
    0::bigint AS producer_id,
    0::integer AS epoch
WHERE false;
COMMENT ON VIEW queen.kafka_producer_row IS 'The answer to InitProducerId.';

CREATE OR REPLACE VIEW queen.kafka_commit_row AS
SELECT
    ''::text AS error,
    ''::text AS reason,
    ''::text AS topic,
    0::integer AS partition,
    NULL::uuid AS partition_id,
    0::integer AS messages,
    0::bigint AS last_offset
WHERE false;
COMMENT ON VIEW queen.kafka_commit_row IS 'What a Kafka transaction has added to a partition, or why it did not end.';
