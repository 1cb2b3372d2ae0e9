package main

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/db/dberr"
	"regent.local/regent/db/dbtest/prerequisite"
	"regent.local/regent/db/embedded"
)

// fullDisk is a server whose database is on a file system without a free byte. WAL is elsewhere.
type fullDisk struct {
	t      *testing.T
	dsn    string
	mount  string
	conn   *pgx.Conn
	server *clitest.Server
}

// pushRandom stores 20 messages that do not compress.
const pushRandom = `SELECT FROM queen.push_many_v1($1,
	ARRAY(SELECT to_json(string_agg(md5(random()::text), '')) FROM generate_series(1, 20) i, generate_series(1, 300) GROUP BY i))`

func newFullDisk(t *testing.T) *fullDisk {
	root, err := clitest.NewDir()
	require.NoError(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(root) })
	d := &fullDisk{t: t, mount: filepath.Join(root, "disk")}
	require.NoError(t, os.Mkdir(d.mount, 0o700))
	if err := syscall.Mount("tmpfs", d.mount, "tmpfs", 0, "size=40m,mode=0700"); err != nil {
		prerequisite.Missing(t, "permission to mount a tmpfs: %v", err)
	}
	t.Cleanup(func() { require.NoError(t, syscall.Unmount(d.mount, syscall.MNT_DETACH)) })
	// Autovacuum of the catalogs could make PostgreSQL refuse logins at any moment.
	pg, err := embedded.Start(t.Context(), embedded.Options{DataDir: root + "/db", Settings: map[string]string{"autovacuum": "off"}})
	require.NoError(t, err)
	t.Cleanup(func() {
		_ = pg.Stop(context.Background())
		if log, _ := os.ReadFile(root + "/db/postgres.log"); t.Failed() {
			t.Logf("%s", log[max(0, len(log)-5000):])
		}
	})
	cluster, err := os.Stat(root + "/db/pg")
	require.NoError(t, err)
	require.NoError(t, os.Chown(d.mount, int(cluster.Sys().(*syscall.Stat_t).Uid), -1))
	d.connect(pg.DSN())
	d.exec(`CREATE TABLESPACE small LOCATION '` + d.mount + `'`)
	d.exec(`CREATE DATABASE regent TABLESPACE small STRATEGY file_copy`) // the default leaves sparse files
	d.connect(pg.DSN() + "&dbname=regent")

	serve := clitest.Program(t, "serve", "--port", "0", "--dsn", d.dsn, "--migrate")
	serve.Env = append(serve.Env, "RETENTION_INTERVAL=200")
	d.server = clitest.LaunchCmd(t, serve)
	t.Cleanup(func() { d.server.Signal(t, os.Interrupt) })
	d.exec(`SELECT queen.push_many_v1('clicks', array_fill('1'::json, '{500}'), ARRAY(SELECT generate_series(1, 500)::text)),
		queen.pop_v1('clicks', 1, 'g'), queen.push_v1('orders', '1')`)
	d.await(`SELECT runs > 0 FROM queen.maintenance_leases WHERE task = 'retention_watermark'`)
	for range 10 {
		d.exec(pushRandom, "orders")
	}
	for err == nil {
		_, err = d.conn.Exec(t.Context(), pushRandom, "clicks")
	}
	require.True(t, dberr.DiskFull(err), err)
	d.takeLastBytes()
	return d
}

// takeLastBytes leaves no room for another page of any table.
func (d *fullDisk) takeLastBytes() {
	err := os.WriteFile(filepath.Join(d.mount, "rest"), make([]byte, 1<<20), 0o600)
	require.True(d.t, errors.Is(err, syscall.ENOSPC), err)
}

func (d *fullDisk) connect(dsn string) {
	conn, err := pgx.Connect(d.t.Context(), dsn)
	require.NoError(d.t, err)
	d.t.Cleanup(func() { _ = conn.Close(context.Background()) })
	d.dsn, d.conn = dsn, conn
}

func (d *fullDisk) exec(sql string, args ...any) {
	d.t.Helper()
	_, err := d.conn.Exec(d.t.Context(), sql, args...)
	require.NoError(d.t, err, sql)
}

func (d *fullDisk) await(sql string) {
	d.t.Helper()
	d.eventually(sql, func() (holds bool) { return d.conn.QueryRow(d.t.Context(), sql).Scan(&holds) == nil && holds })
}

func (d *fullDisk) eventually(what string, holds func() bool) {
	d.t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !holds(); time.Sleep(100 * time.Millisecond) {
		require.True(d.t, time.Now().Before(deadline), "%s\n%s", what, d.server.ErrOut)
	}
}

// call sends a GET, or with a body a POST, and returns the status and the body.
func (d *fullDisk) call(path, body string) (int, string) {
	d.t.Helper()
	method := http.MethodGet
	if body != "" {
		method = http.MethodPost
	}
	request, err := http.NewRequestWithContext(d.t.Context(), method, d.server.URL+path, strings.NewReader(body))
	require.NoError(d.t, err)
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	require.NoError(d.t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	require.NoError(d.t, err)
	return response.StatusCode, string(text)
}

func (d *fullDisk) regent(args ...string) {
	d.t.Helper()
	result := clitest.Call(d.t, "", append(args, "--url", d.server.URL)...)
	require.Zero(d.t, result.Code, result.Err)
}

// diskRemedy returns the statements of the doctor's finding about the disk, if there is one.
func (d *fullDisk) diskRemedy() []string {
	var report struct{ Findings []map[string]any }
	result := clitest.Call(d.t, "", "doctor", "--dsn", d.dsn, "-o", "json")
	require.NoError(d.t, json.Unmarshal([]byte(result.Out), &report), result.Err)
	for _, finding := range report.Findings {
		if finding["check"] == "disk" {
			return strings.Split(finding["statement"].(string), "\n")
		}
	}
	return nil
}

func randomText(length int) string {
	bytes := make([]byte, length/2)
	_, _ = rand.NewChaCha8([32]byte{}).Read(bytes)
	return hex.EncodeToString(bytes)
}

// Every report names a full disk, and the steps of docs/operate/troubleshooting.md#the-disk-is-full lead out of it.
func TestFullDisk(t *testing.T) {
	t.Parallel()
	d := newFullDisk(t)
	large := `{"items": [{"queue": "orders", "payload": "` + randomText(1<<19) + `"}]}`

	_, overview := d.call("/console/", "")
	require.Contains(t, overview, "disk is full", "although only pushes in SQL have failed")
	require.NotContains(t, overview, "Healthy")
	code, body := d.call("/api/v1/push", large)
	require.Equal(t, http.StatusServiceUnavailable, code, body)
	require.Contains(t, body, "the database's disk is full")
	code, health := d.call("/health", "")
	require.Equal(t, http.StatusOK, code)
	require.Contains(t, health, `"unhealthy"`)
	require.Contains(t, health, `"diskFull":true`)
	remedy := d.diskRemedy()
	require.NotEmpty(t, remedy)

	code, body = d.call("/api/v1/system/maintenance", `{"enabled": true}`)
	require.Equal(t, http.StatusOK, code, body)
	d.regent("queue", "configure", "orders", "--retention-enabled", "--retention", "1s", "--yes")
	d.await(`SELECT messages = 0 FROM queen.queue_status WHERE queue = 'orders'`)
	d.eventually("the log has the total", func() bool {
		total := 0 // the messages can reach their age in different sweeps
		for _, match := range regexp.MustCompile(`without recording them" queue=orders messages=(\d+)`).FindAllStringSubmatch(d.server.ErrOut.String(), -1) {
			n, _ := strconv.Atoi(match[1])
			total += n
		}
		return total == 201
	})
	d.regent("queue", "delete", "clicks", "--yes")
	d.await(`SELECT count(*) = 0 FROM queen.queues WHERE name = 'clicks'`)
	for _, statement := range remedy {
		d.exec(statement)
	}
	d.call("/api/v1/system/maintenance", `{"enabled": false}`)

	require.Empty(t, d.diskRemedy())
	code, body = d.call("/api/v1/push", large)
	require.Equal(t, http.StatusCreated, code, body)
	d.eventually("healthy", func() bool { _, health := d.call("/health", ""); return strings.Contains(health, `"healthy"`) })
	d.await(`SELECT s.total_messages = 0 FROM queen.stats s JOIN queen.queues q ON q.id = s.queue_id WHERE q.name = 'orders'`)
	verified := clitest.Call(t, "", "verify", "--dsn", d.dsn)
	require.Zero(t, verified.Code, verified.Out)
}
