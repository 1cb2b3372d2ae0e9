package migrate

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// file is one function file.
type file struct {
	path string
	text string
}

// target is the schema that a source describes.
type target struct {
	migrations []migration // by version, ascending
	files      []file      // function files in path order
	hash       string      // of paths and contents of the function files
	release    int
}

// version is the newest migration, 0 for none.
func (t target) version() int64 {
	if len(t.migrations) == 0 {
		return 0
	}
	return t.migrations[len(t.migrations)-1].version
}

// read loads a source. Its hash covers the paths too: moving a file changes the
// order in which views replace each other.
func (src source) read() (target, error) {
	migrations, err := src.migrationFiles()
	if err != nil {
		return target{}, err
	}
	t := target{migrations: migrations, release: src.release}
	t.files, err = readFiles(src.functions)
	if err != nil {
		return target{}, fmt.Errorf("read function files: %w", err)
	}
	sum := sha256.New()
	for _, f := range t.files {
		fmt.Fprintf(sum, "%s\n%d\n%s", f.path, len(f.text), f.text)
	}
	t.hash = hex.EncodeToString(sum.Sum(nil))
	return t, nil
}

// readFiles returns every .sql file below fsys in path order.
func readFiles(fsys fs.FS) ([]file, error) {
	var files []file
	err := fs.WalkDir(fsys, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || !strings.HasSuffix(path, ".sql") {
			return err
		}
		text, err := fs.ReadFile(fsys, path)
		files = append(files, file{path: path, text: string(text)})
		return err
	})
	return files, err
}

// sqlBeforeFiles prepares the transaction that applies the function files. Bodies are not checked at this point,
// so that the order of the files does not matter; sqlValidate checks them afterwards.
var sqlBeforeFiles = `SET LOCAL check_function_bodies = off;
` + withLockAttempts(sqlLockViews, lockAttempts) + `
SET LOCAL lock_timeout = '30s';
CREATE TABLE IF NOT EXISTS queen.schema_functions (
    release int PRIMARY KEY,
    hash text NOT NULL,
    catalogue text NOT NULL,
    applied_at timestamptz NOT NULL DEFAULT now()
);
COMMENT ON TABLE queen.schema_functions IS 'Which function files are in the database: one row per release.';
COMMENT ON TABLE queen.schema_migrations IS 'Which migrations have made the tables: one row per migration, as goose keeps it.';`

// Statements shared by the loader and the generated scripts. They must run in the transaction that applied the files.
const (
	// The files replace every view. Locking the views one at a time would deadlock with their readers, so all are
	// locked first, newest first because newer views read older ones. ALTER VIEW ... OWNER locks only the view,
	// whereas LOCK would also lock its tables.
	sqlLockViews = `DECLARE
    r record;
BEGIN
    FOR r IN
        SELECT c.oid, c.relowner FROM pg_catalog.pg_class c
        WHERE c.relnamespace = 'queen'::regnamespace AND c.relkind = 'v' AND pg_has_role(c.relowner, 'USAGE')
        ORDER BY c.oid DESC
    LOOP
        EXECUTE format('ALTER VIEW %s OWNER TO %s', r.oid::regclass, r.relowner::regrole);
    END LOOP;
END;`

	sqlValidate = `SET LOCAL check_function_bodies = on;
DO $regent$
DECLARE
    r record;
BEGIN
    FOR r IN
        SELECT p.oid, l.lanname
        FROM pg_catalog.pg_proc p
        JOIN pg_catalog.pg_language l ON l.oid = p.prolang
        WHERE p.pronamespace = 'queen'::regnamespace
            AND l.lanname IN ('plpgsql', 'sql')
            AND p.xmin = pg_catalog.pg_current_xact_id()::xid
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
	// that were edited by hand.
	catalogueExpr = `(
    SELECT md5(coalesce(string_agg(md5(concat_ws('/', p.proname, p.pronargs, p.pronargdefaults, p.prokind,
        p.provolatile, p.prosecdef, p.proconfig::text, p.prosrc)), '' ORDER BY p.proname COLLATE "C", md5(p.prosrc)), ''))
    FROM pg_catalog.pg_proc p
    WHERE p.pronamespace = 'queen'::regnamespace
        AND p.prorettype NOT IN ('trigger'::regtype, 'event_trigger'::regtype)
)`
)

// sqlRecord stores which files are in the database now.
func sqlRecord(t target) string {
	return fmt.Sprintf(`INSERT INTO queen.schema_functions AS f (release, hash, catalogue)
VALUES (%d, '%s', %s)
ON CONFLICT (release) DO UPDATE
SET hash = excluded.hash, catalogue = excluded.catalogue, applied_at = now();`, t.release, t.hash, catalogueExpr)
}

// applyFunctions replaces the functions and views in one transaction, and drops the leftovers in a second one.
func (s *session) applyFunctions(ctx context.Context, log *slog.Logger, t target) error {
	leftovers, err := s.runFiles(ctx, t, nil)
	if isRedefinition(err) {
		var changed []string
		if changed, err = s.findChangedHelpers(ctx, t); err == nil {
			leftovers, err = s.runFiles(ctx, t, changed)
		}
	}
	if err != nil {
		return err
	}
	log.InfoContext(ctx, "functions applied", "files", len(t.files), "release", t.release, "hash", t.hash[:12])
	return s.dropLeftovers(ctx, t, leftovers)
}

// runFiles retires the named helpers and applies the files, in one transaction. It returns the statements that drop the
// leftovers. There must be no savepoint around the files: their rows would carry the id of a subtransaction, and would
// be taken for leftovers.
func (s *session) runFiles(ctx context.Context, t target, changed []string) (leftovers []string, err error) {
	err = pgx.BeginTxFunc(ctx, s.conn, pgx.TxOptions{IsoLevel: pgx.ReadCommitted}, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, sqlBeforeFiles); err != nil {
			return fmt.Errorf("prepare function transaction: %w", err)
		}
		if err := retireHelpers(ctx, tx, changed); err != nil {
			return err
		}
		if err := applyFiles(ctx, tx, t.files, func(file) string { return "" }); err != nil {
			return err
		}
		if leftovers, err = checkLeftovers(ctx, tx); err != nil {
			return fmt.Errorf("drop functions and views that no file defines: %w", err)
		}
		if _, err := tx.Exec(ctx, sqlValidate); err != nil {
			return fmt.Errorf("validate functions: %w", err)
		}
		if _, err := tx.Exec(ctx, sqlRecord(t)); err != nil {
			return fmt.Errorf("record function release: %w", err)
		}
		return nil
	})
	return leftovers, err
}

// applyFiles runs each file in a block, to which handler adds an EXCEPTION clause or nothing. All files are sent at once,
// because pushes and pops wait while the views are locked, and a round trip for each file would add seconds to that.
func applyFiles(ctx context.Context, tx pgx.Tx, files []file, handler func(file) string) error {
	var batch pgconn.Batch
	for _, f := range files {
		batch.ExecParams("DO $file$ DECLARE v_text text := $text$"+f.text+"$text$; BEGIN EXECUTE v_text; "+handler(f)+" END $file$",
			nil, nil, nil, nil)
	}
	results, err := tx.Conn().PgConn().ExecBatch(ctx, &batch).ReadAll()
	if err != nil {
		return fmt.Errorf("apply functions/%s: %w", locate(files[min(len(results), len(files)-1)], err), err)
	}
	return nil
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
