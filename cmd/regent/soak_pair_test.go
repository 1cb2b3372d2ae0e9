package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/loopback"
)

// The soak of two servers that share a PostgreSQL through a pooler in transaction
// mode: producers and consumers of both groups are at either, and each of the
// four processes is killed in turn.

func TestSoakPair(t *testing.T) {
	dbtest.Long(t) // REGENT_SOAK_RATE sets the events a second
	lasts := soakTime(t, 10)
	newPairSoak(t, soakPlan{
		events: int(lasts.Seconds()) * envNumber(t, "REGENT_SOAK_RATE", 400), limit: lasts + 5*time.Minute,
		lease: 3 * time.Second, batch: 400, parts: 8,
	}, lasts, min(lasts/10, 15*time.Second)).run()
}

// pairSoak is one run.
type pairSoak struct {
	t      *testing.T
	plan   soakPlan
	lasts  time.Duration // the pushing
	pause  time.Duration // between two kills
	dir    string        // of the dev server that keeps PostgreSQL
	keeper *clitest.Server
	pooler *dbtest.Pooler
	dsn    string // without the pooler
	pair   [2]*clitest.Server
	ports  [2]int
	groups []*soakGroup
	pushed [2]pairPush
	kills  map[string]int
	slow   time.Duration // the longest recovery
}

// pairPush is what the producer of one half of the accounts did.
type pairPush struct{ calls, failed, queued, duplicates, buffered atomic.Int64 }

func newPairSoak(t *testing.T, plan soakPlan, lasts, pause time.Duration) *pairSoak {
	t.Helper()
	root, err := clitest.NewDir()
	require.NoError(t, err)
	s := &pairSoak{t: t, plan: plan, lasts: lasts, pause: pause, dir: filepath.Join(root, "data"), kills: map[string]int{},
		groups: []*soakGroup{{name: "billing"}, {name: "search"}}}
	t.Cleanup(func() { _ = os.RemoveAll(root) })
	s.keeper = clitest.LaunchDev(t, s.dir)
	t.Cleanup(func() {
		endServer(s.keeper)
		endPostgres(s.dir)
	})
	// Use the socket: while PostgreSQL is down, a TCP client could be assigned its port and block the
	// restart.
	target, err := pgx.ParseConfig(s.keeper.DSN(t))
	require.NoError(t, err)
	target.Host = filepath.Join(s.dir, "run")
	s.dsn = fmt.Sprintf("host=%s port=%d user=%s dbname=%s", target.Host, target.Port, target.User, target.Database)
	s.pooler = dbtest.StartPooler(t, target)
	for i := range s.pair {
		s.ports[i] = loopback.Port(t)
		s.serve(i)
		t.Cleanup(func() { endServer(s.pair[i]) })
	}
	return s
}

// serve starts one of the two, again on the same port.
func (s *pairSoak) serve(i int) {
	s.t.Helper()
	cmd := clitest.Program(s.t, "serve", "--dsn", s.pooler.DSN("postgres"), "--port", strconv.Itoa(s.ports[i]))
	cmd.Env = append(cmd.Env, "REGENT_EXEC_MODE=cache_describe", "REGENT_LISTEN="+s.dsn, "DB_POOL_SIZE=16")
	s.pair[i] = clitest.LaunchCmd(s.t, cmd)
}

func (s *pairSoak) run() {
	made := clitest.Call(s.t, "", "queue", "configure", soakQueue, "--url", s.pair[0].URL, "--dedup-window", "1h")
	require.Equal(s.t, 0, made.Code, made.Err)
	ctx, cancel := context.WithTimeout(s.t.Context(), s.plan.limit)
	defer cancel()
	began := time.Now()
	group, ctx := errgroup.WithContext(ctx)
	urls := [2]string{s.pair[0].URL, s.pair[1].URL}
	for half := range urls {
		group.Go(func() error { return s.push(ctx, half, urls) })
		for _, g := range s.groups {
			group.Go(func() error { return s.plan.consume(ctx, urls[half], g) })
		}
	}
	s.killAll(ctx, began)
	require.NoError(s.t, group.Wait(), "%s\n%s", s.summary(time.Since(began)), s.pair[0].ErrOut.String()+s.pair[1].ErrOut.String())
	took := time.Since(began)
	s.plan.audit(s.t, s.pair[1].URL, s.groups)
	var queued int64
	for i := range s.pushed {
		p := &s.pushed[i]
		require.Zero(s.t, p.buffered.Load())
		queued += p.queued.Load()
	}
	require.LessOrEqual(s.t, queued, int64(s.plan.events), "nothing is told to be stored twice")
	s.t.Log(s.summary(took))
}

// killAll kills each process in turn while pushes run, and waits for both servers to recover.
func (s *pairSoak) killAll(ctx context.Context, began time.Time) {
	s.t.Helper()
	for n := 0; client.Sleep(ctx, s.pause) == nil && (time.Since(began) < s.lasts || n < 4); n++ {
		at := time.Now()
		switch n % 4 {
		case 0, 2:
			i := n / 2 % 2
			s.kills[fmt.Sprintf("server %d", i+1)]++
			s.pair[i].Signal(s.t, os.Kill)
			s.serve(i)
		case 1:
			s.kills["pgbouncer"]++
			s.pooler.Kill()
			s.pooler.Start()
		default:
			s.kills["PostgreSQL"]++
			killPostgres(s.t, s.dir)
			require.Eventually(s.t, func() bool { return status(s.keeper.URL+"/health") != http.StatusOK }, 10*time.Second, time.Millisecond)
		}
		for _, one := range []*clitest.Server{s.keeper, s.pair[0], s.pair[1]} {
			require.Eventually(s.t, func() bool { return status(one.URL+"/health") == http.StatusOK }, time.Minute, 20*time.Millisecond, "%s", one.ErrOut)
		}
		s.slow = max(s.slow, time.Since(at))
	}
}

// pairBatch is how many events a call pushes.
const pairBatch = 32

// push sends half of the accounts in order, a batch repeatedly, to either
// server, until the response says that all of it is stored.
func (s *pairSoak) push(ctx context.Context, half int, urls [2]string) error {
	var clients [2]*client.HTTP
	for i, url := range urls {
		c, err := client.NewHTTP(url, "", client.Retrier{})
		if err != nil {
			return err
		}
		defer c.Close()
		clients[i] = c
	}
	began, to := time.Now(), half
	var items []client.PushItem
	for i := range s.plan.events {
		e := soakEvent(i)
		if int(e.account[len(e.account)-1])%2 == half {
			items = append(items, client.PushItem{Queue: soakQueue, Partition: e.account, TransactionID: e.id, Payload: e.text})
		}
		if len(items) < pairBatch && i < s.plan.events-1 {
			continue
		}
		due := began.Add(s.lasts * time.Duration(i) / time.Duration(s.plan.events))
		if err := client.Sleep(ctx, max(time.Until(due), 0)); err != nil {
			return err
		}
		for len(items) > 0 {
			left, err := s.pushed[half].send(ctx, clients[to%2], items)
			if err != nil {
				return err
			}
			to, items = to+1, left
		}
	}
	return nil
}

// send pushes items and returns those to retry, starting at the first unconfirmed one to preserve
// order.
func (p *pairPush) send(ctx context.Context, c *client.HTTP, items []client.PushItem) ([]client.PushItem, error) {
	p.calls.Add(1)
	results, err := c.Push(ctx, items)
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	var network *client.NetworkError
	var response *client.StatusError
	if errors.As(err, &network) || errors.As(err, &response) && response.Status == http.StatusServiceUnavailable {
		p.failed.Add(1)
		return items, client.Sleep(ctx, 50*time.Millisecond)
	} else if err != nil {
		return nil, err
	}
	for i, v := range results {
		switch v.Status {
		case "queued":
			p.queued.Add(1)
		case "duplicate":
			p.duplicates.Add(1)
		case "buffered":
			p.buffered.Add(1)
		default:
			p.failed.Add(1)
			return items[i:], client.Sleep(ctx, 50*time.Millisecond)
		}
	}
	return nil, nil
}

func (s *pairSoak) summary(took time.Duration) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s events in %.1f s over two servers behind pgbouncer\n  kill -9: %v; all healthy again after %.1f s at most\n",
		humanize.Comma(int64(s.plan.events)), took.Seconds(), s.kills, s.slow.Seconds())
	for i := range s.pushed {
		p := &s.pushed[i]
		fmt.Fprintf(&b, "  producer %d: %s calls, %s without an answer that all is stored, %s queued, %s duplicates reported\n", i+1,
			humanize.Comma(p.calls.Load()), humanize.Comma(p.failed.Load()), humanize.Comma(p.queued.Load()), humanize.Comma(p.duplicates.Load()))
	}
	for _, g := range s.groups {
		fmt.Fprintf(&b, "  %s\n", g)
	}
	return b.String()
}
