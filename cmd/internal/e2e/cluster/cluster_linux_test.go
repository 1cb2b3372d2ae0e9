package cluster

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/loopback"
)

// server is a Regent server that keeps its address across restarts.
type server struct {
	*process
	name, address string
	settings      []string
}

func newServer(t *testing.T, name string, settings ...string) *server {
	return &server{newProcess(t, name), name, loopback.Address(t), settings}
}

func (s *server) start(binary, dsn string, flags ...string) {
	_, port, _ := net.SplitHostPort(s.address)
	env := []string{"DATABASE_URL=" + dsn, "PORT=" + port, "DB_POOL_SIZE=16", "RETENTION_INTERVAL=1000"}
	s.launch(append(env, s.settings...), binary, append([]string{"serve"}, flags...)...)
	await(s.t, "server "+s.name, func() bool { return succeeds(s.address, "/readyz", "") })
}

// push makes one attempt and returns the status of the message, or an empty string after an error.
func (s *server) push(queue, partition string, n int) string {
	var results [1]struct{ Status string }
	_, body := request(s.address, "/api/v1/push", fmt.Sprintf(`{"items":[{"queue":%q,"partition":%q,"payload":%d}]}`, queue, partition, n))
	_ = json.Unmarshal(body, &results)
	return results[0].Status
}

// schedule makes one attempt to set a timer, and reports whether the server confirmed it.
func (s *server) schedule(partition string, n int) bool {
	return succeeds(s.address, "/api/v1/timers", fmt.Sprintf(
		`{"operations":[{"op":"schedule","queue":%q,"partition":%q,"timerKey":"%d","delayMs":1000,"payload":%q}]}`,
		queue, partition, n, base64.StdEncoding.EncodeToString(fmt.Append(nil, n))))
}

// deployment is a cluster with two servers, a read-only server and their clients.
type deployment struct {
	*cluster
	binary  string
	archive archive
	servers []*server // the second has a spool
	reader  *server
	ledger  *ledger
	jobs    *ledger // of the unordered queue
	timings timings
}

func TestCluster(t *testing.T) {
	released := os.Getenv("REGENT_RELEASED_DIR")
	if released == "" {
		t.Skip("run make test-cluster")
	}
	d := deploy(t, released+"/bin/regent")
	d.upgrade()
	d.reader.start(d.binary, d.dsn, "--read-only")
	d.ledger.produce("timers", d.servers[0].schedule)
	d.ledger.startMirror(d.reader)

	rounds := 1
	if dbtest.IsExploring() {
		rounds = 5
	}
	for round := range rounds {
		for _, fault := range []func(){d.switchOver, d.killPrimary, d.freezePrimary, d.stopStandbys} {
			d.awaitProgress()
			d.awaitHealthy()
			fault()
		}
		t.Logf("round %d of %d done", round+1, rounds)
	}
	t.Logf("recovery, counted from the promotion where there is one:\n%s", &d.timings)

	d.awaitProgress()
	for _, l := range []*ledger{d.ledger, d.jobs} {
		l.stopProducers()
		l.producers.Wait()
	}
	d.awaitHealthy()
	await(t, "the last timers", func() bool { return d.primary.holds(`NOT EXISTS (SELECT FROM queen.log_timers)`) })
	await(t, "an empty spool", func() bool {
		_, body := request(d.servers[1].address, "/api/v1/system/maintenance", "")
		return bytes.Contains(body, []byte(`"bufferedMessages":0`))
	})
	stored := d.ledger.readStored(d.primary)
	d.ledger.check(stored)
	d.ledger.checkMirror(stored)
	d.archive.check(t, stored)
	d.jobs.check(d.jobs.readStored(d.primary))
	await(t, "the last acks", func() bool { return d.primary.holds(`NOT EXISTS (SELECT FROM queen.log_open_messages)`) })
	d.run(d.binary, "verify")
}

// deploy starts the cluster, two servers of the latest release and the plain producers.
func deploy(t *testing.T, released string) *deployment {
	binary, err := filepath.Abs(root + "/bin/regent")
	require.NoError(t, err)
	folder := archive(t.TempDir())
	d := &deployment{
		cluster: startCluster(t), binary: binary, timings: timings{seconds: map[string][]float64{}},
		ledger: newLedger(t, queue), jobs: newLedger(t, unorderedQueue),
		archive: folder, reader: newServer(t, "reader", folder.settings()...),
		servers: []*server{
			newServer(t, "one", folder.settings()...),
			newServer(t, "two", append(folder.settings(), "FILE_BUFFER_DIR=spool", "REGENT_FILE_BUFFER_SKIP_ORDERED=false")...),
		},
	}
	for _, s := range d.servers {
		s.start(released, d.dsn+"&target_session_attrs=read-write", "--migrate")
		require.True(t, succeeds(s.address, "/api/v1/configure", `{"queue":"`+queue+`","options":{"retryLimit":100}}`))
		d.ledger.startPlainProducer(s)
	}
	d.ledger.awaitProgress()
	return d
}

// upgrade migrates under the running servers, and then replaces one after the other and starts its clients.
func (d *deployment) upgrade() {
	d.run(d.binary, "migrate", "up")
	require.True(d.t, d.primary.holds(`queen.configure_queue_v1($1, '{"ordered": false, "retryLimit": 100}') IS NOT NULL`, unorderedQueue))
	for _, s := range d.servers {
		d.jobs.startPlainProducer(s)
	}
	for _, s := range d.servers {
		d.awaitProgress()
		began := time.Now()
		s.stop(syscall.SIGTERM)
		s.start(d.binary, d.dsn)
		d.timings.add("server upgraded", "ready", time.Since(began))
		d.ledger.startClients(s)
		d.jobs.startClients(s)
	}
}

func (d *deployment) awaitProgress() {
	d.ledger.awaitProgress()
	d.jobs.awaitProgress()
}

func (d *deployment) switchOver() { d.requestSwitchover(func() { d.awaitFailover("switchover") }) }

func (d *deployment) killPrimary() {
	old := d.primary
	old.kill()
	d.awaitFailover("primary killed")
	old.start()
}

// freezePrimary lets the old primary continue after the failover. It is writable until Patroni notices.
func (d *deployment) freezePrimary() {
	old := d.primary
	old.signal(syscall.SIGSTOP)
	d.awaitFailover("primary frozen")
	old.signal(syscall.SIGCONT)
}

// stopStandbys stops the synchronous standby, which Patroni replaces, and then the last one.
func (d *deployment) stopStandbys() {
	require.NoError(d.t, d.synchronous.cmd.Process.Signal(syscall.SIGTERM))
	await(d.t, "the standby to stop", func() bool { return !d.synchronous.holds("true") })
	d.awaitRecovery("standby stopped", time.Now())
	d.synchronous.stop(syscall.SIGTERM)

	d.spare.stop(syscall.SIGTERM)
	await(d.t, "readiness to fail", func() bool {
		_, body := request(d.servers[0].address, "/readyz", "")
		return bytes.Contains(body, []byte("synchronous standby"))
	})
	began := time.Now()
	d.synchronous.start()
	d.spare.start()
	d.awaitRecovery("both standbys restarted", began)
}
