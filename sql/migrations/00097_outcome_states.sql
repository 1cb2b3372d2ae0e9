-- +goose Up
COMMENT ON TABLE queen.log_timer_outcomes IS
'What has become of a job whose reference has a time instead of an offset, because it was delayed or spooled, or the response '
'to its push was lost. job_hash stands for its tenant, queue, partition and transaction id.';
COMMENT ON COLUMN queen.log_timer_outcomes.state IS
'canceled, or fired if the job is stored; deliver_at is the time in its reference. spooled means that it is stored and the '
'server did not pass that time; deliver_at is then when the row was written.';
