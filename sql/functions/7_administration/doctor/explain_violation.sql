-- Prefixes the details of a violation with the meaning of its check. The SQL reference is generated from this list.
CREATE OR REPLACE FUNCTION queen._explain_violation(p_check text, p_details text) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT concat_ws(': ', (
        SELECT c.meaning
        FROM (VALUES
            ('bytes', 'a segment records the wrong size'),
            ('cursor', 'a group''s position or lease is invalid'),
            ('dead letter', 'a dead letter refers to a message that was never stored'),
            ('hash', 'a deduplication entry does not match its transaction id'),
            ('hash row', 'the deduplication index does not match the segments'),
            ('head', 'the partition does not end at its last segment'),
            ('hidden', 'a group''s pops do not find a partition with pending messages'),
            ('hole', 'messages are missing between two segments'),
            ('id range', 'the deduplication index records the wrong range of transaction ids'),
            ('ids', 'message ids do not follow the timestamps'),
            ('job id', 'the id of a job is not recorded, so its duplicates are not detected'),
            ('last write', 'the time of the last push is wrong, so pops can miss the partition'),
            ('leftover segment', 'a deleted segment was left behind'),
            ('log start', 'the partition does not begin at its first segment'),
            ('oldest hash row', 'retention has the wrong time for the oldest deduplication entry'),
            ('oldest timestamp', 'retention has the wrong time for the oldest message'),
            ('open message', 'a message that a group has received and not finished is recorded wrongly'),
            ('orphan', 'rows remain without their partition or queue'),
            ('running sum', 'the cumulative sizes of the segments do not add up'),
            ('segment contents', 'a segment does not hold the messages that it records'),
            ('segment range', 'segments overlap or lie outside the partition''s offsets'),
            ('size', 'the partition reports the wrong size'),
            ('timestamps', 'timestamps do not increase with the offset'),
            ('total', 'the partition reports the wrong number of messages'),
            ('watermarks', 'the offsets up to which rows were deleted are out of order')
        ) c (name, meaning)
        WHERE c.name = p_check), p_details)
$$;
