package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
)

const (
	// popWait is how long a pop of the client libraries waits by default.
	popWait = 20 * time.Second
	// maxStarting limits the first pops that are sent at once, so that they do not overload the server.
	maxStarting = 16
)

// waitingPops keeps one pop waiting on each of some queues, as workers that have nothing to do.
type waitingPops struct {
	client  *http.Client
	cancel  context.CancelFunc
	running sync.WaitGroup
	failed  chan error // has the first failure
}

// emptyQueues returns the names of n queues that never have a message.
func emptyQueues(n int) (names []string) {
	for i := range n {
		names = append(names, "empty-"+strconv.Itoa(i))
	}
	return names
}

// createEmptyQueues creates the queues by subscribing the group, as an earlier run of its workers would have.
func createEmptyQueues(ctx context.Context, conn *pgx.Conn, n int) error {
	for names := range slices.Chunk(emptyQueues(n), 100) {
		_, err := conn.Exec(ctx, `SELECT FROM unnest($1::text[]) q, queen.log_subscribe_v1(q, $2, 'all')`, names, consumerGroup)
		if err != nil {
			return err
		}
	}
	return nil
}

// startWaitingPops returns when the server has answered a first pop of each queue. The following ones time out at even
// intervals, as those of workers that were started at different times do, so that even a short run has its share.
func startWaitingPops(ctx context.Context, url string, queues []string) *waitingPops {
	w := &waitingPops{client: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: len(queues)}}, failed: make(chan error, 1)}
	ctx, w.cancel = context.WithCancel(ctx)
	var answered sync.WaitGroup
	answered.Add(len(queues))
	starting := make(chan struct{}, maxStarting)
	for i, name := range queues {
		starting <- struct{}{}
		w.running.Go(func() {
			route := url + "/api/v1/pop/queue/" + name
			err := w.pop(ctx, route, time.Millisecond)
			<-starting
			answered.Done()
			for wait := popWait * time.Duration(i+1) / time.Duration(len(queues)); err == nil; wait = popWait {
				err = w.pop(ctx, route, wait)
			}
			select {
			case w.failed <- err:
			default:
			}
		})
	}
	answered.Wait()
	return w
}

// pop sends the request of a worker with default options, and fails if it receives a message.
func (w *waitingPops) pop(ctx context.Context, route string, wait time.Duration) error {
	url := fmt.Sprintf("%s?consumerGroup=%s&subscriptionMode=all&batch=100&partitions=1&leases=1&leaseSeconds=60"+
		"&isolateCrashes=true&worker=bench&wait=true&timeout=%d", route, consumerGroup, wait.Milliseconds())
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	res, err := w.client.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	switch res.StatusCode {
	case http.StatusNoContent:
		return err
	case http.StatusServiceUnavailable: // a worker tries again
		fmt.Fprintf(os.Stderr, "a waiting pop was refused: %.200s\n", body)
		time.Sleep(time.Second)
		return err
	}
	return fmt.Errorf("GET %s: %s: %.200s", url, res.Status, body)
}

// check fails if a pop is no longer waiting.
func (w *waitingPops) check() error {
	select {
	case err := <-w.failed:
		return fmt.Errorf("a waiting pop: %w", err)
	default:
		return nil
	}
}

func (w *waitingPops) Close() {
	w.cancel()
	w.running.Wait()
	w.client.CloseIdleConnections()
}

// waitingTarget is a server whose only clients are waiting pops. One call waits for a second.
type waitingTarget struct {
	sqlTarget
	queues, backingOff int
	pops               *waitingPops
}

func newWaitingCmd() *cobra.Command {
	t := &waitingTarget{}
	m := newMeasurement("waiting", "Measure the CPU time of pops that have nothing to receive", t.start,
		map[string]benchkit.Kind{"wait": benchkit.Probe})
	m.setDefault("producers", "1")
	m.addTreeFlag(&t.tree)
	m.Flags().IntVar(&t.queues, "queues", 0, "empty queues, each with a waiting pop")
	m.Flags().IntVar(&t.backingOff, "backing-off", 0, "partitions in a back-off, of a further queue with a waiting pop")
	m.complete = func(o *benchkit.Options) error {
		if t.queues < 0 || t.backingOff < 0 || o.Producers != 1 {
			return errors.New("--queues and --backing-off must not be negative, and --producers must be 1")
		}
		o.Unit, o.Size = "second", t.queues+t.backingOff
		o.Fixture = queueContents{tree: t.tree, emptyQueues: t.queues, partitions: t.backingOff, backingOff: true}.fixture(*o)
		return nil
	}
	return m.Command
}

func (t *waitingTarget) start(ctx context.Context, dsn string, o benchkit.Options) (benchkit.Target, error) {
	if _, err := t.sqlTarget.start(ctx, dsn, o); err != nil {
		return nil, err
	}
	queues := emptyQueues(t.queues)
	if t.backingOff > 0 {
		queues = append(queues, queue)
	}
	t.pops = startWaitingPops(ctx, t.url, queues)
	return t, nil
}

func (t *waitingTarget) Close() {
	t.pops.Close()
	t.server.Close()
}

func (t *waitingTarget) Consumer(context.Context, int) (benchkit.Consumer, error) { return t, nil }

func (t *waitingTarget) Take(context.Context, int, func([]string)) (int, error) {
	time.Sleep(time.Second)
	return 1, t.pops.check()
}
