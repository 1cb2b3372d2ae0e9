package migrate

import (
	"bufio"
	"fmt"
	"io"
	"strings"
)

const printHeader = `-- Regent, function release %d: schemas queen and queen_streams in one file.
--
--     psql --single-transaction -v ON_ERROR_STOP=1 -f regent.sql
--
-- Needs PostgreSQL 15 or newer and a role with CREATE on the database, no superuser.
-- It is for a database without Regent: on any other it stops at its first
-- statement and changes nothing. Upgrade with "regent migrate up", which finds
-- nothing to do after this file of the same release. For a driver or a migration
-- tool, use "regent migrate print --plain".

\set ON_ERROR_STOP on

`

// Without --single-transaction every statement would commit alone. The guard
// refuses that first: outside a block each statement has its own xid.
const printGuard = `DO $regent$
BEGIN
    PERFORM pg_catalog.set_config('regent.print_xid', pg_catalog.pg_current_xact_id()::text, true);
END
$regent$;
DO $regent$
BEGIN
    IF pg_catalog.current_setting('regent.print_xid', true) IS DISTINCT FROM pg_catalog.pg_current_xact_id()::text THEN
        RAISE EXCEPTION 'run this file in one transaction: psql --single-transaction -v ON_ERROR_STOP=1 -f FILE';
    END IF;
    PERFORM pg_catalog.set_config('regent.print_xid', '', true);
    IF EXISTS (SELECT FROM pg_catalog.pg_extension WHERE extname = 'regent') THEN
        RAISE EXCEPTION 'schema belongs to the extension regent: run ALTER EXTENSION regent UPDATE';
    END IF;
END
$regent$;

`

// Print writes the whole schema as one SQL file for psql, for databases that a
// binary cannot reach. See the file's header for how to run it and what it needs.
func Print(w io.Writer) error {
	src, err := builtin()
	if err != nil {
		return err
	}
	return writeSchema(w, src)
}

func writeSchema(w io.Writer, src source) error {
	t, err := src.read()
	if err != nil {
		return err
	}
	b := bufio.NewWriter(w)
	fmt.Fprintf(b, printHeader, t.release)
	fmt.Fprintf(b, refuseServer, MinServerVersion, LockID)
	fmt.Fprint(b, printGuard)
	printStatements(b, t.installation())
	if err := b.Flush(); err != nil {
		return fmt.Errorf("write schema file: %w", err)
	}
	return nil
}

// printStatements leaves the error to Flush, like Fprint to any bufio.Writer.
func printStatements(b *bufio.Writer, statements []string) {
	for _, statement := range statements {
		fmt.Fprintf(b, "%s\n\n", strings.TrimSpace(statement))
	}
}
