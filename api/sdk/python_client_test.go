package sdk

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

func TestPythonClient(t *testing.T) {
	dbtest.Slow(t)
	t.Parallel()
	if missing := python.ready(t); missing != "" {
		prerequisite.Missing(t, "%s", missing)
	}
	program, err := regentCommand()
	require.NoError(t, err)
	f := &fixture{db: dbtest.New(t)}
	t.Cleanup(workers.Start(t.Context(), workers.Timers(db.New(f.db.Pool), workers.TimerConfig{Every: 100 * time.Millisecond}, nil, slog.Default())))
	url := serveOn(t, func(cfg *api.Config) { cfg.DatabaseURL, cfg.PoolSize = f.db.DSN, 8 })
	python.run(t, url, "env", "DATABASE_URL="+f.databaseURL(), "REGENT_BIN="+program, pythonProgram, "-m", "unittest", "discover", "test")
}
