-- Prefixes the details of a violation with the meaning of its check. The SQL reference is generated from this list.
CREATE OR REPLACE FUNCTION queen._explain_violation(p_check text, p_details text) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT concat_ws(': ', (
        SELECT c.meaning
        FROM (VALUES
            ('T-1 range', 'segments overlap or lie outside the partition''s offsets'),
            ('T-1 frames', 'a segment does not hold the messages that it records'),
            ('T-1 reclaimed', 'a deleted segment was left behind'),
            ('T-2 hole', 'messages are missing between two segments'),
            ('T-3 hash row', 'the deduplication index does not match the segments'),
            ('T-4 stamps', 'timestamps do not increase with the offset'),
            ('T-5 cursor', 'a group''s position or lease is invalid'),
            ('T-9 log start', 'the partition does not begin at its first segment'),
            ('T-10 oldest stamp', 'retention has the wrong time for the oldest message'),
            ('T-10 oldest hash row', 'retention has the wrong time for the oldest deduplication entry'),
            ('bytes', 'a segment records the wrong size'),
            ('dead letter', 'a dead letter refers to a message that was never stored'),
            ('hash', 'a deduplication entry does not match its transaction id'),
            ('head', 'the partition does not end at its last segment'),
            ('hidden', 'a group''s pops do not find a partition with pending messages'),
            ('id range', 'the deduplication index records the wrong range of transaction ids'),
            ('ids', 'message ids do not follow the timestamps'),
            ('job id', 'the id of a job is not recorded, so its duplicates are not detected'),
            ('last write', 'the time of the last push is wrong, so pops can miss the partition'),
            ('open message', 'a message that a group has received and not finished is recorded wrongly'),
            ('orphan', 'rows remain without their partition or queue'),
            ('running sum', 'the cumulative sizes of the segments do not add up'),
            ('size', 'the partition reports the wrong size'),
            ('total', 'the partition reports the wrong number of messages'),
            ('watermarks', 'the offsets up to which rows were deleted are out of order')
        ) c (name, meaning)
        WHERE c.name = p_check), p_details)
$$;
