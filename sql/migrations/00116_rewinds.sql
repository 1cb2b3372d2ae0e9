-- +goose Up
-- Release 8 has left a wait marked until the redriven job reached it. A redrive deletes it, so do that for earlier redrives.
WITH RECURSIVE messages (journal_id, journal_offset, partition_id, at) AS (
    SELECT e.partition_id, e."offset", e.partition_id, e."offset" FROM queen.job_journal e WHERE e.reopened
    UNION
    SELECT m.journal_id, m.journal_offset, x.partition_id, x."offset"
    FROM messages m JOIN queen.log_redrives x ON x.origin_partition_id = m.partition_id AND x.origin_offset = m.at
)
DELETE FROM queen.job_journal e
USING (
    SELECT m.journal_id, m.journal_offset FROM messages m GROUP BY 1, 2
    HAVING NOT bool_or(EXISTS (SELECT FROM queen.log_dlq d WHERE d.partition_id = m.partition_id AND d."offset" = m.at))
) j
WHERE e.partition_id = j.journal_id AND e."offset" = j.journal_offset AND e.reopened;
COMMENT ON COLUMN queen.job_journal.reopened IS 'The failure of the entry has ended the latest run, so a redrive forgets it.';

ALTER TABLE queen.job_checks ADD COLUMN redrives boolean;
COMMENT ON COLUMN queen.job_checks.redrives IS 'The child is to run again, because its parent has been redriven.';

ALTER TABLE queen.log_dlq ADD COLUMN caught boolean;
COMMENT ON COLUMN queen.log_dlq.caught IS 'The job is a child whose parent has continued without it, and has forgotten it since.';

ALTER TABLE queen.log_redrives ADD COLUMN rewound boolean;
COMMENT ON COLUMN queen.log_redrives.rewound IS 'The job was redriven from an earlier step, and has other step keys from this message on.';
