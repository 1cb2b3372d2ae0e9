package api

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/db"
)

// neverSpooled pushes to a queue that is encrypted by now: the push is rejected, and nothing of it is on the
// disk.
func (ts *testServer) neverSpooled(queue, text string) {
	ts.t.Helper()
	r := ts.post("/api/v1/push", fmt.Sprintf(`{"items":[{"queue":%q,"partition":"p","payload":"hush"}]}`, queue))
	require.Equal(ts.t, http.StatusServiceUnavailable, r.Status, "%s", r.Body)
	require.Equal(ts.t, "QN503", r.failure(ts.t).Code)
	require.Contains(ts.t, r.failure(ts.t).Text, text)
	ts.noneWritten("hush")
}

// noneWritten looks into every file of the spool.
func (ts *testServer) noneWritten(secret string) {
	ts.t.Helper()
	for _, pattern := range []string{"*", "held/*", "failed/*"} {
		for _, path := range files(ts.t, ts.cfg.BufferDir, pattern) {
			if text, err := os.ReadFile(path); err == nil {
				require.NotContains(ts.t, string(text), secret, path)
			}
		}
	}
}

// failOnePush makes the server regard the database as unavailable while its connections keep working.
func (ts *testServer) failOnePush() {
	ts.t.Helper()
	ts.sql(`CREATE FUNCTION disk_full() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
		CREATE TRIGGER disk_full BEFORE INSERT ON queen.log_segments EXECUTE FUNCTION disk_full()`)
	ts.buffer("outage", "p", "0")
	ts.sql(`DROP FUNCTION disk_full CASCADE`)
}

// steppedRead runs a callback between reading the encrypted queues and returning them.
type steppedRead struct {
	db.Querier
	between func()
}

func (q steppedRead) ListEncryptedQueues(ctx context.Context) ([]db.EncryptedQueueRow, error) {
	rows, err := q.Querier.ListEncryptedQueues(ctx)
	q.between()
	return rows, err
}

// A server without a key learns that a queue is encrypted without waiting for the periodic refresh.
func TestEncryptionIsKnownBeforeTheNextRefresh(t *testing.T) {
	t.Parallel()
	const on = `{"queue":"secret","options":{"encryptionEnabled":true}}`
	byPsql := func(ts *testServer) {
		ts.sql(`SELECT queen.configure_queue_v1('secret', '{"encryptionEnabled": true}')`)
	}
	const keyless, unsure = "no usable encryption key", "could not ask the database"
	for name, c := range map[string]struct {
		text   string
		listen bool
		act    func(ts *testServer, wire *databaseLink)
	}{
		"configured here": {text: unsure, act: func(ts *testServer, wire *databaseLink) {
			ts.configure(on)
			wire.set(true)
		}},
		"configured here, the answer is lost": {text: unsure, act: func(ts *testServer, wire *databaseLink) {
			ts.configure(`{"queue":"secret"}`)
			ts.sql(`ALTER FUNCTION queen.configure_queue_v1(text, jsonb, text, uuid, boolean) SET lock_timeout = '5min'`)
			tx, err := ts.db.Pool.Begin(t.Context())
			require.NoError(ts.t, err)
			_, err = tx.Exec(t.Context(), `SELECT FROM queen.queues WHERE name = 'secret' FOR UPDATE`)
			require.NoError(ts.t, err)
			answer := make(chan reply, 1)
			go func() {
				r, _ := ts.try(context.Background(), "POST", "/api/v1/configure", on)
				answer <- r
			}()
			ts.blocked()
			require.NoError(ts.t, ts.pause.Read(t.Context()), "a look in between knows nothing of it")
			require.ErrorIs(ts.t, ts.keyring.CheckSpool(queueKey("secret")), encryption.ErrStale)
			wire.set(true)
			require.Equal(ts.t, http.StatusServiceUnavailable, (<-answer).Status)
			require.NoError(ts.t, tx.Commit(t.Context()))
		}},
		"configured by psql, and shown here": {text: keyless, act: func(ts *testServer, wire *databaseLink) {
			byPsql(ts)
			require.Equal(ts.t, http.StatusOK, ts.get("/api/v1/resources/queues/secret").Status)
			wire.set(true)
		}},
		"configured by psql, and refused here while a look is under way": {text: keyless, act: func(ts *testServer, wire *databaseLink) {
			require.NoError(ts.t, ts.keyring.Queues.Load(t.Context(), steppedRead{db.New(ts.pool.Pgx()), func() {
				byPsql(ts)
				ts.neverSpooled("secret", keyless)
			}}))
			wire.set(true)
		}},
		"configured by psql, which told it": {text: keyless, listen: true, act: func(ts *testServer, wire *databaseLink) {
			require.Eventually(ts.t, func() bool { return ts.notifier.Echoes() > 0 }, 20*time.Second, time.Millisecond, "it listens")
			ts.pause.ExpireAfter(time.Hour) // nothing else makes it look
			byPsql(ts)
			require.Eventually(ts.t, func() bool { return ts.keyring.Queues.IsEncrypted(queueKey("secret")) }, 20*time.Second, time.Millisecond)
			wire.set(true)
		}},
		"configured by psql, which told it, and was gone before the look": {text: unsure, listen: true, act: func(ts *testServer, wire *databaseLink) {
			require.Eventually(ts.t, func() bool { return ts.notifier.Echoes() > 0 }, 20*time.Second, time.Millisecond, "it listens")
			ts.failOnePush() // a server in an outage does not refresh
			byPsql(ts)
			require.Eventually(ts.t, func() bool { return ts.keyring.CheckSpool(queueKey("secret")) == encryption.ErrStale }, 20*time.Second, time.Millisecond)
			wire.set(true)
		}},
		"configured by psql, while pushes are paused": {text: keyless, act: func(ts *testServer, _ *databaseLink) {
			ts.setPaused(pushSwitch, true)
			byPsql(ts)
			ts.pause.ExpireAfter(time.Hour)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ts, wire := newSpoolServer(t, t.TempDir(), func(cfg *Config) { cfg.Listen = c.listen })
			c.act(ts, wire)
			ts.neverSpooled("secret", c.text)
			ts.buffer("open", "p", "1")
			wire.set(false)
			if ts.pause.PushPaused() {
				ts.setPaused(pushSwitch, false)
			}
			ts.emptySpool()
			require.Equal(t, []string{"1"}, ts.storedIn("open"))
			require.Empty(t, ts.storedIn("secret"))
		})
	}
}

// A push reloads the encrypted queues once the database is back, before replay notices.
func TestRefreshesBeforeSpoolingWhileUnavailable(t *testing.T) {
	t.Parallel()
	ts, wire := newSpoolServer(t, t.TempDir())
	wire.set(true)
	ts.buffer("secret", "p", "1")
	ts.keyring.Queues.ResetBackoff()

	wire.set(false)
	ts.sql(`SELECT queen.configure_queue_v1('secret', '{"encryptionEnabled": true}')`)
	ts.neverSpooled("secret", "no usable encryption key")
	require.True(t, ts.producer.DatabaseUnavailable(), "the drain did not notice")
	ts.buffer("open", "p", "1")
}

// A configure call that never reached the database leaves no stale entry.
func TestConfigureThatNeverLeftLeavesNoStaleEntry(t *testing.T) {
	t.Parallel()
	ts, wire := newSpoolServer(t, t.TempDir())
	wire.set(true)
	r := ts.post("/api/v1/configure", `{"queue":"q","options":{"encryptionEnabled":true}}`)
	require.Equal(t, http.StatusServiceUnavailable, r.Status)
	ts.buffer("q", "p", "1")
}

// A reconnected listener may have missed notifications.
func TestReconnectedListenerRefreshesWhileUnavailable(t *testing.T) {
	t.Parallel()
	ts, wire := newSpoolServer(t, t.TempDir(), func(cfg *Config) { cfg.Listen = true })
	wire.set(true)
	ts.buffer("open", "p", "1")
	ts.sql(`SELECT queen.configure_queue_v1('secret', '{"encryptionEnabled": true}')`)
	wire.set(false)
	require.Eventually(t, func() bool { return ts.keyring.Queues.IsEncrypted(queueKey("secret")) }, 20*time.Second, time.Millisecond)
}

// A refresh that waits for a lock times out.
func TestRefreshesThatHangEnd(t *testing.T) {
	t.Parallel()
	ts, _ := newSpoolServer(t, t.TempDir(), func(cfg *Config) { cfg.LockTimeout = 10 * time.Second })
	tx, err := ts.db.Pool.Begin(t.Context())
	require.NoError(t, err)
	_, err = tx.Exec(t.Context(), `LOCK queen.queues`)
	require.NoError(t, err)
	require.ErrorIs(t, ts.pause.Read(t.Context()), context.DeadlineExceeded)
	require.NoError(t, tx.Rollback(t.Context()))
	require.NoError(t, ts.pause.Read(t.Context()))
}

// Failed records of an encrypted queue are never written as plaintext.
func TestRejectedRecordOfAnEncryptedQueueIsEncrypted(t *testing.T) {
	t.Parallel()
	ts, _ := newSpoolServer(t, t.TempDir())
	ts.setPaused(pushSwitch, true)
	ts.buffer("secret", "never", `"hush 1"`)
	ts = ts.restart(withKeys(keyA, ""))
	ts.buffer("secret", "never", `"hush 2"`)
	ts.sql(`SELECT queen.configure_queue_v1('secret', '{"encryptionEnabled": true}')`)
	ts.sql(`ALTER TABLE queen.log_partitions ADD CONSTRAINT never CHECK (name <> 'never')`)
	ts = ts.restart(withKeys(keyA, ""))
	ts.setPaused(pushSwitch, false)
	ts.emptySpool()
	require.EqualValues(t, 2, ts.maintenance().BufferStats.FailedCount)
	ts.noneWritten("hush")
	kept := 0
	for _, path := range files(t, ts.cfg.BufferDir, "failed/*") {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		kept += strings.Count(string(text), `\"kid\":`)
	}
	require.Equal(t, 2, kept)
}
