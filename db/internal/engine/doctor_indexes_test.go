package engine

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

// An interrupted REINDEX also leaves an invalid index on the TOAST table, which is in another schema.
func TestDoctorRemovesWhatAnInterruptedReindexLeaves(t *testing.T) {
	r := enginetest.NewRace(t)
	r.A.Exec(t, `BEGIN`)
	r.A.Exec(t, `SELECT queen.push_v1('q', '1')`)
	r.B.Go(`REINDEX TABLE CONCURRENTLY queen.log_segments`)
	r.B.WaitBlocked(t)
	conn := r.DB.Conn(t)
	require.Empty(t, about(runDoctor(t, conn, ""), "indexes", ""), "while it runs")
	r.Exec(`SELECT pg_cancel_backend($1)`, r.B.PID())
	require.Error(t, r.B.Wait(t))
	r.A.Exec(t, `COMMIT`)

	found := about(runDoctor(t, conn, ""), "indexes", "")
	require.Len(t, found, 2)
	for _, f := range found {
		applyFix(t, r.DB, conn, f)
	}
	require.Empty(t, about(runDoctor(t, conn, ""), "indexes", ""))
}
