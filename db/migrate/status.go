package migrate

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
)

// Querier is the connection interface that Check requires: *pgx.Conn, pgx.Tx and
// *pgxpool.Pool all implement it.
type Querier interface {
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
}

// Migration is one step of the tables' history.
type Migration struct {
	Version   int64     `json:"version"`
	AppliedAt time.Time `json:"appliedAt"` // UTC
}

// Status compares a database with this binary.
type Status struct {
	Applied []Migration `json:"applied"` // ascending
	Pending []int64     `json:"pending"` // ascending
	// Release is the newest function release in the database, 0 for none.
	Release       int `json:"release"`
	BinaryRelease int `json:"binaryRelease"`
	// FunctionsCurrent reports that the database holds this binary's function files.
	FunctionsCurrent bool `json:"functionsCurrent"`
	// FunctionsEdited reports that someone changed a function by hand.
	FunctionsEdited bool `json:"functionsEdited"`
	// Extension reports that the schema belongs to the extension regent.
	Extension bool `json:"extension"`
	// NoHistory reports the condition of ErrNoHistory.
	NoHistory bool `json:"noHistory,omitempty"`
	// Leftovers reports that Up has yet to drop obsolete functions or views, because it was interrupted.
	// Servers can run.
	Leftovers bool `json:"leftovers,omitempty"`
	// Compatible reports that the schema is ahead, but that a server of this binary can run on it.
	Compatible bool `json:"compatible,omitempty"`
	// State is "current", "behind" or "ahead".
	State string `json:"state"`
	// Blockers say what would stop an upgrade now, and Risks what might delay or stop it. Only Preview fills them.
	Blockers []string `json:"blockers,omitempty"`
	Risks    []string `json:"risks,omitempty"`
}

// state is the schema state recorded in a database.
type state struct {
	streams   bool // the tables of queen_streams exist
	noHistory bool
	extension bool
	applied   []Migration
	version   int64
	release   int
	hash      string
	edited    bool
	leftovers bool
	// oldestServer is the oldest release that may use the schema, or zero if the schema does not say.
	oldestServer int
}

// Check reports whether a server of this binary can run on the database: nil,
// ErrBehind (never migrated included), ErrExtension, ErrNoHistory or ErrAhead, possibly
// wrapped. A later schema is accepted unless it declares this release too old.
// Check changes nothing and takes no lock.
func Check(ctx context.Context, conn Querier) error {
	src, err := builtin()
	if err != nil {
		return err
	}
	return check(ctx, conn, src)
}

func check(ctx context.Context, conn Querier, src source) error {
	want, err := src.read()
	if err != nil {
		return err
	}
	if err := checkServerVersion(ctx, conn); err != nil {
		return err
	}
	have, err := readState(ctx, conn)
	if err != nil {
		return err
	}
	return have.compare(want)
}

// Report reads the Status of the database at dsn. It changes nothing.
func Report(ctx context.Context, dsn string) (Status, error) {
	src, err := builtin()
	if err != nil {
		return Status{}, err
	}
	return report(ctx, dsn, src)
}

func report(ctx context.Context, dsn string, src source) (Status, error) {
	want, err := src.read()
	if err != nil {
		return Status{}, err
	}
	config, err := readDSN(dsn)
	if err != nil {
		return Status{}, err
	}
	conn, err := pgx.ConnectConfig(ctx, config)
	if err != nil {
		return Status{}, fmt.Errorf("connect for migration status: %w", err)
	}
	defer conn.Close(context.WithoutCancel(ctx))
	have, err := readState(ctx, conn)
	if err != nil {
		return Status{}, err
	}
	return have.status(want), nil
}

func (have state) status(want target) Status {
	st := Status{
		Applied:          append([]Migration{}, have.applied...),
		Pending:          append([]int64{}, have.pending(want)...),
		Release:          have.release,
		BinaryRelease:    want.release,
		FunctionsCurrent: have.release == want.release && have.hash == want.hash && !have.edited,
		FunctionsEdited:  have.edited,
		Extension:        have.extension,
		NoHistory:        have.noHistory,
		Leftovers:        have.leftovers,
		State:            "current",
	}
	switch {
	case have.ahead(want):
		st.State, st.Compatible = "ahead", have.compare(want) == nil
	case have.compare(want) != nil:
		st.State = "behind"
	}
	return st
}

func (have state) ahead(want target) bool {
	return have.version > want.version() || have.release > want.release
}

// pending returns the versions that the database lacks.
func (have state) pending(want target) []int64 {
	var out []int64
	for _, m := range want.migrations {
		if !slices.ContainsFunc(have.applied, func(a Migration) bool { return a.Version == m.version }) {
			out = append(out, m.version)
		}
	}
	return out
}

// compare returns nil, ErrAhead, or ErrBehind (ErrExtension where the schema is
// an extension's) with the reason.
func (have state) compare(want target) error {
	behind := ErrBehind
	if have.extension {
		behind = ErrExtension
	}
	switch {
	case have.noHistory:
		return ErrNoHistory
	case have.ahead(want):
		return have.compareLater(want)
	case len(have.applied) == 0 && !have.extension:
		return notInstalled{}
	case len(have.pending(want)) > 0:
		return fmt.Errorf("%w: pending migrations: %v", behind, have.pending(want))
	case have.release != want.release || have.hash != want.hash:
		return fmt.Errorf("%w: functions are those of another build", behind)
	case have.lostStreams(want):
		return fmt.Errorf("%w: schema queen_streams is missing; restore it first if it held state", behind)
	case have.edited:
		return fmt.Errorf("%w: functions were edited in the database", behind)
	}
	return nil
}

// compareLater returns nil or ErrAhead for the schema of a later release. Only that release can check its functions.
func (have state) compareLater(want target) error {
	var remedy string
	switch {
	case have.oldestServer == 0 || have.oldestServer > want.release:
		remedy = fmt.Sprintf("run release %d of regent or a later one", cmp.Or(have.oldestServer, have.release))
	case len(have.pending(want)) > 0 || have.release < want.release || have.lostStreams(want):
		remedy = "the schema is incomplete: run regent migrate up with the newest release in use"
	default:
		return nil
	}
	return fmt.Errorf("%w: database version %d release %d, binary version %d release %d: %s",
		ErrAhead, have.version, have.release, want.version(), want.release, remedy)
}

// readState asks first what exists, so that it works on an empty database.
func readState(ctx context.Context, q Querier) (state, error) {
	var st state
	var migrations, functions, queues bool
	err := q.QueryRow(ctx, `
		SELECT EXISTS (SELECT FROM pg_catalog.pg_extension WHERE extname = 'regent'),
			EXISTS (SELECT FROM pg_catalog.pg_tables WHERE schemaname = 'queen' AND tablename = 'schema_migrations'),
			EXISTS (SELECT FROM pg_catalog.pg_tables WHERE schemaname = 'queen' AND tablename = 'schema_functions'),
			EXISTS (SELECT FROM pg_catalog.pg_tables WHERE schemaname = 'queen' AND tablename = 'queues'),
			EXISTS (SELECT FROM pg_catalog.pg_tables WHERE schemaname = 'queen_streams' AND tablename = 'state')`).
		Scan(&st.extension, &migrations, &functions, &queues, &st.streams)
	if err != nil {
		return state{}, fmt.Errorf("look for schema queen: %w", err)
	}
	if migrations {
		if st.applied, err = readApplied(ctx, q); err != nil {
			return state{}, err
		}
	}
	st.noHistory = migrations && queues && len(st.applied) == 0
	for _, m := range st.applied {
		st.version = max(st.version, m.Version)
	}
	if functions {
		if err := st.readFunctions(ctx, q); err != nil {
			return state{}, err
		}
	}
	return st, nil
}

func readApplied(ctx context.Context, q Querier) ([]Migration, error) {
	rows, err := q.Query(ctx, `
		SELECT version_id, max(tstamp)
		FROM queen.schema_migrations
		WHERE is_applied AND version_id > 0
		GROUP BY version_id
		ORDER BY version_id`)
	if err != nil {
		return nil, fmt.Errorf("read applied migrations: %w", err)
	}
	applied, err := pgx.CollectRows(rows, pgx.RowToStructByPos[Migration])
	if err != nil {
		return nil, fmt.Errorf("read applied migrations: %w", err)
	}
	return applied, nil
}

func (have *state) readFunctions(ctx context.Context, q Querier) error {
	// Through JSON, a column that earlier releases lack reads as null.
	rows, err := q.Query(ctx, `
		SELECT release, hash, catalogue <> `+catalogueExpr+`,
			to_jsonb(f) -> 'leftovers' -> 0 IS NOT NULL,
			coalesce((to_jsonb(f) ->> 'oldest_server')::int, 0)
		FROM queen.schema_functions f
		ORDER BY release DESC
		LIMIT 1`)
	if err != nil {
		return fmt.Errorf("read function release: %w", err)
	}
	defer rows.Close()
	if rows.Next() {
		if err := rows.Scan(&have.release, &have.hash, &have.edited, &have.leftovers, &have.oldestServer); err != nil {
			return fmt.Errorf("read function release: %w", err)
		}
	}
	if err := rows.Err(); err != nil {
		return fmt.Errorf("read function release: %w", err)
	}
	return nil
}
