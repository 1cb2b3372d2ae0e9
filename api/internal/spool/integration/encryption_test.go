package integration

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/db"
)

// A server with a key encrypts the spool for all queues. A later run decrypts it with any of its keys, and stores each
// payload as its queue requires. Records whose key is missing are held until it returns.
func TestSpoolIsEncryptedIfTheServerHasAKey(t *testing.T) {
	t.Parallel()
	first, _ := apitest.NewSpoolServer(t, t.TempDir(), apitest.WithKeys(apitest.KeyA, ""))
	first.SetEncryption("secret", true)
	first.SetPaused(apitest.PushSwitch, true)
	first.PushBuffered("secret", "p", `"s3cret 1"`, `{"n": "s3cret 2"}`)
	first.PushBuffered("open", "p", `"s3cret 3"`)
	noPlaintext := func(ts *apitest.Server, pattern string, some int) {
		t.Helper()
		found := apitest.Glob(t, ts.Config.BufferDir, pattern)
		require.Len(t, found, some)
		for _, path := range found {
			text, err := os.ReadFile(path)
			require.NoError(t, err)
			require.NotContains(t, string(text), "s3cret")
		}
	}
	noPlaintext(first, "*.spool*", 1)

	second := first.Restart(apitest.WithKeys(apitest.KeyB, "old:"+apitest.KeyA))
	second.SetPaused(apitest.PushSwitch, false)
	second.ReplaySpool()
	require.Equal(t, []string{`"s3cret 1"`, `{"n": "s3cret 2"}`}, second.PopPayloads("secret", "g"))
	require.Equal(t, []string{`"s3cret 3"`}, second.StoredByTime("open"), "stored as it was sent")
	for _, row := range second.StoredByTime("secret") {
		require.NotContains(t, row, "s3cret")
	}

	second.SetPaused(apitest.PushSwitch, true)
	second.PushBuffered("secret", "p", `"s3cret 4"`)
	second.PushBuffered("open", "p", `"s3cret 5"`)
	third := second.Restart(apitest.WithKeys(apitest.KeyA, ""))
	third.SetPaused(apitest.PushSwitch, false)
	require.Eventually(t, func() bool {
		_, done, err := third.DrainSpool(context.Background())
		require.NoError(t, err)
		return done && len(apitest.Glob(t, third.Config.BufferDir, "*.spool*")) == 0
	}, 20*time.Second, time.Millisecond)
	require.EqualValues(t, 2, third.Maintenance().BufferedMessages)
	require.Equal(t, []string{`"s3cret 3"`}, third.StoredByTime("open"))
	noPlaintext(third, "held/*", 2)

	fourth := third.Restart(apitest.WithKeys(apitest.KeyB, "old:"+apitest.KeyA))
	fourth.ReplaySpool()
	require.Equal(t, []string{`"s3cret 3"`, `"s3cret 5"`}, fourth.StoredByTime("open"))
	require.Equal(t, []string{`"s3cret 1"`, `{"n": "s3cret 2"}`, `"s3cret 4"`}, fourth.PopPayloads("secret", "h"))
	require.Empty(t, apitest.Glob(t, fourth.Config.BufferDir, "failed/*"))
}

// A server without a key never spools for a queue that it knows to be encrypted. If it could not load these queues, it
// spools nothing.
func TestServerWithoutKeySpoolsNothingForEncryptedQueues(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewSpoolServer(t, t.TempDir(), apitest.WithoutListener)
	ts.Exec(`SELECT queen.configure_queue_v1('secret', '{"encryptionEnabled": true}'), queen.configure_queue_v1('gone', '{"encryptionEnabled": true}')`)
	ts.Exec(`SELECT queen.delete_queue_v1('gone')`)
	ts.Pause.Invalidate()
	_, _, err := ts.DrainSpool(context.Background()) // as the replay loop does on an idle server
	require.NoError(t, err)
	link.SetDown(true)
	refused := func(text string, queues ...string) {
		t.Helper()
		for _, queue := range queues {
			r := ts.Post("/api/v1/push", fmt.Sprintf(`{"items":[{"queue":%q,"payload":"s3cret"}]}`, queue))
			require.Equal(t, http.StatusServiceUnavailable, r.Status)
			require.Equal(t, "QN503", r.Failure(t).Code)
			require.Contains(t, r.Failure(t).Text, text)
		}
	}
	refused("no usable encryption key", "secret", "gone")
	ts.PushBuffered("open", "p", "1")
	requireNotOnDisk(ts, "s3cret")

	ts.Shutdown()
	ts = apitest.StartServer(t, ts.Config, ts.Pool.Pgx()) // starts during the outage
	refused("not heard yet", "secret", "open")
}

// requireRejectedForEncryption checks that a push to an encrypted queue is rejected and leaves no plaintext on disk.
func requireRejectedForEncryption(ts *apitest.Server, queue, text string) {
	ts.T.Helper()
	r := ts.Post("/api/v1/push", fmt.Sprintf(`{"items":[{"queue":%q,"partition":"p","payload":"s3cret"}]}`, queue))
	require.Equal(ts.T, http.StatusServiceUnavailable, r.Status, "%s", r.Body)
	require.Equal(ts.T, "QN503", r.Failure(ts.T).Code)
	require.Contains(ts.T, r.Failure(ts.T).Text, text)
	requireNotOnDisk(ts, "s3cret")
}

// requireNotOnDisk checks that no file of the spool contains secret.
func requireNotOnDisk(ts *apitest.Server, secret string) {
	ts.T.Helper()
	for _, pattern := range []string{"*", "held/*", "failed/*"} {
		for _, path := range apitest.Glob(ts.T, ts.Config.BufferDir, pattern) {
			if text, err := os.ReadFile(path); err == nil {
				require.NotContains(ts.T, string(text), secret, path)
			}
		}
	}
}

// failOnePush makes the server regard the database as unavailable while its connections keep working.
func failOnePush(ts *apitest.Server) {
	ts.T.Helper()
	ts.Exec(`CREATE FUNCTION disk_full() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
		CREATE TRIGGER disk_full BEFORE INSERT ON queen.log_segments EXECUTE FUNCTION disk_full()`)
	ts.PushBuffered("outage", "p", "0")
	ts.Exec(`DROP FUNCTION disk_full CASCADE`)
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
	byPsql := func(ts *apitest.Server) {
		ts.Exec(`SELECT queen.configure_queue_v1('secret', '{"encryptionEnabled": true}')`)
	}
	const keyless, unsure = "no usable encryption key", "could not ask the database"
	for name, c := range map[string]struct {
		text   string
		listen bool
		act    func(ts *apitest.Server, link *apitest.Link)
	}{
		"configured here": {text: unsure, act: func(ts *apitest.Server, link *apitest.Link) {
			ts.Configure(on)
			link.SetDown(true)
		}},
		"configured here with a lost response": {text: unsure, act: func(ts *apitest.Server, link *apitest.Link) {
			ts.Configure(`{"queue":"secret"}`)
			ts.Exec(`ALTER FUNCTION queen.configure_queue_v1(text, jsonb, text, uuid, boolean) SET lock_timeout = '5min'`)
			tx, err := ts.DB.Pool.Begin(t.Context())
			require.NoError(ts.T, err)
			_, err = tx.Exec(t.Context(), `SELECT FROM queen.queues WHERE name = 'secret' FOR UPDATE`)
			require.NoError(ts.T, err)
			response := make(chan apitest.Response, 1)
			go func() {
				r, _ := ts.Try(context.Background(), "POST", "/api/v1/configure", on)
				response <- r
			}()
			ts.WaitForBlockedSession()
			require.NoError(ts.T, ts.Pause.Read(t.Context()), "a reload does not see the uncommitted change")
			require.ErrorIs(ts.T, ts.Keyring.CheckSpool(apitest.QueueKey("secret")), encryption.ErrStale)
			link.SetDown(true)
			require.Equal(ts.T, http.StatusServiceUnavailable, (<-response).Status)
			require.NoError(ts.T, tx.Commit(t.Context()))
		}},
		"configured in SQL and read here": {text: keyless, act: func(ts *apitest.Server, link *apitest.Link) {
			byPsql(ts)
			require.Equal(ts.T, http.StatusOK, ts.Get("/api/v1/resources/queues/secret").Status)
			link.SetDown(true)
		}},
		"configured in SQL and rejected here during a reload": {text: keyless, act: func(ts *apitest.Server, link *apitest.Link) {
			require.NoError(ts.T, ts.Keyring.Queues.Load(t.Context(), steppedRead{db.New(ts.Pool.Pgx()), func() {
				byPsql(ts)
				requireRejectedForEncryption(ts, "secret", keyless)
			}}))
			link.SetDown(true)
		}},
		"configured in SQL with a notification": {text: keyless, listen: true, act: func(ts *apitest.Server, link *apitest.Link) {
			require.Eventually(ts.T, func() bool { return ts.Notifier.Echoes() > 0 }, 20*time.Second, time.Millisecond, "it listens")
			ts.Pause.ExpireAfter(time.Hour) // so that nothing else reloads the queues
			byPsql(ts)
			require.Eventually(ts.T, func() bool { return ts.Keyring.Queues.IsEncrypted(apitest.QueueKey("secret")) }, 20*time.Second, time.Millisecond)
			link.SetDown(true)
		}},
		"configured in SQL with a notification during an outage": {text: unsure, listen: true, act: func(ts *apitest.Server, link *apitest.Link) {
			require.Eventually(ts.T, func() bool { return ts.Notifier.Echoes() > 0 }, 20*time.Second, time.Millisecond, "it listens")
			failOnePush(ts) // a server in an outage does not refresh
			byPsql(ts)
			require.Eventually(ts.T, func() bool { return ts.Keyring.CheckSpool(apitest.QueueKey("secret")) == encryption.ErrStale }, 20*time.Second, time.Millisecond)
			link.SetDown(true)
		}},
		"configured in SQL while pushes are paused": {text: keyless, act: func(ts *apitest.Server, _ *apitest.Link) {
			ts.SetPaused(apitest.PushSwitch, true)
			byPsql(ts)
			ts.Pause.ExpireAfter(time.Hour)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ts, link := apitest.NewSpoolServer(t, t.TempDir(), func(cfg *api.Config) { cfg.Listen = c.listen })
			c.act(ts, link)
			requireRejectedForEncryption(ts, "secret", c.text)
			ts.PushBuffered("open", "p", "1")
			link.SetDown(false)
			if ts.Pause.PushPaused() {
				ts.SetPaused(apitest.PushSwitch, false)
			}
			ts.ReplaySpool()
			require.Equal(t, []string{"1"}, ts.StoredByPartition("open"))
			require.Empty(t, ts.StoredByPartition("secret"))
		})
	}
}

// A push reloads the encrypted queues once the database is back, before replay notices.
func TestPushReloadsEncryptedQueuesAfterAnOutage(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewSpoolServer(t, t.TempDir())
	link.SetDown(true)
	ts.PushBuffered("secret", "p", "1")
	ts.Keyring.Queues.ResetBackoff()

	link.SetDown(false)
	ts.Exec(`SELECT queen.configure_queue_v1('secret', '{"encryptionEnabled": true}')`)
	requireRejectedForEncryption(ts, "secret", "no usable encryption key")
	require.True(t, ts.Producer.DatabaseUnavailable(), "the replay has not noticed that the database is back")
	ts.PushBuffered("open", "p", "1")
}

// A configure call that never reached the database leaves no stale entry.
func TestUnsentConfigureDoesNotPreventSpooling(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewSpoolServer(t, t.TempDir())
	link.SetDown(true)
	r := ts.Post("/api/v1/configure", `{"queue":"q","options":{"encryptionEnabled":true}}`)
	require.Equal(t, http.StatusServiceUnavailable, r.Status)
	ts.PushBuffered("q", "p", "1")
}

// A reconnected listener may have missed notifications.
func TestReconnectedListenerReloadsEncryptedQueues(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewSpoolServer(t, t.TempDir(), func(cfg *api.Config) { cfg.Listen = true })
	link.SetDown(true)
	ts.PushBuffered("open", "p", "1")
	ts.Exec(`SELECT queen.configure_queue_v1('secret', '{"encryptionEnabled": true}')`)
	link.SetDown(false)
	require.Eventually(t, func() bool { return ts.Keyring.Queues.IsEncrypted(apitest.QueueKey("secret")) }, 20*time.Second, time.Millisecond)
}

// Failed records of an encrypted queue are never written as plaintext.
func TestRejectedRecordOfAnEncryptedQueueIsEncrypted(t *testing.T) {
	t.Parallel()
	ts, _ := apitest.NewSpoolServer(t, t.TempDir())
	ts.SetPaused(apitest.PushSwitch, true)
	ts.PushBuffered("secret", "never", `"s3cret 1"`)
	ts = ts.Restart(apitest.WithKeys(apitest.KeyA, ""))
	ts.PushBuffered("secret", "never", `"s3cret 2"`)
	ts.Exec(`SELECT queen.configure_queue_v1('secret', '{"encryptionEnabled": true}')`)
	ts.Exec(`ALTER TABLE queen.log_partitions ADD CONSTRAINT never CHECK (name <> 'never')`)
	ts = ts.Restart(apitest.WithKeys(apitest.KeyA, ""))
	ts.SetPaused(apitest.PushSwitch, false)
	ts.ReplaySpool()
	require.EqualValues(t, 2, ts.Maintenance().BufferStats.FailedCount)
	requireNotOnDisk(ts, "s3cret")
	kept := 0
	for _, path := range apitest.Glob(t, ts.Config.BufferDir, "failed/*") {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		kept += strings.Count(string(text), `\"kid\":`)
	}
	require.Equal(t, 2, kept)
}
