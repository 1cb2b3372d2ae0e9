-- Row types for the inspection of Kafka transactions. For error and reason, see kafka_group_rows.sql.
CREATE OR REPLACE VIEW queen.kafka_transaction_row AS
SELECT
    ''::text AS transactional_id,
    0::bigint AS producer_id,
    ''::text AS state
WHERE false;
COMMENT ON VIEW queen.kafka_transaction_row IS 'A transactional id in the answer to ListTransactions.';

CREATE OR REPLACE VIEW queen.kafka_transaction_description_row AS
SELECT
    ''::text AS error,
    ''::text AS reason,
    ''::text AS state,
    0::bigint AS producer_id,
    0::integer AS epoch,
    0::integer AS timeout_ms,
    0::bigint AS started_ms,
    ARRAY[]::text[] AS topics,
    ARRAY[]::integer[] AS partitions
WHERE false;
COMMENT ON VIEW queen.kafka_transaction_description_row IS
'A transactional id in the answer to DescribeTransactions, with an element per partition.';

CREATE OR REPLACE VIEW queen.kafka_producer_state_row AS
SELECT
    0::integer AS item,
    ''::text AS error,
    ''::text AS reason,
    0::bigint AS producer_id,
    0::integer AS epoch,
    0::integer AS last_sequence,
    0::bigint AS used_ms,
    0::bigint AS transaction_offset
WHERE false;
COMMENT ON VIEW queen.kafka_producer_state_row IS
'A producer of the partition with the index item in DescribeProducers. transaction_offset is -1 if nothing is staged.';
