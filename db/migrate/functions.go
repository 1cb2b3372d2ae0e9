package migrate

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// sqlBeforeFiles prepares the transaction that applies the function files. It takes the locks that other sessions may
// hold, including those of the tables that a query selects. It runs the changes of these in the same attempts, so
// that a failed attempt releases everything.
// Bodies are not checked at this point, so that the order of the files does not matter; sqlValidate checks them afterwards.
func sqlBeforeFiles(tables, changes string) string {
	relations := "SELECT oid FROM (" + tables + "\nUNION " + sqlViews + ") r (oid) ORDER BY oid DESC"
	return withLockAttempts(relations, changes+"\n"+sqlCreateReleases, lockAttempts) + "\n" + do(sqlNoteOldRows+`
SET LOCAL check_function_bodies = off;
SET LOCAL lock_timeout = '5s';`)
}

// Statements shared by the loader and the generated scripts. They must run in the transaction that applies the files.
const (
	sqlCreateReleases = `CREATE TABLE IF NOT EXISTS queen.schema_functions (
    release int PRIMARY KEY,
    hash text NOT NULL,
    catalogue text NOT NULL,
    applied_at timestamptz NOT NULL DEFAULT now()
);
IF NOT EXISTS (
    SELECT FROM pg_catalog.pg_attribute WHERE attrelid = 'queen.schema_functions'::regclass AND attname = 'oldest_server'
) THEN
    ALTER TABLE queen.schema_functions
        ADD COLUMN IF NOT EXISTS leftovers text[] NOT NULL DEFAULT '{}',
        ADD COLUMN oldest_server int NOT NULL DEFAULT 0;
    COMMENT ON TABLE queen.schema_functions IS 'Which function files are in the database: one row per release.';
    COMMENT ON TABLE queen.schema_migrations IS
        'Which migrations have made the tables: one row per migration, as goose keeps it.';
END IF;`

	// The files replace every view, so all are locked first. Newer views read older ones.
	sqlViews = `SELECT oid FROM pg_catalog.pg_class
    WHERE relnamespace = 'queen'::regnamespace AND relkind = 'v' AND pg_has_role(relowner, 'USAGE')`

	sqlValidate = `DO $regent$
DECLARE
    r record;
BEGIN
    SET LOCAL check_function_bodies = on;
    FOR r IN
        SELECT p.oid, l.lanname
        FROM pg_catalog.pg_proc p
        JOIN pg_catalog.pg_language l ON l.oid = p.prolang
        WHERE p.pronamespace = 'queen'::regnamespace
            AND l.lanname IN ('plpgsql', 'sql')
            AND p.ctid <> ALL (` + sqlOldRoutines + `)
            AND NOT ` + sqlIsRetired + `
        ORDER BY p.proname
    LOOP
        BEGIN
            IF r.lanname = 'plpgsql' THEN
                PERFORM pg_catalog.plpgsql_validator(r.oid);
            ELSE
                PERFORM pg_catalog.fmgr_sql_validator(r.oid);
            END IF;
        EXCEPTION WHEN OTHERS THEN
            RAISE EXCEPTION USING
                ERRCODE = SQLSTATE,
                MESSAGE = format('%s: %s', r.oid::regprocedure, SQLERRM);
        END;
    END LOOP;
END
$regent$;`

	// catalogueExpr hashes the functions as the database holds them, without
	// oids, so that a dump and restore does not change it. It finds functions
	// that were edited by hand. The checksum that release 8 has stored leaves out its forwarders.
	catalogueExpr = `(
    SELECT md5(coalesce(string_agg(md5(concat_ws('/', p.proname, p.pronargs, p.pronargdefaults, p.prokind,
        p.provolatile, p.prosecdef, p.proconfig::text, p.prosrc)), '' ORDER BY p.proname COLLATE "C", md5(p.prosrc)), ''))
    FROM pg_catalog.pg_proc p
    WHERE p.pronamespace = 'queen'::regnamespace
        AND p.prorettype NOT IN ('trigger'::regtype, 'event_trigger'::regtype)
        AND NOT ` + sqlIsForwarder + `
)`
)

// sqlRecord stores which files are in the database now, and the statements that drop the remaining leftovers.
func sqlRecord(t target) string {
	return fmt.Sprintf(`INSERT INTO queen.schema_functions AS f (release, oldest_server, hash, catalogue, leftovers)
VALUES (%d, %d, '%s', %s, ARRAY(%s))
ON CONFLICT (release) DO UPDATE
SET oldest_server = excluded.oldest_server, hash = excluded.hash, catalogue = excluded.catalogue,
    leftovers = excluded.leftovers, applied_at = now();`,
		t.release, t.oldestServer, t.hash, catalogueExpr, sqlLeftovers)
}

// applyFunctions replaces the functions and views, in one transaction with the changes. For tables and
// changes, see sqlBeforeFiles.
//
// Pushes and pops wait while the views are locked. The transaction is therefore a single message, which the server
// runs and commits without waiting for this process or the network.
func (s *session) applyFunctions(ctx context.Context, log *slog.Logger, t target, tables, changes string) error {
	const before = 2 // the statements of sqlBeforeFiles
	statements := []string{sqlBeforeFiles(tables, changes)}
	for _, f := range t.files {
		statements = append(statements, f.replacement())
	}
	statements = append(statements, do(sqlRevokePublic), sqlCheckLeftovers, sqlValidate, sqlCheckDependentResults, sqlRecord(t))
	results, err := s.conn.PgConn().Exec(ctx, strings.Join(statements, "\n")).ReadAll()
	switch i := len(results) - before; {
	case err == nil:
		log.InfoContext(ctx, "functions applied", "files", len(t.files), "release", t.release, "hash", t.hash[:12])
		return nil
	case i >= 0 && i < len(t.files):
		return fmt.Errorf("apply functions/%s: %w", locate(t.files[i], err), err)
	case i == len(t.files)+1:
		return fmt.Errorf("drop functions and views that no file defines: %w", err)
	}
	return fmt.Errorf("apply functions: %w", err)
}

// locate names a file with the line that PostgreSQL complains about.
func locate(f file, err error) string {
	var pg *pgconn.PgError
	if !errors.As(err, &pg) || pg.InternalPosition < 1 || pg.InternalQuery != f.text {
		return f.path
	}
	runes := []rune(f.text)
	end := min(int(pg.InternalPosition)-1, len(runes))
	return fmt.Sprintf("%s:%d", f.path, 1+strings.Count(string(runes[:end]), "\n"))
}
