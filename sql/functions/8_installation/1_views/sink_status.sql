CREATE OR REPLACE VIEW queen.sink_status AS
SELECT s.* FROM queen.list_sink_status_v1() s;
COMMENT ON VIEW queen.sink_status IS 'The progress of each sink on each queue that it archives.';
COMMENT ON COLUMN queen.sink_status.sink IS 'Name of the sink.';
COMMENT ON COLUMN queen.sink_status.queue IS 'Name of the queue.';
COMMENT ON COLUMN queen.sink_status.state IS
'ok, failing (it is retried), conflict (it needs an operator), paused, stopped (no server runs it) or missing (the '
'queue does not exist).';
COMMENT ON COLUMN queen.sink_status.destination IS 'Bucket or folder, with the prefix.';
COMMENT ON COLUMN queen.sink_status.owner IS 'Server that is working on the queue, or did so last.';
COMMENT ON COLUMN queen.sink_status.archived_until IS 'The pointer: the sink has processed every earlier message.';
COMMENT ON COLUMN queen.sink_status.lag_seconds IS 'Age of the pointer in whole seconds.';
COMMENT ON COLUMN queen.sink_status.windows IS 'Number of the last committed window.';
COMMENT ON COLUMN queen.sink_status.records IS 'Messages archived.';
COMMENT ON COLUMN queen.sink_status.bytes IS 'Size of the objects written.';
COMMENT ON COLUMN queen.sink_status.records_lost IS 'Messages deleted before they were archived.';
COMMENT ON COLUMN queen.sink_status.hold IS 'Whether the queue''s retention waits for this sink.';
COMMENT ON COLUMN queen.sink_status.last_commit_at IS 'When the last window was committed.';
COMMENT ON COLUMN queen.sink_status.last_error IS 'The latest failure. It remains after the sink has recovered.';
COMMENT ON COLUMN queen.sink_status.last_error_at IS 'Time of the latest failure.';
COMMENT ON COLUMN queen.sink_status.safe_time_held_by IS 'The open transaction that the sink is waiting for.';
