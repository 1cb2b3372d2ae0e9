/*
 * Delivers from any ready partitions of a queue. is_full is true if the pop delivered up to one of its limits.
 *
 * Partitions are served in rounds, oldest write first, and at most once per round. A write only moves a partition later
 * in that order, so a round misses none that was ready at its start. With P ready partitions and one consumer, each is
 * therefore served within 2P pops. When a round has nothing left, the pop starts the next one, which covers all
 * partitions.
 *
 * Locks:     the group's watermark; the cursors and due messages that it delivers from; the group's token bucket and slots; one
 *            of its activity rows. Waits only for the bucket, and when it creates a cursor.
 */
CREATE OR REPLACE FUNCTION queen._search(r_pop queen._pop_request, OUT slices queen.slice_row[], OUT is_full boolean)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- The round as the previous pop has left it. Its started_at is NULL if there is none.
    r_saved queen._round := queen._load_round(r_pop, p_restart => false);
    r_round queen._round := r_saved;
    r_chosen queen._choice;
    r_last queen._batch; -- the last partition that this pop serves
    v_started_at timestamptz;
    v_shuffle boolean;
    v_rolled_back_id uuid; -- a partition whose previous pop has rolled back
    v_try_short_path boolean := r_pop.batch = 1 AND (r_pop.separate_leases OR r_pop.random_order) IS NOT TRUE
        AND queen._is_plain(r_pop);
BEGIN
    -- Choose from the rest of the saved round, and if the pop is not full then, from a new one.
    LOOP
        v_started_at := coalesce(r_round.started_at, clock_timestamp());
        IF v_try_short_path THEN
            -- The short path for one message. It leaves a partition without a cursor (cursor_tid) to the scans.
            r_last := queen._first_ready(r_pop, r_round);
            IF queen._rolled_back(r_last.previous_locker) THEN
                v_rolled_back_id := r_last.partition_id; -- this pop's lock has overwritten xmax, so the scans could not tell
            ELSIF r_last.cursor_tid IS NOT NULL AND r_pop.unordered THEN
                slices := nullif(queen._claim_unordered(r_pop, r_last.partition_id, p_listed_at => NULL), '{}');
            ELSIF r_last.cursor_tid IS NOT NULL AND NOT queen._may_be_canceled(r_pop.queue_id, r_last.partition_id, r_last.committed) THEN
                slices := queen._lease_one(r_pop, r_last);
            END IF;
            IF slices IS NOT NULL THEN
                IF queen._is_worth_saving(r_saved, r_last) THEN
                    PERFORM queen._save_round(r_pop, r_saved, r_last, v_started_at);
                END IF;
                is_full := true;
                RETURN;
            END IF;
            v_try_short_path := r_last.partition_id IS NULL; -- if so, the scans would find nothing either
        END IF;
        -- Scan the pending partitions below the watermark, and then those above it.
        IF r_round.still_pending <> '{}' AND NOT v_try_short_path THEN
            r_chosen := queen._choose_batches(r_pop, queen._scan_list(r_pop, r_round.still_pending,
                array_fill(r_round.started_at, ARRAY[cardinality(r_round.still_pending)])), r_chosen.batches);
        END IF;
        IF r_chosen.is_full IS NOT TRUE AND NOT v_try_short_path THEN
            r_chosen := queen._choose_batches(r_pop, queen._scan_queue(r_pop, r_round), r_chosen.batches);
        END IF;
        EXIT WHEN r_chosen.is_full OR r_round.started_at IS NULL;
        r_round := queen._load_round(r_pop, p_restart => true);
    END LOOP;

    -- If the previous pop of the first partition has rolled back, its messages may always fail. Choose again in random order then.
    v_shuffle := r_chosen.batches IS NOT NULL AND (r_pop.random_order
        OR r_chosen.batches[1].partition_id = v_rolled_back_id OR queen._rolled_back(r_chosen.batches[1].previous_locker));
    IF v_shuffle THEN
        r_chosen := queen._choose_batches(r_pop,
            queen._scan_list(r_pop, queen._shuffled_partitions(r_pop, r_chosen.batches[1].partition_id)));
    END IF;
    slices := CASE WHEN r_pop.has_controls THEN queen._deliver_within_limits(r_pop, r_chosen.batches)
        ELSE queen._deliver(r_pop, r_chosen.batches) END;
    is_full := r_chosen.is_full IS TRUE AND cardinality(slices) > 0;
    IF slices IS NULL AND r_chosen.batches IS NOT NULL THEN
        SELECT s.slices, s.is_full INTO slices, is_full FROM queen._search(r_pop) s; -- the batches were unreadable
        RETURN;
    ELSIF v_shuffle OR cardinality(slices) = 0 THEN
        RETURN; -- the round stays where it is; the array is empty if other pops have used up the group's limits
    END IF;

    -- Save where the next pop continues. The size limit or the group's limits may have ended this one before its last batch.
    FOR i IN REVERSE coalesce(cardinality(r_chosen.batches), 0)..1 LOOP
        r_last := r_chosen.batches[i];
        EXIT WHEN r_last.partition_id = slices[cardinality(slices)].partition_id;
        is_full := true; -- this batch was not delivered, so a limit has been reached
    END LOOP;
    IF is_full THEN
        IF queen._is_worth_saving(r_saved, r_last) THEN
            PERFORM queen._save_round(r_pop, r_saved, r_last, coalesce(r_last.round_started_at, v_started_at));
        END IF;
    ELSIF r_saved.started_at < v_started_at - interval '1 second' THEN
        -- Nothing is left. Forget an old round, so that further pops scan only once.
        PERFORM queen._save_round(r_pop, r_saved, r_last => NULL, p_started_at => NULL);
    END IF;
END $$;
