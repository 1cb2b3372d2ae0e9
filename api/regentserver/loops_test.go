package regentserver

import (
	"io/fs"
	"log/slog"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/sql"
	"regent.local/regent/workers"
)

func TestProcedureRegistersTheDefaultPeriods(t *testing.T) {
	t.Parallel()
	paths, err := fs.Glob(sql.Functions, "functions/7_administration/maintenance/*.sql")
	require.NoError(t, err)
	var text []byte
	for _, path := range paths {
		phase, err := sql.Functions.ReadFile(path)
		require.NoError(t, err)
		text = append(text, phase...)
	}
	ofProcedure := map[string]time.Duration{}
	for _, task := range regexp.MustCompile(`log_register_task_v1\('(\w+)', (\d+)`).FindAllStringSubmatch(string(text), -1) {
		ms, err := strconv.Atoi(task[2])
		require.NoError(t, err)
		ofProcedure[task[1]] = time.Duration(ms) * time.Millisecond
	}

	cfg, log := api.DefaultConfig(), slog.New(slog.DiscardHandler)
	ofServer := map[string]time.Duration{}
	for _, loop := range []*workers.Loop{
		workers.Stats(nil, cfg.StatsEvery, log), workers.RetainedBytes(nil, cfg.RetainedEvery, log),
		workers.RetentionWalk(nil, cfg.RetentionWalk, log), workers.Retention(nil, workers.RetentionConfig{Every: cfg.RetentionEvery}, log),
	} {
		ofServer[loop.Lease.Task] = loop.Lease.Period
	}
	require.Equal(t, ofServer, ofProcedure)
}
