package migrate

import (
	"context"
	"fmt"
	"log/slog"
	"regexp"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

// This file removes the routines and views of an earlier release. A running call keeps the body that it started
// with and finds its helpers by name, so as little as possible is dropped while such calls may exist.

// callGrace is how long a migration waits for the transactions that were open when it replaced the functions.
const callGrace = 10 * time.Second

const (
	// sqlNoteOldRows notes where the catalog stores the routines and views. Replacing one moves its row, so a row that
	// is still in its place after the files belongs to none of them. Transaction ids would not tell, because an
	// application's migration tool may use savepoints, and apply several releases in one transaction.
	// It also notes how many columns each view has, for sqlCheckDependentResults.
	sqlNoteOldRows = `PERFORM pg_catalog.set_config('regent.old_routines', ARRAY(
    SELECT ctid FROM pg_catalog.pg_proc WHERE pronamespace = 'queen'::regnamespace)::text, true);
PERFORM pg_catalog.set_config('regent.old_views', ARRAY(
    SELECT w.ctid FROM pg_catalog.pg_rewrite w JOIN pg_catalog.pg_class c ON c.oid = w.ev_class
    WHERE c.relnamespace = 'queen'::regnamespace)::text, true);
PERFORM pg_catalog.set_config('regent.old_widths', coalesce(pg_catalog.json_object_agg(oid, relnatts), '{}')::text, true)
FROM pg_catalog.pg_class WHERE relnamespace = 'queen'::regnamespace AND relkind = 'v';`
	sqlOldRoutines = `SELECT unnest(pg_catalog.current_setting('regent.old_routines')::tid[])`
	sqlOldViews    = `SELECT unnest(pg_catalog.current_setting('regent.old_views')::tid[])`

	// sqlAllRoutines selects the routines of the schema, except for members of another extension.
	sqlAllRoutines = `
        FROM pg_catalog.pg_proc p
        WHERE p.pronamespace = 'queen'::regnamespace
            AND NOT EXISTS (
                SELECT FROM pg_catalog.pg_depend e
                WHERE e.classid = 'pg_proc'::regclass AND e.objid = p.oid AND e.deptype = 'e'
                    AND e.refobjid IS DISTINCT FROM (SELECT x.oid FROM pg_catalog.pg_extension x WHERE x.extname = 'regent'))`

	// sqlOwnRoutines selects the routines that function files manage. Trigger functions belong to the migrations.
	sqlOwnRoutines = sqlAllRoutines + `
            AND p.prorettype NOT IN ('trigger'::regtype, 'event_trigger'::regtype)`

	// A routine that is in the way of a new one is renamed instead of dropped, because a running statement may
	// already have resolved its oid.
	sqlSelectRetire = `SELECT format('ALTER ROUTINE %s RENAME TO %I', p.oid::regprocedure, '_retired_' || p.oid)`
	sqlIsRetired    = `p.proname ~ '^_retired_[0-9]+$'`

	sqlLeftoverRoutines = sqlOwnRoutines + `
            AND (p.ctid IN (` + sqlOldRoutines + `) OR ` + sqlIsRetired + `)`

	// Leftovers are routines and views that no file wrote: renamed ones, and overloads with an
	// old signature.
	sqlLeftovers = `SELECT format('DROP ROUTINE IF EXISTS %s', p.oid::regprocedure)` + sqlLeftoverRoutines + `
        UNION ALL
        SELECT format('DROP VIEW IF EXISTS %s', c.oid::regclass)
        FROM pg_catalog.pg_class c
        JOIN pg_catalog.pg_rewrite w ON w.ev_class = c.oid AND w.rulename = '_RETURN'
        WHERE c.relnamespace = 'queen'::regnamespace
            AND c.relkind = 'v'
            AND w.ctid IN (` + sqlOldViews + `)
            AND NOT EXISTS (
                SELECT FROM pg_catalog.pg_depend e
                WHERE e.classid = 'pg_class'::regclass AND e.objid = c.oid AND e.deptype = 'e'
                    AND e.refobjid IS DISTINCT FROM (SELECT x.oid FROM pg_catalog.pg_extension x WHERE x.extname = 'regent'))`

	// A leftover cannot stay beside a new routine of the same name that accepts as many arguments, because calls
	// would be ambiguous.
	sqlAmbiguousLeftovers = sqlSelectRetire + sqlLeftoverRoutines + `
            AND NOT ` + sqlIsRetired + `
            AND EXISTS (
                SELECT FROM pg_catalog.pg_proc n
                WHERE n.pronamespace = p.pronamespace AND n.proname = p.proname
                    AND n.ctid <> ALL (` + sqlOldRoutines + `)
                    AND n.pronargs - n.pronargdefaults <= p.pronargs AND p.pronargs - p.pronargdefaults <= n.pronargs)`

	sqlOpenTransactions = `SELECT l.virtualxid
        FROM pg_catalog.pg_locks l
        JOIN pg_catalog.pg_stat_activity a ON a.pid = l.pid
        WHERE l.locktype = 'virtualxid' AND a.datname = current_database() AND a.usesysid IS NOT NULL
            AND a.pid <> pg_catalog.pg_backend_pid()`
)

var (
	// A script is one transaction, so it drops the leftovers at once.
	sqlDropLeftovers = do(sqlCopyGrants + "\n" + sqlDrop(sqlLeftovers))

	// Up only renames the ambiguous leftovers, and drops them all later. It tries that now, so that a leftover which is
	// in use stops the upgrade before the functions are committed. No call needs an unused forwarder.
	sqlCheckLeftovers = do(sqlCopyGrants + "\nBEGIN\n" + sqlDrop(sqlLeftovers) + `
    RAISE SQLSTATE 'QNTRY';
EXCEPTION WHEN SQLSTATE 'QNTRY' THEN
    NULL;
END;
` + sqlDrop(sqlForwarders) + "\n" + sqlDrop(sqlAmbiguousLeftovers))
)

// sqlDrop returns a block that runs the DROP or RENAME statements selected by a query. The objects may depend on each other, so
// it makes rounds while one of them drops something. What then remains is in use from outside, and raises
// an error that names the dependent objects.
func sqlDrop(query string) string {
	return `DECLARE
    v_drop text;
    v_left text[];
    v_kept text[];
    v_detail text;
    v_dependents text;
BEGIN
    SELECT array_agg(d.stmt ORDER BY d.stmt) INTO v_left
    FROM (
        ` + query + `
    ) d(stmt);
    WHILE v_left IS NOT NULL LOOP
        v_kept := NULL;
        v_dependents := NULL;
        FOREACH v_drop IN ARRAY v_left LOOP
            BEGIN
                EXECUTE v_drop;
            EXCEPTION WHEN dependent_objects_still_exist THEN
                v_kept := v_kept || v_drop;
                GET STACKED DIAGNOSTICS v_detail = PG_EXCEPTION_DETAIL;
                v_dependents := concat_ws('; ', v_dependents, replace(v_detail, chr(10), '; '));
            END;
        END LOOP;
        IF v_kept = v_left THEN
            RAISE object_not_in_prerequisite_state USING MESSAGE = format(
                'the upgrade removes or changes what other objects need: %s. Drop those of your application, '
                'upgrade again, and then recreate them ` + dependentsHelp + `', v_dependents);
        END IF;
        v_left := v_kept;
    END LOOP;
END;`
}

// dropLeftovers drops the leftovers that sqlRecord has listed, once the calls that may need them have ended.
func (s *session) dropLeftovers(ctx context.Context, log *slog.Logger) error {
	const newest = ` WHERE release = (SELECT max(release) FROM queen.schema_functions)`
	const listed = `SELECT unnest(leftovers) FROM queen.schema_functions` + newest
	obsolete, err := texts(ctx, s.conn, listed)
	if err != nil || len(obsolete) == 0 {
		return err
	}
	if err := s.awaitOpenTransactions(ctx); err != nil {
		return fmt.Errorf("wait for running calls: %w", err)
	}
	_, err = s.conn.Exec(ctx, withLockAttempts(sqlNoRelations, sqlDrop(listed), lockAttempts)+`
		UPDATE queen.schema_functions SET leftovers = '{}', catalogue = `+catalogueExpr+newest)
	if err != nil {
		return fmt.Errorf("drop functions and views that no file defines: %w", err)
	}
	log.InfoContext(ctx, "obsolete functions and views dropped", "count", len(obsolete))
	return nil
}

func (s *session) awaitOpenTransactions(ctx context.Context) error {
	open, err := texts(ctx, s.conn, sqlOpenTransactions)
	for end := time.Now().Add(callGrace); err == nil && len(open) > 0 && time.Now().Before(end); {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(20 * time.Millisecond):
		}
		open, err = texts(ctx, s.conn, sqlOpenTransactions+` AND l.virtualxid = ANY ($1)`, open)
	}
	return err
}

var helperDefinition = regexp.MustCompile(`CREATE OR REPLACE (?:FUNCTION|PROCEDURE) queen\.(_\w+)`)

// helpers returns the names of the private routines that the file defines.
func (f file) helpers() (names []string) {
	for _, m := range helperDefinition.FindAllStringSubmatch(f.text, -1) {
		names = append(names, m[1])
	}
	return names
}

// replacement returns a statement that applies the file over an earlier release. A private helper may change its
// result type or the names of its parameters, which CREATE OR REPLACE refuses. The file's old helpers then make way.
func (f file) replacement() string {
	var handler string
	if names := f.helpers(); len(names) > 0 {
		handler = "EXCEPTION WHEN invalid_function_definition THEN\n" +
			`FOR v_rename IN ` + sqlSelectRetire + ` FROM pg_catalog.pg_proc p
    WHERE p.pronamespace = 'queen'::regnamespace AND p.proname = ANY ('{` + strings.Join(names, ",") + `}')
LOOP EXECUTE v_rename; END LOOP;
EXECUTE v_text;
`
	}
	return "-- functions/" + f.path + "\nDO $file$\nDECLARE v_rename text; v_text text := $text$" + f.text + "$text$;\nBEGIN\nEXECUTE v_text;\n" +
		handler + "END\n$file$;"
}

func texts(ctx context.Context, q Querier, query string, args ...any) ([]string, error) {
	rows, err := q.Query(ctx, query, args...)
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, pgx.RowTo[string])
}
