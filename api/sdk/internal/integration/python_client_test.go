package integration

import (
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/prerequisite"
	"regent.local/regent/workers"
)

// TestPythonClient runs the client's own tests. The quick ones are those of tasks and jobs.
func TestPythonClient(t *testing.T) {
	t.Parallel()
	if missing := python.ready(t); missing != "" {
		prerequisite.Missing(t, "%s", missing)
	}
	program, err := regentCommand()
	require.NoError(t, err)
	f := &fixture{db: dbtest.New(t)}
	t.Cleanup(workers.Start(t.Context(), workers.Timers(db.New(f.db.Pool), workers.TimerConfig{Every: 100 * time.Millisecond}, nil, slog.Default())))
	url := serveOn(t, func(cfg *api.Config) { cfg.DatabaseURL, cfg.PoolSize = f.db.DSN, 8 })
	tests := []string{"discover", "test"}
	if testing.Short() {
		tests = []string{"test_tasks", "test_task_failures", "test_task_arguments", "test_task_options", "test_capture", "test_jobs"}
	}
	python.run(t, url, "env", append([]string{"DATABASE_URL=" + f.databaseURL(), "REGENT_BIN=" + program, "PYTHONPATH=.:test",
		pythonProgram, "-m", "unittest"}, tests...)...)
}
