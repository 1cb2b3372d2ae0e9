-- +goose Up

CREATE SEQUENCE queen.announce_until MINVALUE 0;
COMMENT ON SEQUENCE queen.announce_until IS
'The time, in seconds since 1970, until which changes send a notification because a server has stopped polling for '
'them; otherwise 0. Unlike a row, a sequence is current in every snapshot.';

-- The functions of earlier releases lack _announce_change, but they do not set the sequence either.
-- +goose StatementBegin
CREATE FUNCTION queen._row_changed() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    IF pg_sequence_last_value('queen.announce_until') > 0 THEN
        PERFORM queen._announce_change();
    END IF;
    RETURN NULL;
END $$;
-- +goose StatementEnd
REVOKE ALL ON FUNCTION queen._row_changed() FROM PUBLIC;

CREATE TRIGGER system_state_announce AFTER INSERT OR UPDATE OR DELETE ON queen.system_state
    FOR EACH ROW EXECUTE FUNCTION queen._row_changed();
CREATE TRIGGER schedules_announce AFTER INSERT OR UPDATE OF fire_at ON queen.schedules
    FOR EACH ROW EXECUTE FUNCTION queen._row_changed();
CREATE TRIGGER log_timers_announce AFTER INSERT OR UPDATE OF fire_at ON queen.log_timers
    FOR EACH ROW EXECUTE FUNCTION queen._row_changed();
CREATE TRIGGER queue_changes_announce AFTER INSERT ON queen.queue_changes
    FOR EACH ROW EXECUTE FUNCTION queen._row_changed();
CREATE TRIGGER lease_changes_announce AFTER INSERT ON queen.lease_changes
    FOR EACH ROW EXECUTE FUNCTION queen._row_changed();
