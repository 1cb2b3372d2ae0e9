/*
 * Returns the next 1,000 queues in id order and stores the position, or NULL for all queues if there is no position.
 *
 * The position is scanned_id, which is reset after the last queue. scanned_to only tells whether there is a position: it is
 * -infinity if not.
 *
 * Locks:     the position's row.
 */
CREATE OR REPLACE FUNCTION queen._take_retention_queues() RETURNS uuid[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_at record;
    v_ids uuid[];
BEGIN
    SELECT * INTO r_at FROM queen._maintenance_position('retention', p_queue_id => NULL);
    IF r_at.scanned_to > '-infinity' THEN
        v_ids := ARRAY(
            SELECT q.id FROM queen.queues q WHERE q.id > r_at.scanned_id AND q.deleted_at IS NULL
            ORDER BY q.id LIMIT 1001);
    END IF;
    PERFORM queen._store_maintenance_position('retention', p_queue_id => NULL, p_settings => '', p_scanned_to => clock_timestamp(),
        p_scanned_id => CASE WHEN cardinality(v_ids) > 1000 THEN v_ids[1000] END);
    RETURN v_ids[:1000];
END $$;
