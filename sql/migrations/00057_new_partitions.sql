-- +goose Up

-- The foreign key locked the queue's row for each new partition, which needs a multixact whenever two transactions
-- overlap. A shared advisory lock, _new_partition_lock, takes its place.
ALTER TABLE queen.log_partitions DROP CONSTRAINT log_partitions_queue_id_fkey;

-- The row is still locked above READ COMMITTED, where only that shows that the queue has changed, and from a
-- transaction's 17th queue on, so that the lock table does not fill. A setting of the transaction lists its queues; a
-- rollback to a savepoint undoes the setting together with the locks. The functions of earlier releases, which lack
-- _new_partition_lock, rely on the row alone.
-- +goose StatementBegin
CREATE OR REPLACE FUNCTION queen._partitions_created() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_held text := coalesce(current_setting('regent.growing_queues', true), '');
    v_id uuid;
BEGIN
    FOR v_id IN SELECT DISTINCT c.queue_id FROM changed c ORDER BY 1 LOOP
        CONTINUE WHEN strpos(v_held, v_id::text) > 0;
        IF length(v_held) < 16 * 36 AND current_setting('transaction_isolation') = 'read committed'
           AND to_regproc('queen._new_partition_lock') IS NOT NULL THEN
            PERFORM pg_advisory_xact_lock_shared(uuid_hash_extended(v_id, -20));
            v_held := set_config('regent.growing_queues', v_held || v_id::text, true);
        ELSE
            PERFORM FROM queen.queues q WHERE q.id = v_id FOR KEY SHARE;
        END IF;
    END LOOP;
    -- Those of a dump that is restored were created before.
    INSERT INTO queen.partition_events (queue_id, created)
    SELECT queue_id, count(*) FROM changed WHERE created_at >= now() GROUP BY queue_id;
    RETURN NULL;
END $$;
-- +goose StatementEnd

-- Partitions go with their queue even when somebody deletes the row by hand, after those being created have committed.
-- +goose StatementBegin
CREATE FUNCTION queen._queues_deleted() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET enable_seqscan = off
SET jit = off AS $$
DECLARE
    v_ids uuid[] := ARRAY(SELECT d.id FROM deleted d ORDER BY 1);
BEGIN
    IF cardinality(v_ids) > 32 THEN
        LOCK TABLE queen.log_partitions IN SHARE MODE;
    ELSE
        PERFORM pg_advisory_xact_lock(uuid_hash_extended(u.id, -20)) FROM unnest(v_ids) u (id);
    END IF;
    DELETE FROM queen.log_partitions p WHERE p.queue_id = ANY (v_ids);
    RETURN NULL;
END $$;
-- +goose StatementEnd
REVOKE ALL ON FUNCTION queen._queues_deleted() FROM PUBLIC;
CREATE TRIGGER queues_deleted AFTER DELETE ON queen.queues
    REFERENCING OLD TABLE AS deleted FOR EACH STATEMENT EXECUTE FUNCTION queen._queues_deleted();

-- With random ids, each new partition changes another page of every index that begins with the id, and after a
-- checkpoint all these pages go to the WAL. A time would not do, because a lease finds its partition by the first 40
-- bits alone, which partitions of the same moment would share.
CREATE SEQUENCE queen.log_partitions_id_seq MINVALUE 0 MAXVALUE 1099511627775 CYCLE;
COMMENT ON SEQUENCE queen.log_partitions_id_seq IS 'The first 40 bits of the ids of new partitions. The others are random.';
SELECT pg_catalog.setval('queen.log_partitions_id_seq', (random() * 549755813887)::bigint);
ALTER TABLE queen.log_partitions ALTER COLUMN id SET DEFAULT
    encode(substr(int8send(nextval('queen.log_partitions_id_seq')), 4) || substr(uuid_send(gen_random_uuid()), 6), 'hex')::uuid;
