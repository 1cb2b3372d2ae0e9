-- While little changes, servers stop polling, and ask that changes be announced instead. The request is a time (Unix seconds)
-- in the sequence announce_until, so it expires if its server dies. Notifying transactions commit one at a time, so servers
-- withdraw the request when changes become frequent.
--
-- A writer reads the sequence after it has written one of the tables in _has_open_changes. A server sets the sequence
-- and then looks for locks on those tables. So either the writer sees the request, or the server sees the writer, or
-- the writer has ended and the server's next read sees its change.

-- Reports whether a request for announcements is in force. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_announcing() RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT (pg_sequence_last_value('queen.announce_until')::float8 > date_part('epoch', clock_timestamp())) IS TRUE
$$;

/*
 * Reports whether a notification is harmless to the transaction that sends it, and to others:
 * - PREPARE TRANSACTION refuses a transaction that has notified.
 * - Such a transaction holds the NOTIFY lock of the cluster while it waits for a synchronous standby. If the standby is
 *   gone, every other one that notifies waits too, even with synchronous_commit = local.
 * - Its commit fails if a listener in an open transaction has let the queue of notifications fill up.
 */
CREATE OR REPLACE FUNCTION queen._can_announce() RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT current_setting('max_prepared_transactions') = '0' AND current_setting('synchronous_standby_names') = ''
        AND pg_notification_queue_usage() < 0.5::float8
$$;

/*
 * Notifies the servers when the transaction commits, if they have asked for it. Callers first test that the sequence is
 * above 0, which saves them the call. If _can_announce has turned false since the request, a server finds the change
 * with its periodic reads, until its next renewal is refused.
 *
 * Locks:     the NOTIFY lock, at commit.
 */
CREATE OR REPLACE FUNCTION queen._announce_change() RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF queen._is_announcing() AND queen._can_announce() THEN
        PERFORM pg_notify('queen_wake', 'changed');
    END IF;
END $$;

/*
 * Reports whether an open transaction has written a table whose changes are announced. Pushes announce their own, which
 * costs less than a trigger; the other tables have the trigger _row_changed.
 *
 * Bounds:    the locks of the cluster.
 */
CREATE OR REPLACE FUNCTION queen._has_open_changes() RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT EXISTS (
        SELECT FROM pg_catalog.pg_locks l
        WHERE l.locktype = 'relation' AND l.mode = 'RowExclusiveLock'
          AND l.database = (SELECT d.oid FROM pg_catalog.pg_database d WHERE d.datname = current_database())
          AND l.relation IN ('queen.log_txns'::regclass, 'queen.arrivals'::regclass, 'queen.lease_changes'::regclass,
              'queen.queue_changes'::regclass, 'queen.log_timers'::regclass, 'queen.schedules'::regclass,
              'queen.system_state'::regclass, 'queen.job_checks'::regclass))
$$;
