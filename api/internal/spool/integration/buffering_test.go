package integration

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/prerequisite"
)

// Buffered messages are replayed in order, with the ids that the response reported.
//
//test:quick
func TestPushIsBufferedWhileTheDatabaseIsUnavailable(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewSpoolServer(t, t.TempDir())
	ts.PushOne("q", "p", `"before"`)
	link.SetDown(true)
	results := ts.Push(`{"items":[
		{"queue":"q","partition":"p","payload":{"a": 1.50,"b":"x\u0000\n"},"transactionId":"T","key":"k"},
		{"queue":"q","partition":"p","payload":[ 1 ]},
		{"queue":"q","partition":"p","payload":"again","transactionId":"T"},
		{"queue":"new.one","payload":null}]}`)
	for _, result := range results {
		require.Equal(t, "buffered", result.Status)
	}
	require.Equal(t, "T", results[0].TransactionID)
	require.Equal(t, "00000000-0000-0000-0000-000000000000", results[0].MessageID, "its id is not known yet")
	require.Equal(t, results[1].MessageID, results[1].TransactionID, "a generated id serves as both")
	require.Equal(t, "7", results[1].TransactionID[14:15])
	status := ts.Maintenance()
	require.EqualValues(t, 3, status.BufferedMessages)
	require.EqualValues(t, 3, status.BufferStats.PendingCount)
	require.True(t, status.BufferHealthy)
	require.False(t, status.BufferStats.DBHealthy)
	_, done, err := ts.DrainSpool(context.Background())
	require.NoError(t, err, "an outage is not an error of the replay")
	require.True(t, done)

	link.SetDown(false)
	waiting := ts.PopLater("/api/v1/pop/queue/new.one?wait=true&timeout=15000")
	ts.ReplaySpool()
	require.Equal(t, http.StatusOK, (<-waiting).Status, "replay wakes")
	messages := ts.PopPartition("q", "p")
	require.Len(t, messages, 3)
	require.Equal(t, "T", messages[1].TransactionID)
	require.Equal(t, results[1].TransactionID, messages[2].TransactionID)
	require.Equal(t, []string{`"before"`, `{"a": 1.50,"b":"x\u0000\n"}`, `[ 1 ]`}, ts.StoredByPartition("q"), "byte for byte")
	require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.log_segments WHERE keys = '{k,NULL}'`))
	require.True(t, ts.Maintenance().BufferStats.DBHealthy)
	require.Equal(t, "duplicate", ts.Push(`{"items":[{"queue":"q","partition":"p","payload":1,"transactionId":"T"}]}`)[0].Status)
}

// In push maintenance nothing reaches the database, and nothing is replayed.
func TestPausedPushIsBuffered(t *testing.T) {
	t.Parallel()
	ts, _ := apitest.NewSpoolServer(t, t.TempDir())
	on := ts.SetPaused(apitest.PushSwitch, true)
	require.Equal(t, true, on["bufferHealthy"])
	ts.PushBuffered("q", "p", "1", "2")
	worked, done, err := ts.DrainSpool(context.Background())
	require.NoError(t, err)
	require.True(t, done)
	require.Zero(t, worked)
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.queues`))
	require.EqualValues(t, 2, ts.SetPaused(apitest.PushSwitch, false)["bufferedMessages"])
	ts.ReplaySpool()
	require.Equal(t, []string{"1", "2"}, ts.StoredByPartition("q"))
	require.Equal(t, "queued", ts.PushOne("q", "p", "3").Status)
}

// A push waits for older messages of its partition that are still in the spool. Pushes to other partitions do not wait.
func TestPushDoesNotOvertakeTheSpool(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewSpoolServer(t, t.TempDir(), func(c *api.Config) { c.BufferBatch, c.AcquireTimeout = 1, time.Minute })
	link.SetDown(true)
	ts.PushBuffered("q", "p", "1", "2", "3")
	link.SetDown(false)
	replayUntil(ts, func() bool { return ts.StoredCount() > 0 })
	response := make(chan apitest.Response, 1)
	go func() {
		r, _ := ts.Try(context.Background(), "POST", "/api/v1/push", `{"items":[{"queue":"q","partition":"p","payload":4}]}`)
		response <- r
	}()
	ts.PushOne("q", "other", "9")
	require.Equal(t, []string{"9", "1"}, ts.StoredByPartition("q"))
	select {
	case r := <-response:
		t.Fatalf("it overtook: %s", r.Body)
	case <-time.After(dbtest.Scaled(100 * time.Millisecond)):
	}
	ts.ReplaySpool()
	require.Contains(t, string((<-response).Body), "queued")
	require.Equal(t, []string{"9", "1", "2", "3", "4"}, ts.StoredByPartition("q"))
}

func TestPushThatTimesOutBehindTheSpoolIsBuffered(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewSpoolServer(t, t.TempDir(), func(c *api.Config) { c.BufferBatch = 1 })
	link.SetDown(true)
	ts.PushBuffered("q", "p", "1", "2")
	link.SetDown(false)
	_, _, err := ts.DrainSpool(context.Background())
	require.NoError(t, err)
	ts.PushBuffered("q", "p", "3")
	ts.ReplaySpool()
	require.Equal(t, []string{"1", "2", "3"}, ts.StoredByPartition("q"))
}

// A push with an unknown commit outcome is spooled, and stored once whether or not it had committed.
func TestPushWithUnknownOutcomeIsBufferedAndStoredOnce(t *testing.T) {
	t.Parallel()
	for _, transfer := range []apitest.Transfer{apitest.CallResponse, apitest.CallRequest} {
		t.Run(string(transfer), func(t *testing.T) {
			t.Parallel()
			ts, faults := apitest.NewFaultyServer(t, func(c *api.Config) { c.BufferDir = t.TempDir() })
			require.Equal(t, http.StatusOK, ts.Post("/api/v1/configure", `{"queue":"q","options":{"dedupWindowSeconds":0}}`).Status)
			faults.DropNext(transfer, func() { faults.SetDown(true) })
			results := ts.Push(`{"items":[{"queue":"q","payload":1},{"queue":"q","payload":2,"transactionId":"b"},{"queue":"q","payload":3}]}`)
			for _, result := range results {
				require.Equal(t, "buffered", result.Status)
			}
			before := 0
			if transfer == apitest.CallResponse {
				before = 3
			}
			require.Len(t, ts.StoredByPartition("q"), before)
			ts.PushBuffered("q", "Default", "4")
			faults.SetDown(false)
			ts.ReplaySpool()
			require.Equal(t, []string{"1", "2", "3", "4"}, ts.StoredByPartition("q"))
		})
	}
}

// requireNotSpooled checks that both items of a push fail with 503.
func requireNotSpooled(ts *apitest.Server, body string) {
	ts.T.Helper()
	r := ts.Post("/api/v1/push", body)
	require.Equal(ts.T, http.StatusServiceUnavailable, r.Status, "%s", r.Body)
	require.Equal(ts.T, "1", r.Header.Get("Retry-After"))
	var results []wire.PushResult
	r.Decode(ts.T, &results)
	require.Len(ts.T, results, 2)
	for _, result := range results {
		require.Equal(ts.T, "failed", result.Status)
		require.NotEmpty(ts.T, result.Error)
	}
}

// A full spool responds with 503 and the array of results, and keeps its earlier messages.
func TestFullSpoolIs503WithTheItems(t *testing.T) {
	t.Parallel()
	ts, _ := apitest.NewSpoolServer(t, t.TempDir(), func(c *api.Config) { c.BufferMaxBytes = 2000 })
	ts.SetPaused(apitest.PushSwitch, true)
	ts.PushBuffered("q", "p", "1")
	body := `{"items":[{"queue":"q","partition":"p","payload":2,"transactionId":"x"},{"queue":"r","payload":"` + strings.Repeat("x", 2000) + `"}]}`
	requireNotSpooled(ts, body)
	require.False(t, ts.Maintenance().BufferHealthy)
	ts.PushBuffered("q", "p", "3")
	require.True(t, ts.Maintenance().BufferHealthy)
	ts.SetPaused(apitest.PushSwitch, false)
	ts.ReplaySpool()
	require.Equal(t, []string{"1", "3"}, ts.StoredByPartition("q"))
}

// On a full file system, no buffered message is lost, a partly written record is not replayed, and the replay frees
// space.
func TestFullDiskLosesNoBufferedMessage(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := syscall.Mount("regent-test", dir, "tmpfs", 0, "size=1m"); err != nil {
		prerequisite.Missing(t, "no file system may be mounted here: %v", err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) })
	ts, _ := apitest.NewSpoolServer(t, dir)
	ts.SetPaused(apitest.PushSwitch, true)
	large := `"` + strings.Repeat("x", 200_000) + `"`
	buffered := 0
	for ; buffered < 20; buffered++ {
		r := ts.Post("/api/v1/push", `{"items":[{"queue":"q","partition":"p","payload":`+large+`}]}`)
		if r.Status != http.StatusCreated {
			require.Equal(t, http.StatusServiceUnavailable, r.Status)
			break
		}
	}
	require.Greater(t, buffered, 2)
	require.Less(t, buffered, 6)
	ts.PushBuffered("q", "p", `"small"`)
	ts.SetPaused(apitest.PushSwitch, false)
	ts.ReplaySpool()
	require.Len(t, ts.StoredByPartition("q"), buffered+1)
	ts.SetPaused(apitest.PushSwitch, true)
	ts.PushBuffered("q", "p", large)
	ts.SetPaused(apitest.PushSwitch, false)
	ts.ReplaySpool()
}

// Pushes fail if the directory disappears. A server does not start if its directory is unusable or used by another
// server.
func TestUnusableDirectoryFailsPushesAndStartup(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "deep", "spool")
	ts, _ := apitest.NewSpoolServer(t, dir, func(c *api.Config) { c.BufferEvents = 1 })
	_, err := api.New(ts.Config, ts.Pool.Pgx(), nil)
	require.ErrorContains(t, err, "FILE_BUFFER_DIR "+dir)
	require.ErrorContains(t, err, "another server uses this folder")
	info, err := os.Stat(dir)
	require.NoError(t, err)
	require.EqualValues(t, 0o700, info.Mode().Perm(), "only the owner may read payloads")

	ts.SetPaused(apitest.PushSwitch, true)
	require.NoError(t, os.Rename(dir, dir+".away"))
	requireNotSpooled(ts, `{"items":[{"queue":"q","payload":1},{"queue":"q","payload":2}]}`)
	require.NoError(t, os.Rename(dir+".away", dir))
	ts.PushBuffered("q", "p", "1")

	plain := filepath.Join(t.TempDir(), "file")
	require.NoError(t, os.WriteFile(plain, nil, 0o600))
	cfg := ts.Config
	cfg.BufferDir = filepath.Join(plain, "spool")
	_, err = api.New(cfg, ts.Pool.Pgx(), nil)
	require.ErrorContains(t, err, "FILE_BUFFER_DIR "+cfg.BufferDir)
}

// While the database fails repeatedly, each producer's messages are stored once and in order.
func TestRepeatedOutagesKeepOrderAndCount(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewSpoolServer(t, t.TempDir(), func(c *api.Config) { c.AcquireTimeout, c.BufferEvents = 5*time.Second, 20 })
	require.Equal(t, http.StatusOK, ts.Post("/api/v1/configure", `{"queue":"q","options":{"dedupWindowSeconds":0}}`).Status)
	ctx, cancel := context.WithCancel(context.Background())
	var loops, pushers sync.WaitGroup
	loops.Go(func() {
		for pool.Sleep(ctx, time.Millisecond) {
			if _, _, err := ts.DrainSpool(ctx); err != nil {
				t.Errorf("drain: %v", err)
			}
		}
	})
	loops.Go(func() {
		// It stays a little longer each time, so that a slow machine gets something done too.
		rng := rand.New(rand.NewPCG(1, 0))
		for more := 0; pool.Sleep(ctx, time.Duration(more+rng.IntN(150))*time.Millisecond); more += 5 {
			link.SetDown(true)
			pool.Sleep(ctx, time.Duration(rng.IntN(100))*time.Millisecond)
			link.SetDown(false)
		}
	})
	const each, partitions = 150, 6
	var counts sync.Map
	for part := range partitions {
		pushers.Go(func() {
			for n := 0; n < each; n++ {
				id := ""
				if part%2 == 0 {
					id = fmt.Sprintf(`,"transactionId":"%d-%d"`, part, n)
				}
				r, err := ts.Try(context.Background(), "POST", "/api/v1/push", fmt.Sprintf(`{"items":[{"queue":"q","partition":"%d","payload":%d%s}]}`, part, n, id))
				if err != nil {
					t.Errorf("push: %v", err)
					return
				}
				if r.Status != http.StatusCreated {
					n-- // it says that nothing was stored
					counts.Store("503 "+string(r.Body), true)
				} else if strings.Contains(string(r.Body), "buffered") {
					counts.Store("buffered", true)
				}
			}
		})
	}
	pushers.Wait()
	cancel()
	loops.Wait()
	link.SetDown(false)
	ts.ReplaySpool()
	var want []string
	for range partitions {
		for n := range each {
			want = append(want, fmt.Sprint(n))
		}
	}
	require.Equal(t, want, ts.StoredByPartition("q"))
	_, buffered := counts.Load("buffered")
	require.True(t, buffered)
	counts.Range(func(what, _ any) bool { t.Log(what); return true })
}

func TestPushProbeFailsWhileTheDatabaseIsFull(t *testing.T) {
	t.Parallel()
	spooling, _ := apitest.NewSpoolServer(t, t.TempDir(), func(c *api.Config) { c.BufferMaxBytes = 2000 })
	for name, ts := range map[string]*apitest.Server{"no spool": apitest.NewServer(t), "a full spool": spooling} {
		push := func(bytes int) int {
			return ts.Post("/api/v1/push", `{"items":[{"queue":"q","payload":"`+strings.Repeat("x", bytes)+`"}]}`).Status
		}
		ts.Exec(`CREATE FUNCTION disk_full() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
			CREATE TRIGGER disk_full BEFORE INSERT ON queen.log_segments EXECUTE FUNCTION disk_full()`)
		push(1)
		require.NotEqual(t, http.StatusCreated, push(2000), name)
		require.Equal(t, http.StatusServiceUnavailable, ts.Get("/readyz/push").Status, name)
		require.Equal(t, http.StatusOK, ts.Get("/readyz").Status, "consumers may still free space")
		ts.Exec(`DROP FUNCTION disk_full CASCADE`)
		require.Eventually(t, func() bool {
			return push(1) == http.StatusCreated && ts.Get("/readyz/push").Status == http.StatusOK
		}, time.Minute, 10*time.Millisecond, name)
	}
}

func TestPushProbeStaysReadyWhilePushesCanBeSpooled(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewSpoolServer(t, t.TempDir(), func(c *api.Config) { c.BufferMaxBytes = 2000 })
	link.SetDown(true)
	require.Equal(t, http.StatusServiceUnavailable, ts.Get("/readyz").Status)
	require.Equal(t, http.StatusOK, ts.Get("/readyz/push").Status)
	ts.PushBuffered("q", "p", "1")
	require.Equal(t, http.StatusServiceUnavailable, ts.Post("/api/v1/push", `{"items":[{"queue":"q","payload":"`+strings.Repeat("x", 2000)+`"}]}`).Status)
	require.Equal(t, http.StatusServiceUnavailable, ts.Get("/readyz/push").Status, "the spool is full")

	for name, c := range map[string]struct {
		dir, key string
		want     int
	}{
		"no spool":                         {"", apitest.KeyA, http.StatusServiceUnavailable},
		"the encrypted queues are unknown": {t.TempDir(), "", http.StatusServiceUnavailable},
		"a key":                            {t.TempDir(), apitest.KeyA, http.StatusOK},
	} {
		cfg := ts.Config
		cfg.BufferDir, cfg.EncryptionKey = c.dir, c.key
		started := apitest.StartServer(t, cfg, ts.Pool.Pgx())
		require.Equal(t, c.want, started.Get("/readyz/push").Status, name)
		started.Drain()
		require.Equal(t, http.StatusServiceUnavailable, started.Get("/readyz/push").Status, name)
	}
	link.SetDown(false)
	require.Eventually(t, func() bool { return ts.Get("/readyz/push").Status == http.StatusOK }, time.Minute, 10*time.Millisecond)
}
