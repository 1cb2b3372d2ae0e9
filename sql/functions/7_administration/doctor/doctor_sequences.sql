-- Reports the sequences that are behind their data. Bounds are those of _sequence_positions.
CREATE OR REPLACE FUNCTION queen._doctor_sequences() RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT 'sequence', 'error', p.sequence::text,
        'the sequence is behind the stored data, as after a move by logical replication: ' || p.consequence,
        'SELECT queen.repair_sequences_v1();'
    FROM queen._sequence_positions() p
    WHERE p.stored > coalesce(pg_sequence_last_value(p.sequence), -1)
$$;
