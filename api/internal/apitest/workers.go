package apitest

import (
	"context"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
	"regent.local/regent/workers"
)

// FlushMetrics stores what the server has counted.
func (ts *Server) FlushMetrics() {
	ts.T.Helper()
	for {
		done, err := workers.FlushMetrics(context.Background(), db.New(ts.DB.Pool), ts.Server)
		require.NoError(ts.T, err)
		if done.Done {
			return
		}
	}
}

// RefreshStats counts all queues.
func (ts *Server) RefreshStats() {
	ts.T.Helper()
	ts.Exec(`SELECT queen.log_refresh_all_stats_v1()`)
}

// FireTimers fires the timers that are due.
func (ts *Server) FireTimers() {
	ts.T.Helper()
	_, err := workers.Timers(db.New(ts.Pool.Pgx()), workers.TimerConfig{Every: time.Second}, ts.TimersFired, Log()).Step(ts.T.Context())
	require.NoError(ts.T, err)
}

// ReplaySpool replays the spool until it is empty.
func (ts *Server) ReplaySpool() {
	ts.T.Helper()
	require.Eventually(ts.T, func() bool {
		_, done, err := ts.DrainSpool(context.Background())
		require.NoError(ts.T, err)
		return done && ts.Maintenance().BufferedMessages == 0 && len(Glob(ts.T, ts.Config.BufferDir, "*.spool*")) == 0
	}, 20*time.Second, time.Millisecond)
	require.Zero(ts.T, ts.QueryInt(`SELECT count(*) FROM queen.spool_files`), "positions of files that are gone are forgotten")
}
