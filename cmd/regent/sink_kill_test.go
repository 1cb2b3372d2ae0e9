package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/workers/s3sink/s3test"
)

// sinkPayload is the text of message n, which goes to partition n / 20 % 100.
const sinkPayload = `format('{"n": %s, "total": 42.50, "note": "\u0000é %s"}', n, md5(n::text))`

// sinkDatabase is a migrated database and the archive that its commands use.
type sinkDatabase struct {
	t       *testing.T
	dsn     string
	pool    *pgxpool.Pool
	archive *s3test.Destination
}

func newSinkDatabase(t *testing.T, name string, archive *s3test.Destination) *sinkDatabase {
	base := clitest.Shared(t).DSN(t)
	admin, err := pgx.Connect(t.Context(), base)
	require.NoError(t, err)
	defer admin.Close(t.Context())
	_, err = admin.Exec(t.Context(), "CREATE DATABASE "+name)
	require.NoError(t, err)
	d := &sinkDatabase{t: t, dsn: strings.Replace(base, "/postgres?", "/"+name+"?", 1), archive: archive}
	d.pool, err = pgxpool.New(t.Context(), d.dsn)
	require.NoError(t, err)
	t.Cleanup(d.pool.Close)
	require.NoError(t, d.command("migrate", "up").Run())
	return d
}

func (d *sinkDatabase) command(args ...string) *exec.Cmd {
	cmd := clitest.Program(d.t, args...)
	cmd.Env = append(cmd.Env, "DATABASE_URL="+d.dsn)
	for name, value := range d.archive.Env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	d.t.Cleanup(func() {
		if cmd.Process != nil {
			_ = cmd.Process.Kill()
		}
	})
	return cmd
}

func (d *sinkDatabase) exec(sql string, args ...any) {
	_, err := d.pool.Exec(d.t.Context(), sql, args...)
	require.NoError(d.t, err)
}

func (d *sinkDatabase) text(sql string) (text string) {
	require.NoError(d.t, d.pool.QueryRow(d.t.Context(), sql).Scan(&text))
	return text
}

func (d *sinkDatabase) await(sql string, args ...any) {
	require.Eventually(d.t, func() (met bool) {
		return d.pool.QueryRow(d.t.Context(), sql, args...).Scan(&met) == nil && met
	}, 10*time.Minute, 5*time.Millisecond, sql)
}

func (d *sinkDatabase) push(from, to int) {
	for ; from < to; from += 500 {
		d.exec(`SELECT queen.push_many_v1('orders', array_agg(`+sinkPayload+`::json), array_agg((n / 20 % 100)::text))
			FROM generate_series($1::int, $1 + 499) n`, from)
	}
}

// Half of the messages are an expired backlog that only the hold keeps; the rest arrive while the server is killed ten
// times. Each restart changes the file format.
//
//test:stage
func TestSinkKilledTenTimes(t *testing.T) {
	s3test.NeedDuckDB(t)
	t.Parallel()
	const kills = 10
	total, targetMB := 100_000, 1
	if dbtest.IsExploring() {
		total, targetMB = 1_000_000, 4
	}
	archive := s3test.New(t)
	d := newSinkDatabase(t, "sink_source", archive)
	d.exec(`SELECT queen.configure_queue_v1('orders', '{"retentionEnabled": true, "retentionSeconds": 1}')`)
	pushed := total / 2
	d.push(0, pushed)
	d.exec(`UPDATE queen.log_segments SET created_at = now() - interval '1 hour' - (now() - created_at) * 100;
		UPDATE queen.log_partitions p SET oldest_live_at = (SELECT min(created_at) FROM queen.log_segments WHERE partition_id = p.id)`)
	serve := func(round int) *clitest.Server {
		cmd := d.command("serve", "--port", "0")
		cmd.Env = append(cmd.Env, "QUEEN_S3_QUEUES=orders", "QUEEN_S3_FORMAT="+[]string{"jsonl", "parquet"}[round%2], "RETENTION_INTERVAL=1000",
			fmt.Sprint("QUEEN_S3_TARGET_MB=", targetMB), "QUEEN_S3_MAX_WINDOW_MS=500", "QUEEN_S3_DISCOVERY_INTERVAL_MS=100")
		return clitest.LaunchCmd(t, cmd)
	}
	random := rand.New(rand.NewPCG(1, 2))
	for round := range kills {
		server := serve(round)
		d.push(pushed, pushed+total/2/kills)
		pushed += total / 2 / kills
		d.await(`SELECT owner LIKE $1 AND has_intent AND records >= $2 OR records >= $3 FROM queen.sink_queues`,
			fmt.Sprintf("%%/%d/%%", server.Cmd.Process.Pid), (round+1)*total/(kills+2), pushed)
		time.Sleep(time.Duration(random.IntN(20*targetMB)) * time.Millisecond)
		server.Signal(t, os.Kill)
		t.Log(d.text(`SELECT format('killed with %s archived and %s deleted by retention; window open: %s', records,
			(SELECT sum(log_start) FROM queen.log_partitions), has_intent) FROM queen.sink_queues`))
	}
	server := serve(kills)
	d.await(`SELECT records >= $1 AND (SELECT sum(log_start) FROM queen.log_partitions) >= $1 / 2 FROM queen.sink_queues`, total)
	server.Signal(t, os.Interrupt)
	require.Equal(t, fmt.Sprint(total, " 0"), d.text(`SELECT records || ' ' || records_lost FROM queen.sink_status`))

	require.JSONEq(t, fmt.Sprintf("[[%d, %[1]d, %[1]d]]", total), s3test.DuckDB(t, archive.Dir, `
		SELECT count(*), count(DISTINCT id), count(DISTINCT payload ->> 'n') FROM (
			SELECT id, payload FROM read_json('queen/queue=*/*/*/*.jsonl.zst', columns = {id: 'VARCHAR', payload: 'JSON'})
			UNION ALL SELECT id, payload::JSON FROM read_parquet('queen/queue=*/*/*/*.parquet'))`))
	requireExactRestore(t, newSinkDatabase(t, "sink_target", archive), total)
}

// requireExactRestore kills one restore, repeats it, and compares each offset with the message that was pushed there.
func requireExactRestore(t *testing.T, d *sinkDatabase, total int) {
	restore := []string{"sink", "restore", "orders", "--to", "orders", "-o", "table"}
	killed := d.command(restore...)
	require.NoError(t, killed.Start())
	d.await(`SELECT count(*) > 2 FROM queen.sink_restores`)
	_ = killed.Process.Kill()
	_ = killed.Wait()
	for _, args := range [][]string{{"sink", "verify", "-o", "table"}, restore, {"verify", "-o", "table"}} {
		out, err := d.command(args...).CombinedOutput()
		require.NoError(t, err, "%s", out)
		t.Logf("%s", out)
	}
	require.Equal(t, fmt.Sprint(total, " ", total), d.text(`
		SELECT count(*) || ' ' || count(*) FILTER (WHERE payload = `+sinkPayload+`) FROM (
			SELECT u.payload, (s.base_offset + i - 1) / 20 * 2000 + p.name::int * 20 + (s.base_offset + i - 1) % 20 AS n
			FROM queen.log_partitions p
			JOIN queen.log_segments s ON s.partition_id = p.id, unnest(s.payloads) WITH ORDINALITY u (payload, i)) m`))
}
