package migrate

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// This file removes the routines and views of an earlier release. A running call keeps the body that it started
// with and finds its helpers by name, so as little as possible is dropped while such calls may exist.

// callGrace is how long a migration waits for the transactions that were open when it replaced the functions.
const callGrace = 10 * time.Second

const (
	// sqlOwnRoutines selects the routines that function files manage. Trigger functions belong to the migrations, and
	// members of another extension to that extension.
	sqlOwnRoutines = `
        FROM pg_catalog.pg_proc p
        WHERE p.pronamespace = 'queen'::regnamespace
            AND p.prorettype NOT IN ('trigger'::regtype, 'event_trigger'::regtype)
            AND NOT EXISTS (
                SELECT FROM pg_catalog.pg_depend e
                WHERE e.classid = 'pg_proc'::regclass AND e.objid = p.oid AND e.deptype = 'e'
                    AND e.refobjid IS DISTINCT FROM (SELECT x.oid FROM pg_catalog.pg_extension x WHERE x.extname = 'regent'))`

	sqlSelectDrop = `SELECT format('DROP ROUTINE %s', p.oid::regprocedure)`

	// A routine that is in the way of a new one is renamed instead of dropped, because a running statement may
	// already have resolved its oid.
	sqlSelectRetire = `SELECT format('ALTER ROUTINE %s RENAME TO %I', p.oid::regprocedure, '_retired_' || p.oid)`
	sqlIsRetired    = `p.proname ~ '^_retired_[0-9]+$'`

	sqlLeftoverRoutines = sqlOwnRoutines + `
            AND (p.xmin <> pg_catalog.pg_current_xact_id()::xid OR ` + sqlIsRetired + `)`

	// Leftovers are routines and views that no file wrote in this transaction: renamed ones, and overloads with an
	// old signature.
	sqlLeftovers = sqlSelectDrop + sqlLeftoverRoutines + `
        UNION ALL
        SELECT format('DROP VIEW %s', c.oid::regclass)
        FROM pg_catalog.pg_class c
        JOIN pg_catalog.pg_rewrite w ON w.ev_class = c.oid AND w.rulename = '_RETURN'
        WHERE c.relnamespace = 'queen'::regnamespace
            AND c.relkind = 'v'
            AND w.xmin <> pg_catalog.pg_current_xact_id()::xid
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
                    AND n.xmin = pg_catalog.pg_current_xact_id()::xid
                    AND n.pronargs - n.pronargdefaults <= p.pronargs AND p.pronargs - p.pronargdefaults <= n.pronargs)`

	sqlOpenTransactions = `SELECT l.virtualxid
        FROM pg_catalog.pg_locks l
        JOIN pg_catalog.pg_stat_activity a ON a.pid = l.pid
        WHERE l.locktype = 'virtualxid' AND a.datname = current_database() AND a.usesysid IS NOT NULL
            AND a.pid <> pg_catalog.pg_backend_pid()`
)

// The extension's update script is one transaction, so it drops everything at once.
var (
	sqlDropLeftovers = sqlCopyGrants + "\n" + sqlDrop(sqlLeftovers)
	sqlDropPrivate   = sqlDrop(sqlSelectDrop + sqlOwnRoutines + ` AND p.proname LIKE '\_%'`)
)

// sqlDrop returns a block that runs the DROP or RENAME statements selected by a query. The objects may depend on each other, so
// it makes rounds while one of them drops something. What then remains is in use from outside, and raises
// PostgreSQL's error.
func sqlDrop(query string) string {
	return `DO $regent$
DECLARE
    v_drop text;
    v_left text[];
    v_kept text[];
BEGIN
    SELECT array_agg(d.stmt ORDER BY d.stmt) INTO v_left
    FROM (
        ` + query + `
    ) d(stmt);
    WHILE v_left IS NOT NULL LOOP
        v_kept := NULL;
        FOREACH v_drop IN ARRAY v_left LOOP
            BEGIN
                EXECUTE v_drop;
            EXCEPTION WHEN dependent_objects_still_exist THEN
                v_kept := v_kept || v_drop;
            END;
        END LOOP;
        IF v_kept = v_left THEN
            EXECUTE v_kept[1];
        END IF;
        v_left := v_kept;
    END LOOP;
END
$regent$;`
}

// dropWith runs sqlDrop with a list, which the query reads as sqlList because a DO block takes no parameters.
func dropWith(ctx context.Context, tx pgx.Tx, query string, list []string) error {
	if _, err := tx.Exec(ctx, `SELECT pg_catalog.set_config('regent.list', $1::text[]::text, true)`, list); err != nil {
		return err
	}
	_, err := tx.Exec(ctx, sqlDrop(query))
	return err
}

const sqlList = `pg_catalog.current_setting('regent.list')::text[]`

// checkLeftovers passes on the grants of the leftovers, renames the ambiguous ones, and returns the statements that drop
// them all. It tries those, so that a leftover which is in use stops the migration before anything is committed.
func checkLeftovers(ctx context.Context, tx pgx.Tx) ([]string, error) {
	if _, err := tx.Exec(ctx, sqlCopyGrants+sqlDrop(sqlAmbiguousLeftovers)); err != nil {
		return nil, err
	}
	if _, err := tx.Exec(ctx, "SAVEPOINT trial; "+sqlDropLeftovers+" ROLLBACK TO trial; RELEASE trial"); err != nil {
		return nil, err
	}
	return texts(ctx, tx, sqlLeftovers)
}

// dropLeftovers runs the statements of checkLeftovers once the calls that may need the leftovers have ended. If it is
// interrupted, they stay until the next upgrade and do no harm.
func (s *session) dropLeftovers(ctx context.Context, t target, statements []string) error {
	if len(statements) == 0 {
		return nil
	}
	if err := s.awaitOpenTransactions(ctx); err != nil {
		return fmt.Errorf("wait for running calls: %w", err)
	}
	err := pgx.BeginFunc(ctx, s.conn, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `SET LOCAL lock_timeout = '30s'`); err != nil {
			return err
		}
		if err := dropWith(ctx, tx, `SELECT unnest(`+sqlList+`)`, statements); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, sqlRecord(t))
		return err
	})
	if err != nil {
		return fmt.Errorf("drop functions and views that no file defines: %w", err)
	}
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

// isRedefinition reports the error of CREATE OR REPLACE when the result type or the name of a parameter would change.
// A private helper may change in this way, but the old one must make way first.
func isRedefinition(err error) bool {
	var pg *pgconn.PgError
	return errors.As(err, &pg) && pg.Code == "42P13"
}

var helperDefinition = regexp.MustCompile(`CREATE OR REPLACE (?:FUNCTION|PROCEDURE) queen\.(_\w+)`)

// helpers returns the names of the private routines that the file defines.
func (f file) helpers() (names []string) {
	for _, m := range helperDefinition.FindAllStringSubmatch(f.text, -1) {
		names = append(names, m[1])
	}
	return names
}

// findChangedHelpers applies the files in a transaction that it rolls back, and returns the private helpers of each
// file that fails with a redefinition.
func (s *session) findChangedHelpers(ctx context.Context, t target) (changed []string, err error) {
	tx, err := s.conn.BeginTx(ctx, pgx.TxOptions{IsoLevel: pgx.ReadCommitted})
	if err != nil {
		return nil, fmt.Errorf("look for changed helpers: %w", err)
	}
	defer func() { err = errors.Join(err, tx.Rollback(ctx)) }()
	if _, err := tx.Exec(ctx, sqlBeforeFiles); err != nil {
		return nil, fmt.Errorf("prepare function transaction: %w", err)
	}
	if err := applyFiles(ctx, tx, t.files, onRedefinition); err != nil {
		return nil, err
	}
	return texts(ctx, tx, `SELECT pg_catalog.string_to_table(pg_catalog.current_setting('regent.changed', true), ',')`)
}

// onRedefinition returns the EXCEPTION clause that retires the file's helpers, notes their names and tries again.
func onRedefinition(f file) string {
	return fmt.Sprintf(`EXCEPTION WHEN invalid_function_definition THEN
    PERFORM pg_catalog.set_config('regent.list', '{%[1]s}', true), pg_catalog.set_config('regent.changed',
        concat_ws(',', pg_catalog.current_setting('regent.changed', true), '%[1]s'), true);
    %[2]s
    EXECUTE v_text;`, strings.Join(f.helpers(), ","), sqlDrop(sqlRetireListed))
}

const sqlRetireListed = sqlSelectRetire + sqlOwnRoutines + ` AND p.proname = ANY (` + sqlList + `)`

func retireHelpers(ctx context.Context, tx pgx.Tx, names []string) error {
	if len(names) == 0 {
		return nil
	}
	if err := dropWith(ctx, tx, sqlRetireListed, names); err != nil {
		return fmt.Errorf("rename private functions: %w", err)
	}
	return nil
}

func texts(ctx context.Context, q Querier, query string, args ...any) ([]string, error) {
	rows, err := q.Query(ctx, query, args...)
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, pgx.RowTo[string])
}
