package cluster

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"text/template"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest/loopback"
	"regent.local/regent/db/embedded"
)

const (
	root      = "../../../.."
	waitLimit = 5 * time.Minute
)

// poll reports whether condition became true within waitLimit.
func poll(condition func() bool) bool {
	for end := time.Now().Add(waitLimit); time.Now().Before(end); time.Sleep(200 * time.Millisecond) {
		if condition() {
			return true
		}
	}
	return false
}

// await ends the test if condition does not become true, or if a client has reported a failure.
func await(t *testing.T, what string, condition func() bool) {
	t.Helper()
	require.True(t, poll(func() bool { return t.Failed() || condition() }), "timed out waiting for %s", what)
	if t.Failed() {
		t.FailNow()
	}
}

// request sends a GET, or a POST if there is a body. The status is 0 if there is no response.
func request(address, path, body string) (status int, response []byte) {
	client := http.Client{Timeout: time.Minute}
	send := client.Get
	if body != "" {
		send = func(url string) (*http.Response, error) {
			return client.Post(url, "application/json", strings.NewReader(body))
		}
	}
	r, err := send("http://" + address + path)
	if err != nil {
		return 0, nil
	}
	defer r.Body.Close()
	if response, err = io.ReadAll(r.Body); err != nil {
		return 0, nil
	}
	return r.StatusCode, response
}

func succeeds(address, path, body string) bool {
	status, _ := request(address, path, body)
	return status/100 == 2
}

// cluster is etcd and three nodes. The roles are those that awaitHealthy saw last.
type cluster struct {
	t                           *testing.T
	dsn                         string // lists all nodes; the role is not a superuser
	nodes                       []*node
	primary, synchronous, spare *node
}

func startEtcd(t *testing.T) string {
	address, peer := loopback.Address(t), "http://"+loopback.Address(t)
	newProcess(t, "etcd").launch(nil, "etcd", "--name=etcd", "--data-dir=data", "--enable-v2",
		"--listen-client-urls=http://"+address, "--advertise-client-urls=http://"+address,
		"--listen-peer-urls="+peer, "--initial-advertise-peer-urls="+peer, "--initial-cluster=etcd="+peer)
	await(t, "etcd", func() bool { return succeeds(address, "/health", "") })
	return address
}

func startCluster(t *testing.T) *cluster {
	c, etcd, password := &cluster{t: t}, startEtcd(t), rand.Text()
	binDir, err := embedded.FindBinaries("")
	require.NoError(t, err)
	var hosts []string
	for _, name := range []string{"a", "b", "c"} {
		n := &node{process: newProcess(t, name), Name: name, API: loopback.Address(t), Address: loopback.Address(t),
			Etcd: etcd, BinDir: binDir, Password: password}
		var config bytes.Buffer
		require.NoError(t, template.Must(template.ParseFiles(root+"/testdata/cluster/patroni.yaml")).Execute(&config, n))
		require.NoError(t, os.WriteFile(n.Dir+"/patroni.yaml", config.Bytes(), 0o644))
		n.admin, err = pgxpool.New(context.Background(), fmt.Sprintf("postgres://postgres:%s@%s/postgres?sslmode=disable", password, n.Address))
		require.NoError(t, err)
		t.Cleanup(n.admin.Close)
		t.Cleanup(n.kill)
		n.dropRoot()
		n.start()
		c.nodes, hosts = append(c.nodes, n), append(hosts, n.Address)
	}
	c.awaitHealthy()
	_, err = c.primary.admin.Exec(t.Context(), "CREATE ROLE app LOGIN PASSWORD '"+password+"' IN ROLE pg_read_all_stats;"+
		"GRANT CREATE ON DATABASE postgres TO app")
	require.NoError(t, err)
	c.dsn = fmt.Sprintf("postgres://app:%s@%s/postgres?sslmode=disable", password, strings.Join(hosts, ","))
	return c
}

// awaitHealthy waits until Patroni and PostgreSQL agree on a primary with two streaming standbys.
func (c *cluster) awaitHealthy() {
	await(c.t, "a healthy cluster", func() bool {
		var view struct {
			Members []struct{ Name, Role, State string }
		}
		_, body := request(c.nodes[0].API, "/cluster", "")
		_ = json.Unmarshal(body, &view)
		byRole := map[string]*node{}
		for _, m := range view.Members {
			if m.State == "running" || m.State == "streaming" {
				byRole[m.Role] = c.nodes[slices.IndexFunc(c.nodes, func(n *node) bool { return n.Name == m.Name })]
			}
		}
		c.primary, c.synchronous, c.spare = byRole["leader"], byRole["sync_standby"], byRole["replica"]
		return c.primary != nil && c.synchronous != nil && c.spare != nil &&
			c.primary.holds(`count(*) = 2 AND current_setting('synchronous_standby_names') = $1
				FROM pg_stat_replication WHERE state = 'streaming'`, c.synchronous.Name)
	})
}

// requestSwitchover asks Patroni to promote the synchronous standby, and calls meanwhile.
func (c *cluster) requestSwitchover(meanwhile func()) {
	old, next := c.primary, c.synchronous
	var requesting sync.WaitGroup
	defer requesting.Wait()
	requesting.Go(func() { // Patroni responds only well after the promotion
		poll(func() bool {
			return succeeds(old.API, "/switchover", fmt.Sprintf(`{"leader":%q,"candidate":%q}`, old.Name, next.Name)) ||
				next.holds(`NOT pg_is_in_recovery()`)
		})
	})
	meanwhile()
}

// awaitPromotion waits until a standby is the primary, and returns when it began its timeline.
func (c *cluster) awaitPromotion() (at time.Time) {
	await(c.t, "a promotion", func() bool {
		return slices.ContainsFunc([]*node{c.synchronous, c.spare}, func(n *node) bool {
			var timeline int64
			if !n.scan(&timeline, `SELECT queen.get_timeline_v1() WHERE NOT pg_is_in_recovery()`) {
				return false
			}
			history, err := os.Stat(fmt.Sprintf("%s/data/pg_wal/%08X.history", n.Dir, timeline))
			require.NoError(c.t, err)
			c.primary, at = n, history.ModTime()
			return true
		})
	})
	return at
}

// run runs a command of Regent on the cluster.
func (c *cluster) run(binary string, args ...string) {
	cmd := exec.Command(binary, append(args, "--dsn", c.dsn)...)
	cmd.Env = []string{"HOME=" + c.t.TempDir()}
	out, err := cmd.CombinedOutput()
	require.NoError(c.t, err, "%v: %s", args, out)
}
