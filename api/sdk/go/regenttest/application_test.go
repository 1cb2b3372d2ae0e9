package regenttest_test

import (
	"bufio"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
)

// TestApplicationFromRiver runs the program that the manual compares with River, and makes its schedule fire.
//
//test:slow
func TestApplicationFromRiver(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	path := filepath.Join(t.TempDir(), "newsletter")
	out, err := exec.CommandContext(ctx, "go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", path, "regent.local/regent/docs/examples/from-river/regent").CombinedOutput()
	require.NoError(t, err, "%s", out)
	server := regenttest.Start(t)
	cmd := exec.CommandContext(ctx, path)
	cmd.Env = append(os.Environ(), "REGENT_URL="+server.URL)
	log := bufio.NewScanner(must(cmd.StderrPipe()))
	require.NoError(t, cmd.Start())

	schedules := regent.NewSchedules(server.Client, "newsletter")
	require.Eventually(t, func() bool { return must(schedules.Get(ctx, "cron")) != nil }, 2*time.Minute, 20*time.Millisecond)
	must(schedules.Fire(ctx, "cron"))
	missing, printed := map[string]bool{"sent the news to ada@example.com in en": true, `gave up on {"to":"nobody","language":"de","subject":"the news"}: invalid address`: true}, ""
	for log.Scan() {
		printed += log.Text() + "\n"
		for line := range missing {
			if strings.HasSuffix(log.Text(), line) {
				if delete(missing, line); len(missing) == 0 {
					require.NoError(t, cmd.Process.Signal(syscall.SIGTERM))
				}
			}
		}
	}
	require.NoError(t, cmd.Wait(), printed)
	require.Empty(t, missing, printed)
}
