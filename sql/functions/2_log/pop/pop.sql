/*
 * Delivers to a group from the given partitions in order, or from any ready partitions if p_ids is NULL. A server's list comes
 * with p_listed_at, the time at which each partition became ready; one that has been served since is left out. The request must
 * have passed _load_queue. Returns NULL if nothing is ready, or an empty array if other pops have just used up the group's limits.
 *
 * Locks:     an activity row of the group; in a search, its watermark; the cursors and due messages that it delivers from; its
 *            token bucket and slots. It waits only for the bucket, up to 50 ms, and when it creates a cursor, for a maintenance
 *            step.
 */
CREATE OR REPLACE FUNCTION queen._pop(r_pop queen._pop_request, p_ids uuid[], p_listed_at timestamptz[] DEFAULT NULL)
RETURNS queen.slice_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_batch queen._batch;
    v_batches queen._batch[];
    v_slices queen.slice_row[];
BEGIN
    -- Only a pop of named partitions that says where to start can do without a registration.
    IF r_pop.queue_id IS NULL OR (NOT queen._is_registered(r_pop) AND (p_ids IS NULL OR r_pop.subscription_mode IS NULL)) THEN
        RETURN NULL;
    ELSIF r_pop.unordered THEN
        -- Priorities apply to a search and to a server's list, but not to a pop that names its partition.
        -- by_priority is set when _pop_by_priority calls this function again.
        IF r_pop.by_priority IS NULL AND (p_ids IS NULL OR p_listed_at IS NOT NULL) AND queen._has_priorities(r_pop.queue_id) THEN
            RETURN queen._pop_by_priority(r_pop, p_ids, p_listed_at);
        END IF;
    END IF;
    IF cardinality(p_ids) > 1 THEN
        IF (SELECT count(DISTINCT u.id) FROM unnest(p_ids) u (id)) < cardinality(p_ids) THEN
            -- A repeated partition becomes NULL, so that the others keep their positions.
            p_ids := ARRAY(
                SELECT CASE WHEN row_number() OVER (PARTITION BY u.id ORDER BY u.ord) = 1 THEN u.id END
                FROM unnest(p_ids) WITH ORDINALITY u (id, ord) ORDER BY u.ord);
        END IF;
    END IF;

    -- Record the group's activity, and apply its pause and limits.
    PERFORM queen._touch_group(r_pop.queue_id, r_pop.consumer_group,
        CASE WHEN r_pop.auto_ack IS NOT TRUE THEN r_pop.lease_seconds ELSE 0 END);
    IF r_pop.has_controls THEN
        r_pop := queen._load_controls(r_pop);
    END IF;
    IF r_pop.max_messages = 0 THEN -- the group is paused, on hold or at one of its limits
        -- A group without a registration starts where it first meets a partition, even if it is paused.
        PERFORM queen._choose_batches(r_pop, queen._scan_list(r_pop, p_ids)) WHERE NOT queen._is_registered(r_pop);
        RETURN NULL;
    ELSIF p_ids IS NULL THEN
        v_slices := (queen._search(r_pop)).slices;
    ELSE
        -- First the short paths for a single partition. They leave v_slices NULL if they decline.
        IF cardinality(p_ids) <> 1 OR NOT queen._is_plain(r_pop) THEN
            NULL; -- no short path applies
        ELSIF r_pop.unordered THEN
            v_slices := queen._claim_unordered(r_pop, p_ids[1], p_listed_at[1]);
        ELSE
            r_batch := queen._claim_one(r_pop, p_ids[1], p_listed_at[1]);
            IF r_batch.last_offset IS NULL THEN -- it has declined
                IF queen._has_nothing_due(p_ids[1], r_pop.consumer_group, r_batch.head_offset, 'infinity') THEN
                    RETURN NULL;
                END IF;
            -- A task's spread partition may have jobs from before the order; see _is_unordered.
            ELSIF (r_pop.records_completions AND starts_with(r_batch.partition, queen._spread_prefix('normal'))) IS NOT TRUE
                AND NOT queen._may_be_canceled(r_pop.queue_id, p_ids[1], r_batch.committed) THEN
                v_slices := CASE WHEN r_batch.last_offset = r_batch.first_offset THEN queen._lease_one(r_pop, r_batch)
                    ELSE queen._deliver(r_pop, ARRAY[r_batch]) END;
            END IF;
        END IF;
        IF v_slices IS NOT NULL THEN
            IF r_pop.has_emitted THEN
                PERFORM queen._retract_earlier_runs(r_pop, v_slices);
            END IF;
            RETURN CASE WHEN cardinality(v_slices) > 0 THEN v_slices END;
        END IF;
        -- The general path. It repeats if no batch was readable, because _deliver has then moved the cursors past them.
        LOOP
            v_batches := (queen._choose_batches(r_pop, queen._scan_list(r_pop, p_ids, p_listed_at),
                p_candidates => cardinality(p_ids))).batches;
            v_slices := CASE WHEN r_pop.has_controls THEN queen._deliver_within_limits(r_pop, v_batches)
                ELSE queen._deliver(r_pop, v_batches) END;
            EXIT WHEN v_slices IS NOT NULL OR v_batches IS NULL;
        END LOOP;
    END IF;

    -- The id of a shared lease does not tell its members if they are open messages or lie in several partitions.
    IF r_pop.separate_leases IS NOT TRUE AND (queen._is_open_slice(v_slices[1])
       OR v_slices[1].partition_id <> v_slices[cardinality(v_slices)].partition_id) THEN
        PERFORM queen._record_lease_members(v_slices);
    END IF;
    -- A job that runs again discards the values that it emitted before.
    IF r_pop.has_emitted THEN
        PERFORM queen._retract_earlier_runs(r_pop, v_slices);
    END IF;
    RETURN v_slices;
END $$;
