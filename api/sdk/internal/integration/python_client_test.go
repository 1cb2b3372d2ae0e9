package integration

import (
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/workers"
)

var pythonTaskTests = []string{"test_tasks", "test_task_failures", "test_task_outputs", "test_task_arguments", "test_task_options", "test_capture", "test_jobs",
	"test_calls", "test_queries", "test_supplied", "test_decoders", "test_capture_steps", "test_capture_emitted", "test_capture_mailbox", "test_annotations", "test_holds"}

func TestPythonTasks(t *testing.T) { runPythonTests(t, pythonTaskTests) }

// TestPythonClient runs the rest of the client's own tests.
//
//test:slow
func TestPythonClient(t *testing.T) {
	var modules []string
	for _, path := range must(filepath.Glob(filepath.Join(python.dir, "test", "test_*.py"))) {
		if name := strings.TrimSuffix(filepath.Base(path), ".py"); !slices.Contains(pythonTaskTests, name) {
			modules = append(modules, name)
		}
	}
	require.NotEmpty(t, modules)
	runPythonTests(t, modules)
}

// TestPythonLibraries repeats the tests that depend on other libraries' versions.
//
//test:stage
func TestPythonLibraries(t *testing.T) {
	if os.Getenv("REGENT_TEST_NEWEST") == "" {
		t.Skip("run .tools/test/newest python")
	}
	runPythonTests(t, []string{"test_within", "test_http", "test_requests", "test_decoders", "test_payloads", "test_fastapi", "test_otel",
		"test_testing", "test_http_routes", "test_task_failures.LastFailures"})
}

func TestPythonEnqueuesManyJobs(t *testing.T) {
	dbtest.Long(t)
	runPythonTests(t, []string{"test_task_options.Many.test_200_000_jobs_need_memory_only_for_their_handles"})
}

func runPythonTests(t *testing.T, modules []string) {
	requireTools(t, &python)
	program := must(regentCommand())
	t.Parallel()
	f := &fixture{db: dbtest.New(t)}
	t.Cleanup(workers.Start(t.Context(), workers.Timers(db.New(f.db.Pool), workers.TimerConfig{Every: 100 * time.Millisecond}, nil, slog.Default())))
	url := serveOn(t, func(cfg *api.Config) { cfg.DatabaseURL, cfg.PoolSize = f.db.DSN, 8 })
	command := []string{"DATABASE_URL=" + f.databaseURL(), "REGENT_BIN=" + program, "PYTHONPATH=.:test", pythonProgram, "-m", "unittest"}
	python.run(t, url, "env", slices.Concat(command, modules)...)
}
