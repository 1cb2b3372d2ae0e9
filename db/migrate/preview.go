package migrate

// This file finds what would stop an upgrade, without locking or changing anything.

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"time"

	"github.com/jackc/pgx/v5"
)

// longTransaction is the age from which Preview reports an open transaction.
const longTransaction = 10 * time.Second

// Preview is Report, and also fills the Blockers and Risks of a database that needs an upgrade. It changes nothing.
func Preview(ctx context.Context, dsn string) (Status, error) {
	src, err := builtin()
	if err != nil {
		return Status{}, err
	}
	return preview(ctx, dsn, src, longTransaction)
}

func preview(ctx context.Context, dsn string, src source, minAge time.Duration) (Status, error) {
	st, err := report(ctx, dsn, src)
	if err != nil || st.State == "current" || st.Compatible {
		return st, err
	}
	want, err := src.read()
	if err != nil {
		return Status{}, err
	}
	s, err := openSession(ctx, dsn)
	if err != nil {
		err = st.noteRefusal(err)
		return st, err
	}
	defer s.close()
	err = s.findObstacles(ctx, &st, want, minAge)
	return st, err
}

// noteRefusal adds a refusal of Up to the blockers. It returns any other error.
func (st *Status) noteRefusal(err error) error {
	if _, refused := errors.AsType[stateError](err); !refused {
		return err
	}
	st.Blockers = append(st.Blockers, err.Error())
	return nil
}

func (s *session) findObstacles(ctx context.Context, st *Status, want target, minAge time.Duration) error {
	have, err := readState(ctx, s.conn)
	if err != nil {
		return err
	}
	if err := have.compare(want); errors.Is(err, ErrAhead) || errors.Is(err, ErrNoHistory) {
		return st.noteRefusal(err)
	}
	if err := st.noteRefusal(s.refuseEncoding(have)); err != nil {
		return err
	}
	if err := st.noteRefusal(s.refuseOldServers(ctx, want)); err != nil {
		return err
	}
	if have.inUse() {
		if err := s.findDependents(ctx, st, want); err != nil {
			return err
		}
		if err := s.findLongTransactions(ctx, st, minAge); err != nil {
			return err
		}
	}
	switch {
	case have.extension: // another session runs ALTER EXTENSION, so this one's role and pooler do not matter
		return nil
	case s.pooled:
		return st.noteRefusal(ErrPooler)
	}
	return s.findMissingPrivileges(ctx, st, have, want)
}

// findMissingPrivileges can leave the session with the role that owns the installation, as Up does.
func (s *session) findMissingPrivileges(ctx context.Context, st *Status, have state, want target) error {
	missing, err := texts(ctx, s.conn, `
		SELECT format('role %I may not create schema queen: grant it CREATE on the database', current_user)
		WHERE to_regnamespace('queen') IS NULL AND NOT has_database_privilege(current_database(), 'CREATE')
		UNION
		SELECT format('role %I is not a member of %s, which owns the tables: migrate as that role', current_user, relowner::regrole)
		FROM pg_catalog.pg_class
		WHERE relnamespace = to_regnamespace('queen') AND relkind = 'r' AND NOT pg_has_role(relowner, 'MEMBER')`)
	if err != nil {
		return fmt.Errorf("read the role's privileges: %w", err)
	}
	if len(missing) > 0 {
		st.Blockers = append(st.Blockers, missing...)
		return nil
	}
	if _, err := s.conn.Exec(ctx, sqlActAsOwner(false)); err != nil {
		return fmt.Errorf("switch to the owner of schema queen: %w", err)
	}
	return st.noteRefusal(s.refuseStreamsSchema(ctx, have, want))
}

// findLongTransactions sees only the sessions whose activity PostgreSQL shows to this role.
func (s *session) findLongTransactions(ctx context.Context, st *Status, minAge time.Duration) error {
	open, err := texts(ctx, s.conn, `
		SELECT format('%s has been open for %s seconds, and the upgrade may have to wait for it',
			name, floor(extract(epoch FROM clock_timestamp() - began)))
		FROM (
			SELECT 'the transaction of process ' || pid, xact_start FROM pg_catalog.pg_stat_activity
			WHERE datname = current_database() AND backend_type = 'client backend' AND pid <> pg_backend_pid()
			UNION ALL
			SELECT format('the prepared transaction %L', gid), prepared FROM pg_catalog.pg_prepared_xacts
			WHERE database = current_database()
		) transactions (name, began)
		WHERE began <= clock_timestamp() - make_interval(secs => $1::float8)
		ORDER BY began`, minAge.Seconds())
	if err != nil {
		return fmt.Errorf("look for long transactions: %w", err)
	}
	st.Risks = append(st.Risks, open...)
	return nil
}

// sqlDependents selects each object outside Regent's schemas that uses a routine, a view or a table of schema queen.
// Trigger functions are left out, because no function file manages them.
const sqlDependents = `
	WITH own (catalog, oid, name, is_table) AS (
		SELECT 'pg_proc'::regclass, p.oid, p.proname, false` + sqlOwnRoutines + `
		UNION ALL
		SELECT o.catalog, o.oid, c.relname, c.relkind = 'r'
		FROM pg_catalog.pg_class c, LATERAL (VALUES ('pg_class'::regclass, c.oid), ('pg_type'::regclass, c.reltype)) o (catalog, oid)
		WHERE c.relnamespace = 'queen'::regnamespace AND c.relkind IN ('r', 'v')
	)
	SELECT DISTINCT replace(pg_describe_object(d.classid, d.objid, d.objsubid), 'rule _RETURN on ', ''), own.name::text, own.is_table
	FROM own
	JOIN pg_catalog.pg_depend d ON d.refclassid = own.catalog AND d.refobjid = own.oid AND d.deptype = 'n'
	WHERE (pg_identify_object_as_address(d.classid, d.objid, 0)).object_names[1] !~ '^queen(_streams)?($|\.)'
	ORDER BY 1, 2`

var (
	definition   = regexp.MustCompile(`CREATE OR REPLACE (?:FUNCTION|PROCEDURE|VIEW) queen\.(\w+)`)
	internalName = regexp.MustCompile(`^(_|log_)`)
)

// definedNames returns the names of the routines and views that the function files create.
func (t target) definedNames() map[string]bool {
	names := map[string]bool{}
	for _, f := range t.files {
		for _, m := range definition.FindAllStringSubmatch(f.text, -1) {
			names[m[1]] = true
		}
	}
	return names
}

// findDependents reports the application's objects that use something which the upgrade removes or may change. Only
// applying the files would show whether a parameter or a column changes, so those cases are risks.
func (s *session) findDependents(ctx context.Context, st *Status, want target) error {
	rows, err := s.conn.Query(ctx, sqlDependents)
	if err != nil {
		return fmt.Errorf("look for dependent objects: %w", err)
	}
	defined := want.definedNames()
	var object, used string
	var isTable bool
	_, err = pgx.ForEachRow(rows, []any{&object, &used, &isTable}, func() error {
		switch {
		case !isTable && !defined[used]:
			st.Blockers = append(st.Blockers, fmt.Sprintf("%s uses queen.%s, which the upgrade removes %s", object, used, dependentsHelp))
		case isTable || internalName.MatchString(used):
			st.Risks = append(st.Risks, fmt.Sprintf("%s uses queen.%s, which is internal and may change %s", object, used, dependentsHelp))
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("look for dependent objects: %w", err)
	}
	return nil
}
