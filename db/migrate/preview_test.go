package migrate

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func previewOf(t *testing.T, dsn string, src source) Status {
	t.Helper()
	st, err := preview(t.Context(), dsn, src, time.Hour)
	require.NoError(t, err)
	return st
}

func TestPreviewNamesTheDependentsThatStopAnUpgrade(t *testing.T) {
	t.Parallel()
	b := setup(t)
	require.NoError(t, up(t.Context(), b.dsn, nil, growing(1)))
	execSQL(t, b.conn, `CREATE VIEW of_removed AS SELECT queen._first(1); CREATE VIEW of_table AS TABLE queen.a;
		CREATE VIEW of_public AS TABLE queen.f_row`)
	require.Empty(t, previewOf(t, b.dsn, growing(1)).Risks, "a current schema needs no upgrade")

	st := previewOf(t, b.dsn, growing(2))
	require.Equal(t, []string{"view public.of_removed uses queen._first, which the upgrade removes " + dependentsHelp}, st.Blockers)
	require.Equal(t, []string{"view public.of_table uses queen.a, which is internal and may change " + dependentsHelp}, st.Risks)
	require.ErrorContains(t, up(t.Context(), b.dsn, nil, growing(2)), "of_removed")

	execSQL(t, b.conn, `DROP VIEW of_removed`)
	require.Empty(t, previewOf(t, b.dsn, growing(2)).Blockers)
	require.NoError(t, up(t.Context(), b.dsn, nil, growing(2)))
}

func TestPreviewNamesAnOldServerAndALongTransaction(t *testing.T) {
	t.Parallel()
	b := setup(t)
	require.NoError(t, up(t.Context(), b.dsn, nil, small(1, 1)))
	server := openConn(t, b.dsn+" application_name='regent listen'")
	execSQL(t, server, `BEGIN; LOCK queen.a`)

	st, err := preview(t.Context(), b.dsn, stopping(), time.Second) // the search for servers takes longer than that
	require.NoError(t, err)
	require.Len(t, st.Blockers, 1)
	require.Contains(t, st.Blockers[0], "servers before 0.2.0 cannot run during this upgrade")
	require.Len(t, st.Risks, 1)
	require.Contains(t, st.Risks[0], fmt.Sprintf("the transaction of process %d has been open", server.PgConn().PID()))
}

func TestPreviewNamesMissingPrivileges(t *testing.T) {
	t.Parallel()
	b := setup(t)
	database := b.conn.Config().Database
	role := database + "_guest"
	execSQL(t, b.conn, `CREATE ROLE `+role+` LOGIN PASSWORD 'secret'`)
	dsn := withDatabase(t, serverDSN, database, role, "secret")
	require.Equal(t, []string{"role " + role + " may not create schema queen: grant it CREATE on the database"},
		previewOf(t, dsn, small(1, 1)).Blockers)
	require.Empty(t, previewOf(t, b.dsn, small(1, 1)).Blockers)

	require.NoError(t, up(t.Context(), b.dsn, nil, small(1, 1)))
	execSQL(t, b.conn, `GRANT USAGE ON SCHEMA queen TO `+role+`; GRANT SELECT ON ALL TABLES IN SCHEMA queen TO `+role)
	blockers := previewOf(t, dsn, small(2, 2)).Blockers
	require.Len(t, blockers, 1)
	require.Contains(t, blockers[0], "which owns the tables")
	require.Error(t, up(t.Context(), dsn, nil, small(2, 2)))
}

func TestPreviewNamesANewerSchema(t *testing.T) {
	t.Parallel()
	b := setup(t)
	require.NoError(t, up(t.Context(), b.dsn, nil, small(2, 2)))
	blockers := previewOf(t, b.dsn, small(1, 1)).Blockers
	require.Len(t, blockers, 1)
	require.Contains(t, blockers[0], ErrAhead.Error())
}

func TestPreviewKnowsEveryObjectOfRegent(t *testing.T) {
	t.Parallel()
	b := setup(t)
	require.NoError(t, Up(t.Context(), b.dsn, nil))
	src, err := builtin()
	require.NoError(t, err)
	src.release++
	st := previewOf(t, b.dsn, src)
	require.Equal(t, "behind", st.State)
	require.Empty(t, append(st.Blockers, st.Risks...), "Regent's own objects are no dependents")

	want, err := src.read()
	require.NoError(t, err)
	names, err := texts(t.Context(), b.conn, `SELECT p.proname::text`+sqlOwnRoutines+`
		UNION SELECT viewname::text FROM pg_views WHERE schemaname = 'queen'`)
	require.NoError(t, err)
	defined := want.definedNames()
	for _, name := range names {
		require.True(t, defined[name], "%s would be reported as removed", name)
	}
}
