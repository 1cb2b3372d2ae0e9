// Package s3test provides archive destinations and DuckDB to tests. "make test-sink" installs the programs and names
// them in REGENT_TEST_S3_SERVER and REGENT_TEST_DUCKDB. Without them, tests archive to a folder.
package s3test

import (
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest/loopback"
)

// Made-up credentials of the test server.
const (
	AccessKey = "regent-test"
	SecretKey = "regent-test-secret"
)

// Destination is an empty bucket or folder that lasts for one test.
type Destination struct {
	// Env holds the settings that select it.
	Env map[string]string
	// Dir holds its objects as plain files.
	Dir string

	address string
	server  *exec.Cmd
}

// New returns a bucket if the S3 server is installed, and otherwise a folder.
func New(t *testing.T) *Destination {
	if os.Getenv("REGENT_TEST_S3_SERVER") != "" {
		return Bucket(t)
	}
	dir := t.TempDir()
	return &Destination{Env: map[string]string{"REGENT_SINK_DIR": dir}, Dir: dir}
}

// Bucket starts versitygw on a loopback port, or skips the test.
func Bucket(t *testing.T) *Destination {
	if os.Getenv("REGENT_TEST_S3_SERVER") == "" {
		t.Skip("needs an S3 server: run make test-sink")
	}
	d := &Destination{Dir: filepath.Join(t.TempDir(), "archive"), address: loopback.Address(t)}
	d.Env = Env("http://" + d.address)
	require.NoError(t, os.Mkdir(d.Dir, 0o750))
	d.Start(t)
	t.Cleanup(d.Stop)
	return d
}

// Env returns the settings for a test server at endpoint.
func Env(endpoint string) map[string]string {
	return map[string]string{
		"QUEEN_S3_ENDPOINT": endpoint, "QUEEN_S3_REGION": "us-east-1", "QUEEN_S3_BUCKET": "archive",
		"QUEEN_S3_ACCESS_KEY": AccessKey, "QUEEN_S3_SECRET_KEY": SecretKey, "QUEEN_S3_PATH_STYLE": "true",
	}
}

// Getenv returns a lookup in env and in further settings of the form NAME=value.
func Getenv(env map[string]string, settings ...string) func(string) string {
	all := map[string]string{}
	maps.Copy(all, env)
	for _, setting := range settings {
		name, value, _ := strings.Cut(setting, "=")
		all[name] = value
	}
	return func(name string) string { return all[name] }
}

// Start starts the server of a bucket.
func (d *Destination) Start(t *testing.T) {
	d.server = exec.Command(os.Getenv("REGENT_TEST_S3_SERVER"),
		"--port", d.address, "--access", AccessKey, "--secret", SecretKey, "--quiet", "posix", filepath.Dir(d.Dir))
	d.server.Env, d.server.Stderr = []string{}, t.Output()
	require.NoError(t, d.server.Start())
	require.Eventually(t, func() bool {
		conn, err := net.Dial("tcp", d.address)
		return err == nil && conn.Close() == nil
	}, time.Minute, 20*time.Millisecond, "the S3 server did not start")
}

// Stop kills the server of a bucket.
func (d *Destination) Stop() {
	_ = d.server.Process.Kill()
	_ = d.server.Wait()
}

// NeedDuckDB skips the test unless DuckDB is installed.
func NeedDuckDB(t *testing.T) {
	if os.Getenv("REGENT_TEST_DUCKDB") == "" {
		t.Skip("needs DuckDB: run make test-sink")
	}
}

// DuckDB runs a query in dir and returns its rows as a JSON array of arrays.
func DuckDB(t *testing.T, dir, query string) string {
	NeedDuckDB(t)
	cmd := exec.Command(os.Getenv("REGENT_TEST_DUCKDB"), "-c", `
import duckdb, json, sys
db = duckdb.connect(config={"autoinstall_known_extensions": False})
db.execute("SET enable_progress_bar = false")
print(json.dumps(db.execute(sys.argv[1]).fetchall(), default=str))`, query)
	cmd.Dir, cmd.Stderr = dir, t.Output()
	out, err := cmd.Output()
	require.NoError(t, err)
	return string(out)
}
