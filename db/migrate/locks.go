package migrate

import (
	"fmt"
	"regexp"
	"strings"
)

// lockAttempts gives a schema change about a minute to acquire its locks.
const lockAttempts = 18

// do returns a statement that runs a PL/pgSQL body.
func do(body string) string { return "DO $regent$\nBEGIN\n" + body + "\nEND\n$regent$;" }

// withLockAttempts returns a statement that locks the tables and views whose oids a query selects, and then runs a
// PL/pgSQL body. It does both under a short lock timeout, and tries again after a timeout.
//
// Every query on a table queues behind a schema change that waits for an open transaction. A failed attempt
// therefore releases all its locks and pauses. The timeout starts at 100 ms and grows, so that later attempts
// outlast slow readers and make PostgreSQL cancel a conflicting autovacuum.
//
// Under load, a call often holds the next relation while it waits for one that is already locked, and no timeout
// would outlast that. So only the first relation gets the whole timeout. If a later one is not free soon, the attempt
// starts again with that one, which leads to the order in which the calls themselves lock.
func withLockAttempts(relations, body string, attempts int) string {
	return fmt.Sprintf(`DO $regent$
DECLARE
    v_before text := current_setting('lock_timeout');
    v_relations oid[] := ARRAY(%s);
    v_relation oid;
    v_timeout int;
    v_end timestamptz;
    v_detail text;
BEGIN
    FOR v_attempt IN 1..%d LOOP
        v_timeout := 100 * 1.3 ^ (v_attempt - 1);
        v_end := clock_timestamp() + greatest(v_timeout, 500) * interval '1 ms';
        LOOP
            BEGIN
                PERFORM set_config('lock_timeout', v_timeout::text, true);
                FOREACH v_relation IN ARRAY v_relations LOOP
                    -- LOCK would also lock the tables of a view.
                    EXECUTE (
                        SELECT format(CASE relkind WHEN 'v' THEN 'ALTER VIEW %%s OWNER TO %%s' ELSE 'LOCK %%s' END,
                            oid::regclass, relowner::regrole)
                        FROM pg_catalog.pg_class WHERE oid = v_relation);
                    PERFORM set_config('lock_timeout', (v_timeout / 5)::text, true);
                END LOOP;
                v_relation := NULL;
                PERFORM set_config('lock_timeout', v_timeout::text, true);
%s
                PERFORM set_config('lock_timeout', v_before, true);
                RETURN;
            EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
                EXIT WHEN v_relation IS NULL OR v_relation = v_relations[1];
                v_relations := v_relation || array_remove(v_relations, v_relation);
                EXIT WHEN clock_timestamp() > v_end;
            WHEN dependent_objects_still_exist OR feature_not_supported THEN
                -- PostgreSQL raises the second if a column has the row type of a table that changes.
                GET STACKED DIAGNOSTICS v_detail = PG_EXCEPTION_DETAIL;
                RAISE USING ERRCODE = SQLSTATE, MESSAGE = concat_ws(': ', SQLERRM, nullif(v_detail, ''))
                    || '. If this names an object of your application, drop or change it, and `+dependentsRemedy+`';
            END;
            PERFORM pg_sleep(0.02);
        END LOOP;
        PERFORM pg_sleep(0.4);
    END LOOP;
    RAISE lock_not_available USING
        MESSAGE = 'open transactions hold locks in schema queen; migrate again when they have ended';
END
$regent$;`, relations, attempts, body)
}

// sqlNoRelations is the query for withLockAttempts when the body takes its locks itself.
const sqlNoRelations = `SELECT NULL::oid WHERE false`

var changedTable = regexp.MustCompile(`(?:ALTER TABLE|UPDATE|(?:CREATE [\w ]*INDEX|DROP TRIGGER) [\w ]+\sON)\s+(queen\w*\.\w+)`)

// sqlChangedTables returns a query for the existing tables that the text of a migration alters, updates or indexes.
// It is only a hint: a table that it misses is locked by its statement.
func sqlChangedTables(text string) string {
	var names []string
	for _, match := range changedTable.FindAllStringSubmatch(text, -1) {
		names = append(names, match[1])
	}
	return `SELECT t::oid FROM unnest('{` + strings.Join(names, ",") + `}'::text[]) n, pg_catalog.to_regclass(n) t WHERE t IS NOT NULL`
}
