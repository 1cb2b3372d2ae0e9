package cli

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/migrate"
)

// ownDatabase is a database on the shared server that no server works on.
func ownDatabase(t *testing.T, name string, options ...string) (dsn string, conn *pgx.Conn) {
	t.Helper()
	base := clitest.Shared(t).DSN(t)
	admin, err := pgx.Connect(t.Context(), base)
	require.NoError(t, err)
	t.Cleanup(func() { _ = admin.Close(context.Background()) })
	_, err = admin.Exec(t.Context(), "CREATE DATABASE "+name+" "+strings.Join(options, " "))
	require.NoError(t, err)
	u, err := url.Parse(base)
	require.NoError(t, err)
	u.Path = "/" + name
	conn, err = pgx.Connect(t.Context(), u.String())
	require.NoError(t, err)
	t.Cleanup(func() {
		_ = conn.Close(context.Background())
		_, err := admin.Exec(context.Background(), "DROP DATABASE "+name+" WITH (FORCE)")
		require.NoError(t, err)
	})
	return u.String(), conn
}

func execAll(t *testing.T, conn *pgx.Conn, statements ...string) {
	t.Helper()
	for _, sql := range statements {
		_, err := conn.Exec(t.Context(), sql)
		require.NoError(t, err, sql)
	}
}

// Not parallel, because it changes server-wide settings.
func TestDoctorCommand(t *testing.T) {
	dsn, conn := ownDatabase(t, "doctor_command")
	// Maintenance counts as stalled after a minute, which a slow machine may exceed.
	maintained := func() { execAll(t, conn, `CALL queen.run_maintenance_v1()`) }
	doctor := func(code int, check string) *finding {
		t.Helper()
		if code == 0 {
			maintained()
		}
		got := clitest.Call(t, "", "doctor", "--dsn", dsn, "-o", "json")
		require.Equal(t, code, got.Code, "%s%s", got.Out, got.Err)
		var d diagnosis
		require.NoError(t, json.Unmarshal([]byte(got.Out), &d))
		require.Equal(t, code == 0, d.Healthy)
		require.NotContains(t, got.Out, "null")
		require.Equal(t, len(d.Findings), d.Errors+d.Warnings+d.Notes)
		for _, f := range d.Findings {
			if f.Check == check {
				return &f
			}
		}
		return nil
	}
	migrated := func() { require.Equal(t, 0, clitest.Call(t, "", "migrate", "up", "--dsn", dsn).Code) }
	require.Equal(t, "regent migrate up", doctor(5, "functions").Statement)
	for _, args := range [][]string{{"queue", "list"}, {"key", "list"}} {
		got := clitest.Call(t, "", append(args, "--dsn", dsn)...)
		require.Equal(t, term.ExitUser, got.Code, args)
		require.Contains(t, got.Err, "run regent migrate up", args)
	}
	migrated()
	require.Contains(t, doctor(5, "settler").Finding, "never run")
	execAll(t, conn, doctor(5, "settler").Statement)
	require.Nil(t, doctor(0, ""))
	maintained()
	require.Equal(t, "no problems found\n", clitest.Call(t, "", "doctor", "--dsn", dsn, "-o", "table").Out)

	for name, sql := range map[string]string{
		"another build": `UPDATE queen.schema_functions SET hash = 'x'`,
		"by hand":       `CREATE OR REPLACE FUNCTION queen._draw_nonce() RETURNS bigint LANGUAGE sql VOLATILE AS $$ SELECT 4::bigint $$`,
	} {
		execAll(t, conn, sql)
		f := doctor(5, "functions")
		require.Contains(t, f.Finding, name)
		require.Equal(t, "regent migrate up", f.Statement)
		migrated()
		require.Nil(t, doctor(0, ""), name)
	}

	execAll(t, conn, `ALTER SYSTEM SET autovacuum = off`, `SELECT pg_reload_conf()`)
	var f *finding
	require.Eventually(t, func() bool {
		var show string
		return conn.QueryRow(t.Context(), `SHOW autovacuum`).Scan(&show) == nil && show == "off"
	}, time.Minute, 20*time.Millisecond)
	f = doctor(5, "autovacuum")
	maintained()
	got := clitest.Call(t, "", "doctor", "--dsn", dsn, "-o", "table")
	require.Contains(t, got.Out, "error    autovacuum: the server\n")
	require.Contains(t, got.Out, "\n         > SELECT pg_reload_conf();\n")
	require.Contains(t, got.Err, "1 error and 0 warnings")
	execAll(t, conn, strings.Split(f.Statement, "\n")...)
	require.Eventually(t, func() bool {
		_, err := conn.Exec(t.Context(), `CALL queen.run_maintenance_v1()`)
		return err == nil && clitest.Call(t, "", "doctor", "--dsn", dsn).Code == 0
	}, time.Minute, 20*time.Millisecond)

	execAll(t, conn, `SELECT queen.configure_queue_v1('big')`, `INSERT INTO queen.queue_size_history (queue_id, hour_at, retained_bytes, segment_count)
		SELECT q.id, now() - n * interval '1 hour', 100000000 - n * 1000000, 1 FROM queen.queues q, generate_series(1, 20) n`)
	maintained()
	require.Equal(t, 0, clitest.Call(t, "", "doctor", "--dsn", dsn).Code, "100 GiB are far away")
	require.Contains(t, clitest.Call(t, "", "doctor", "--dsn", dsn, "--size", "200MB", "-o", "ndjson").Out, "191 MiB in 4 days")
}

func TestDoctorComparesVersions(t *testing.T) {
	t.Parallel()
	for want, st := range map[string]migrate.Status{
		"":                                  {Release: 1, FunctionsCurrent: true, State: "current"},
		"note functions release 99":         {Release: 99, State: "ahead", Compatible: true},
		"warning functions release 99":      {Release: 99, State: "ahead"},
		"error functions schema queen up":   {Release: 1, Pending: []int64{7}, State: "behind"},
		"error functions release 1 UPDATE;": {Release: 1, Extension: true, State: "behind"},
	} {
		found := schemaFindings(st)
		if want == "" {
			require.Empty(t, found)
			continue
		}
		require.Len(t, found, 1)
		words := strings.Fields(found[0].Statement)
		last := ""
		if len(words) > 0 {
			last = " " + words[len(words)-1]
		}
		require.Equal(t, want, found[0].Severity+" "+found[0].Check+" "+found[0].Object+last)
	}
}

func TestDoctorComparesClocks(t *testing.T) {
	t.Parallel()
	c, err := openOperator(t.Context(), &cobra.Command{}, clitest.Shared(t).DSN(t))
	require.NoError(t, err)
	defer c.Close()
	for skew, says := range map[time.Duration]string{5 * time.Second: "s behind that of", -5 * time.Second: "s ahead of that of", 0: ""} {
		found, err := clockFinding(t.Context(), c, func() time.Time { return time.Now().Add(skew) })
		require.NoError(t, err)
		if skew == 0 {
			require.Empty(t, found)
			continue
		}
		require.Len(t, found, 1)
		require.Contains(t, found[0].Finding, says)
	}
}

// A missing privilege gives advice and exit code 3.
func TestOperatorCommandsOfPlainRole(t *testing.T) {
	t.Parallel()
	dsn, conn := ownDatabase(t, "plain_role")
	require.Equal(t, 0, clitest.Call(t, "", "migrate", "up", "--dsn", dsn).Code)
	execAll(t, conn, `CREATE ROLE plain_role LOGIN PASSWORD 'plain'`, `GRANT USAGE ON SCHEMA queen TO plain_role`)
	t.Cleanup(func() {
		_, err := conn.Exec(context.Background(), `DROP OWNED BY plain_role; DROP ROLE plain_role`, pgx.QueryExecModeSimpleProtocol)
		require.NoError(t, err)
	})
	u, err := url.Parse(dsn)
	require.NoError(t, err)
	query := u.Query()
	query.Set("role", "plain_role")
	u.RawQuery = query.Encode()
	for _, command := range []string{"doctor", "verify", "queue list", "key list", "pop q"} {
		got := clitest.Call(t, "", append(strings.Fields(command), "--dsn", u.String())...)
		require.Equal(t, 3, got.Code, "%s: %s", command, got.Err)
		require.Contains(t, got.Err, "queen_admin")
	}
	require.Equal(t, 3, clitest.Call(t, "", "migrate", "status", "--dsn", u.String()).Code)
	execAll(t, conn, `GRANT EXECUTE ON FUNCTION queen.doctor_v1, queen.list_verify_ranges_v1, queen.verify_partitions_v1 TO plain_role`, `CALL queen.run_maintenance_v1()`)
	got := clitest.Call(t, "", "doctor", "--dsn", u.String(), "-o", "json")
	require.Contains(t, []int{0, term.ExitCheck}, got.Code, got.Err) // other tests may make roles that lack rights here
	require.Contains(t, got.Out, "may not read which version")
	got = clitest.Call(t, "", "verify", "--dsn", u.String(), "-o", "json")
	require.Equal(t, 0, got.Code, got.Err)
	require.Contains(t, got.Out, `"skipped": "orphaned rows were not checked`)
}

func TestVerifyCommand(t *testing.T) {
	t.Parallel()
	dsn, conn := ownDatabase(t, "verify_command")
	verify := func(code int) (v verifyReport, text string) {
		t.Helper()
		got := clitest.Call(t, "", "verify", "--dsn", dsn, "-o", "json")
		require.Equal(t, code, got.Code, "%s%s", got.Out, got.Err)
		require.NoError(t, json.Unmarshal([]byte(got.Out), &v))
		return v, got.Err
	}
	require.Contains(t, clitest.Call(t, "", "verify", "--dsn", dsn).Err, "run regent migrate up")
	require.Equal(t, 0, clitest.Call(t, "", "migrate", "up", "--dsn", dsn).Code)
	v, _ := verify(0)
	require.Equal(t, verifyReport{Sound: true, Complete: true, Breaches: []violation{}}, v)
	execAll(t, conn, `SELECT queen.push_v1('q', to_json(n), 'p' || n % 3) FROM generate_series(1, 30) n`)
	v, _ = verify(0)
	require.Equal(t, verifyReport{Sound: true, Complete: true, Partitions: 3, Offsets: 30, Breaches: []violation{}}, v)
	require.Equal(t, "no problems found: 3 partitions with 30 offsets read\n", clitest.Call(t, "", "verify", "--dsn", dsn, "-o", "table").Out)

	const ofP1 = `(SELECT id FROM queen.log_partitions WHERE name = 'p1')`
	execAll(t, conn, `UPDATE queen.log_txns SET hashes = '{7}' WHERE base_offset IN (0, 5, 9) AND partition_id = `+ofP1,
		`UPDATE queen.log_partitions SET removed_frames = 1 WHERE name = 'p2'`,
		`INSERT INTO queen.log_txns SELECT gen_random_uuid(), 0, 0, now(), '{1}', 'a', 'a', 'a'`)
	v, text := verify(5)
	require.Contains(t, text, "5 violations")
	table := clitest.Call(t, "", "verify", "--dsn", dsn, "-o", "table").Out
	require.Contains(t, table, "hash rows of a partition that does not exist")
	require.Contains(t, table, "5 violations: 3 partitions with 30 offsets read")

	// Every window size finds the same violations.
	for window := int64(1); window < 12; window += 3 {
		c, err := openOperator(t.Context(), &cobra.Command{}, dsn)
		require.NoError(t, err)
		pieces := &verifier{client: c, window: window}
		require.NoError(t, pieces.run(t.Context()))
		c.Close()
		require.ElementsMatch(t, v.Breaches, pieces.result.Breaches, "window %d", window)
	}
	execAll(t, conn, `UPDATE queen.log_txns SET hashes = '{7}'`, `INSERT INTO queen.log_dlq (queue_id, partition_id, consumer_group, "offset", message_id, transaction_id)
		SELECT queue_id, id, 'g', 99, gen_random_uuid(), n::text FROM queen.log_partitions, generate_series(1, 400) n`)
	v, _ = verify(5)
	require.False(t, v.Complete, "a database with so many violations is read no further")
}

func TestVerifyWhileOthersWrite(t *testing.T) {
	t.Parallel()
	dsn, conn := ownDatabase(t, "verify_live")
	require.Equal(t, 0, clitest.Call(t, "", "migrate", "up", "--dsn", dsn).Code)
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() {
		writer, err := pgx.Connect(ctx, dsn)
		for n := 0; err == nil && ctx.Err() == nil; n++ {
			_, err = writer.Exec(ctx, `SELECT queen.push_many_v1('live', ARRAY(SELECT to_json(i) FROM generate_series(1, 7) i), ARRAY(SELECT 'p' || (i + $1) % 3 FROM generate_series(1, 7) i))`, n)
			if err == nil && n%3 == 0 {
				_, err = writer.Exec(ctx, `SELECT queen.pop_v1('live', 5, 'g', p_auto_ack => $1, p_subscription_mode => 'all')`, n%2 == 0)
			}
			if err == nil && n%5 == 0 {
				_, err = writer.Exec(ctx, `SELECT queen._move_log_start(p.id, p.log_start + 3) FROM queen.log_partitions p WHERE p.name = 'p1' FOR NO KEY UPDATE`)
			}
			if err == nil && n%50 == 0 { // otherwise each verification has more to read, and takes longer than the one before
				_, err = writer.Exec(ctx, `SELECT queen._move_log_start(p.id, $1) FROM queen.log_partitions p ORDER BY p.id FOR NO KEY UPDATE`, n*7/3-300)
			}
		}
		if writer != nil {
			_ = writer.Close(context.Background())
		}
		done <- err
	}()
	c, err := openOperator(t.Context(), &cobra.Command{}, dsn)
	require.NoError(t, err)
	defer c.Close()
	require.Eventually(t, func() bool {
		var there bool
		require.NoError(t, conn.QueryRow(t.Context(), `SELECT EXISTS (SELECT FROM queen.log_segments)`).Scan(&there))
		return there
	}, 20*time.Second, time.Millisecond, "the writer writes")
	var last verifyReport
	for range 15 {
		v := &verifier{client: c, window: 10}
		require.NoError(t, v.run(t.Context()))
		require.Empty(t, v.result.Breaches)
		last = v.result
	}
	stop()
	if err := <-done; ctx.Err() == nil {
		require.NoError(t, err)
	}
	require.Positive(t, last.Offsets, "something was read")
	var n int64
	require.NoError(t, conn.QueryRow(t.Context(), `SELECT count(*) FROM queen.log_segments`).Scan(&n))
	require.Positive(t, n)
}

func TestTop(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	for name, backend := range clitest.Backends(t, s) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			queue := "top-" + name
			require.Equal(t, 0, clitest.Call(t, "{\"n\":1}\n{\"n\":2}\n", clitest.With(backend, "push", queue)...).Code)
			require.Equal(t, 0, clitest.Call(t, "", clitest.With(backend, "pop", queue, "--group", "crew", "--from", "all", "--auto-ack")...).Code)
			var got clitest.Result
			var f snapshot
			// Over HTTP what is pending is counted by a loop.
			require.Eventually(t, func() bool {
				got = clitest.Call(t, "", clitest.With(backend, "top", "--once", "-o", "json")...)
				if got.Code != 0 || json.Unmarshal([]byte(got.Out), &f) != nil {
					return false
				}
				for _, q := range f.Queues {
					if q.Queue == queue {
						return q == topQueue{Queue: queue, Partitions: 1, Messages: 2, Pending: 1, Bytes: q.Bytes, SizeBytes: q.SizeBytes, Counted: true}
					}
				}
				return false
			}, time.Minute, 200*time.Millisecond, got.Err)
			require.Contains(t, got.Out, `"queue": "`+queue+`"`)
			require.Contains(t, got.Out, `"group": "crew"`)
			piped := clitest.Call(t, "", clitest.With(backend, "top", "--once")...).Out
			require.Equal(t, 1, strings.Count(piped, "\n"), "one document on one line: %s", piped)
			require.NoError(t, json.Unmarshal([]byte(piped), &f))
			require.Regexp(t, `(?m)^`+queue+` +1 +2 +1 +0 +- +[0-9]+B +-$`, clitest.Call(t, "", clitest.With(backend, "top", "--once", "-o", "table")...).Out)
		})
	}
}

func TestTopUntilInterrupted(t *testing.T) {
	t.Parallel()
	cmd := clitest.Program(t, "top", "--interval", "100ms", "--url", clitest.Shared(t).URL)
	out, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	lines := bufio.NewScanner(out)
	lines.Buffer(nil, 1<<20)
	var frames []snapshot
	for len(frames) < 2 && lines.Scan() {
		var f snapshot
		require.NoError(t, json.Unmarshal(lines.Bytes(), &f))
		frames = append(frames, f)
	}
	require.NoError(t, cmd.Process.Signal(os.Interrupt))
	for lines.Scan() {
		require.True(t, json.Valid(lines.Bytes()), "whole documents only")
	}
	require.NoError(t, cmd.Wait())
	require.Len(t, frames, 2)
	require.True(t, frames[1].At.After(frames[0].At))
	got := clitest.Call(t, "", "top", "--once", "--url", "http://"+clitest.ClosedAddr, "--retry-for", "0s")
	require.Equal(t, 2, got.Code)
	require.Equal(t, 1, clitest.Call(t, "", "top", "--interval", "1ms").Code)
}

func TestTopFrame(t *testing.T) {
	t.Parallel()
	at := time.Date(2026, 11, 30, 8, 0, 0, 0, time.UTC)
	before := &snapshot{At: at, Queues: []topQueue{{Queue: "a", Messages: 10, Pending: 4}, {Queue: "b", Messages: 10}},
		Groups: []topGroup{{Group: "x", Queue: "a", Behind: 3}, {Group: "z", Queue: "b"}}}
	now := &snapshot{At: at.Add(2 * time.Second), Queues: []topQueue{{Queue: "a", Messages: 20, Pending: 4}, {Queue: "b", Messages: 4, Pending: 4}, {Queue: "c", Pending: 9}},
		Groups: []topGroup{{Group: "x", Queue: "a", Behind: 1}, {Group: "y", Queue: "a", Behind: 2}, {Group: "z", Queue: "b"}}}
	now.rates(before)
	now.sort()
	require.Equal(t, "c a b", now.Queues[0].Queue+" "+now.Queues[1].Queue+" "+now.Queues[2].Queue)
	require.Equal(t, "y", now.Groups[0].Group)
	require.Nil(t, now.Queues[0].In, "a new queue has no rate")
	require.InDelta(t, 5, *now.Queues[1].In, 0.01)
	require.InDelta(t, 6, *now.Groups[1].Done, 0.01, "10 came, and it is 2 less behind")
	require.Nil(t, now.Groups[0].Done, "a new group has no rate")
	require.Zero(t, *now.Groups[2].Done, "messages that retention took are no progress backwards")
	require.Zero(t, *now.Queues[2].In, "never negative")
	require.Equal(t, []string{"c", "0", "0", "-", "-", "-", "-", "-"}, now.table(1, 0).Rows[3], "what has not been counted is not 0")
	for n := range 50 {
		now.Queues = append(now.Queues, topQueue{Queue: strings.Repeat("q", n)})
		now.Groups = append(now.Groups, topGroup{Group: strings.Repeat("g", n)})
	}
	var screen bytes.Buffer
	require.NoError(t, now.draw(&screen))
	require.Equal(t, 39, strings.Count(screen.String(), "\n"), "the screen of 40 lines is full")
	require.Contains(t, screen.String(), "GROUP")
	screen.Reset()
	require.NoError(t, drawLines(&screen, []string{strings.Repeat("w", 30), "2", "3"}, 10, 2))
	require.Equal(t, "\x1b[Hwwwwwwwww…\x1b[K\n2\x1b[K\x1b[J", screen.String())
}
