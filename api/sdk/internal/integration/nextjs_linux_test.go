package integration

import (
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/loopback"
)

// TestNextJS follows the guide for Next.js with the packages that .tools/test/dist has built.
//
//test:stage
func TestNextJS(t *testing.T) {
	dist := os.Getenv("REGENT_TEST_DIST")
	if dist == "" {
		t.Skip("run make test-dist")
	}
	t.Parallel()
	const example = "../../docs/examples/nextjs"
	blocks := codeBlocks(t, "../../docs/start/nextjs.md", "sh")
	require.Len(t, blocks, 5)
	build, site, enqueue, bundle, worker := blocks[0], blocks[1], blocks[2], blocks[3], blocks[4]

	source, deployed := t.TempDir(), t.TempDir()
	shell := func(script string, env ...string) string {
		cmd := exec.CommandContext(t.Context(), "sh", "-ec", script)
		cmd.Env = append(os.Environ(), env...)
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", out)
		return string(out)
	}
	// The handler waits for SIGUSR2, so that it is certain to be running during the stop.
	out := shell(`tar -c -C `+example+` --exclude-from `+example+`/.gitignore . | tar -x -C "$SOURCE"; cd "$SOURCE"
		sed -i "s/setTimeout(resolve, 1000)/process.once('SIGUSR2', resolve)/" tasks.ts
		`+build+bundle+`mkdir "$DEPLOYED/.next"; mv .next/standalone "$DEPLOYED/.next"; rm -r node_modules`,
		"SOURCE="+source, "DEPLOYED="+deployed, "DIST="+dist, "DATABASE_URL=", "NEXT_TELEMETRY_DISABLED=1",
		"npm_config_audit=false", "npm_config_prefer_offline=true", "npm_config_ignore_scripts=true")
	require.NotContains(t, strings.ToLower(out), "warning")
	require.NoFileExists(t, filepath.Join(deployed, ".next/standalone/tasks.ts"), "the build has traced the whole project")

	address := loopback.Address(t)
	_, port, _ := net.SplitHostPort(address)
	enqueue = strings.Replace(enqueue, "localhost:3000", address, 1)
	database := dbtest.NewEmpty(t)
	start := func(command string, env ...string) *application {
		// The name of t.TempDir is too long for a socket.
		temp, err := os.MkdirTemp("/tmp", "nextjs-")
		require.NoError(t, err)
		a := &application{fixture: &fixture{T: t, db: database}, project: deployed, temp: temp, command: strings.Fields(command)}
		t.Cleanup(func() {
			if _ = os.RemoveAll(temp); t.Failed() {
				t.Log(a.output.String())
			}
		})
		a.env = append(env, "DATABASE_URL="+a.databaseURL(), "ADMIN_PASSWORD=secret", "HOSTNAME=127.0.0.1", "PORT="+port)
		a.launch()
		return a
	}
	get := func(user string) (status int, page string) {
		response, err := http.Get("http://" + user + address + "/admin/jobs/console/")
		if err != nil {
			return 0, err.Error()
		}
		defer response.Body.Close()
		body, _ := io.ReadAll(response.Body)
		return response.StatusCode, string(body)
	}
	startSite := func(env ...string) *application {
		a := start(site, env...)
		require.Eventually(t, func() bool { status, _ := get(""); return status == http.StatusUnauthorized }, waitLimit, 100*time.Millisecond)
		return a
	}
	// stopDuringJob enqueues a job, stops the process that runs it, and requires that it is completed.
	stopDuringJob := func(a *application, exitStatus int) {
		_, reference, found := strings.Cut(shell(enqueue), `"reference":"`)
		require.True(t, found)
		reference, _, _ = strings.Cut(reference, `"`)
		a.await(1, "sending to ada@example.com")
		server := a.server(a.worker.Process.Pid) // the only one, although each bundle has its own client
		a.terminate()
		a.await(1, "regent: stopping")
		status, page := get("admin:secret@")
		require.Equal(t, http.StatusOK, status, page)
		require.Contains(t, page, "console.js")
		require.NoError(t, a.worker.Process.Signal(syscall.SIGUSR2))
		a.requireExit(exitStatus)
		a.awaitNothingLeft(server)
		require.Equal(t, []string{`completed "sent to ada@example.com"`},
			a.query(`SELECT state || ' ' || output FROM queen.get_job_v1($1)`, reference))
	}

	const terminated = 128 + int(syscall.SIGTERM) // the status with which Next.js exits
	stopDuringJob(startSite(), terminated)

	web := startSite("RUN_WORKER=false")
	stopDuringJob(start(worker), 0)
	web.terminate()
	web.requireExit(terminated)
	web.awaitNothingLeft()
	require.NotContains(t, web.output.String(), "sending")
}
