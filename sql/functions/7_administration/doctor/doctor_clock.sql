/*
 * Reports a clock that is behind the times it has recorded.
 *
 * Bounds:    one index lookup per queue, and the sinks.
 */
CREATE OR REPLACE FUNCTION queen._doctor_clock() RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT
        'clock', 'error', format('database %s', current_database()),
        format('the clock stepped back: recorded times are up to %s s ahead. Until %s, new messages can get that time, '
            'and delayed messages, retention and the archive wait for it. If the clock is right now, the statement '
            'moves those times to the present; pushes and pops wait while it runs',
            ceil(extract(epoch FROM t.at - clock_timestamp())), queen._utc(t.at)),
        'SELECT queen.repair_clock_v1();'
    FROM (
        -- The latest recorded time: of the clock itself, of a sink's pointer, or of the last write to any queue.
        SELECT queen._clamp_time(greatest(queen._latest_clock(), (SELECT max(a.archived_until) FROM queen.sink_queues a), (
            SELECT max((SELECT queen._last_write(p.last_write_at, p.last_stamp) FROM queen.log_partitions p
                WHERE p.queue_id = q.id ORDER BY p.last_write_at DESC LIMIT 1))
            FROM queen.queues q WHERE q.deleted_at IS NULL), 'epoch')) AS at
        OFFSET 0
    ) t
    WHERE t.at > clock_timestamp() + interval '1 second'
$$;
