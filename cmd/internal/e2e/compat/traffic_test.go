package compat

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/require"
)

// traffic pushes, pops and acknowledges messages over HTTP from several connections. Like a client library, it repeats
// a request that gets status 503. Any other failure fails the test.
type traffic struct {
	*installation
	stopPushing func()
	replacing   atomic.Bool
	pause       sync.RWMutex // producers hold it for reading while they push

	mu                 sync.Mutex
	pushed, handled    map[string]bool
	repeated, failures []string
}

func (in *installation) startTraffic() *traffic {
	in.exec(`SELECT queen.configure_queue_v1('traffic', '{"leaseTime": 20}')`)
	tr := &traffic{installation: in, pushed: map[string]bool{}, handled: map[string]bool{}}
	pushing, stopPushing := context.WithCancel(in.t.Context())
	var producers, consumers sync.WaitGroup
	for partition := range 3 {
		producers.Go(func() {
			for n := 0; pushing.Err() == nil; n++ {
				tr.pause.RLock()
				tr.push(partition, n)
				tr.pause.RUnlock()
				time.Sleep(5 * time.Millisecond)
			}
		})
		consumers.Go(func() {
			for in.t.Context().Err() == nil {
				tr.consume()
			}
		})
	}
	tr.stopPushing = func() { stopPushing(); producers.Wait() }
	in.t.Cleanup(func() { tr.stopPushing(); consumers.Wait() })
	tr.awaitProgress()
	return tr
}

func (tr *traffic) push(partition, n int) {
	id := fmt.Sprint(partition, "-", n)
	body := fmt.Sprintf(`{"items":[{"queue":"traffic","partition":"%d","transactionId":%q,"payload":1}]}`, partition, id)
	if tr.call("POST", "/push", body, nil) {
		tr.locked(func() { tr.pushed[id] = true })
	}
}

func (tr *traffic) consume() {
	var popped struct {
		Messages []struct {
			TransactionID string `json:"transactionId"`
			PartitionID   string `json:"partitionId"`
			LeaseID       string `json:"leaseId"`
			Status        string `json:"status"`
		}
	}
	tr.call("GET", "/pop/queue/traffic?batch=100&wait=true&timeout=200", "", &popped)
	if len(popped.Messages) == 0 {
		return
	}
	for i := range popped.Messages {
		popped.Messages[i].Status = "completed"
		tr.locked(func() { tr.handled[popped.Messages[i].TransactionID] = true })
	}
	acks, _ := json.Marshal(map[string]any{"acknowledgments": popped.Messages})
	tr.call("POST", "/ack/batch", string(acks), nil)
}

// call reports whether a request succeeded before the end of the test.
func (tr *traffic) call(method, path, body string, result any) bool {
	for ctx := tr.t.Context(); ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
		req, _ := http.NewRequestWithContext(ctx, method, tr.url()+"/api/v1"+path, strings.NewReader(body))
		req.Header.Set("Authorization", "Bearer "+tr.token)
		res, err := http.DefaultClient.Do(req)
		if err != nil {
			tr.locked(func() { tr.failures = append(tr.failures, err.Error()) })
			return false
		}
		text, _ := io.ReadAll(res.Body)
		_ = res.Body.Close()
		switch {
		case res.StatusCode == http.StatusServiceUnavailable, res.StatusCode == http.StatusInternalServerError && tr.replacing.Load():
			tr.locked(func() { tr.repeated = append(tr.repeated, path+" "+string(text)) })
		case res.StatusCode >= 300 || result != nil && len(text) > 0 && json.Unmarshal(text, result) != nil:
			tr.locked(func() { tr.failures = append(tr.failures, fmt.Sprint(path, " ", res.Status, " ", string(text))) })
			return false
		default:
			return true
		}
	}
	return false
}

func (tr *traffic) locked(f func()) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	f()
}

// awaitHandled waits until the consumers have received a number of messages, and requires that nothing has failed.
func (tr *traffic) awaitHandled(count int) {
	tr.t.Helper()
	await(tr.t, "the traffic", func() (done bool) {
		tr.locked(func() {
			require.Empty(tr.t, tr.failures)
			done = len(tr.handled) >= count
		})
		return done
	})
}

// awaitProgress waits until more messages have been received than had been pushed before the call.
func (tr *traffic) awaitProgress() {
	tr.t.Helper()
	var pushed int
	tr.locked(func() { pushed = len(tr.pushed) })
	tr.awaitHandled(pushed + 10)
}

// paused stops the producers during a long step, which they would only slow down.
func (tr *traffic) paused(step func()) {
	tr.pause.Lock()
	defer tr.pause.Unlock()
	step()
}

// replaceFunctions runs the last step of an upgrade. The manual says that a call which is running then may fail, and
// can be repeated.
func (tr *traffic) replaceFunctions(upgrade func()) {
	tr.t.Helper()
	tr.replacing.Store(true)
	upgrade()
	tr.awaitProgress()
	tr.replacing.Store(false)
}

// finish requires that the traffic still flows, stops it, and requires that every message has arrived.
func (tr *traffic) finish() {
	tr.t.Helper()
	tr.awaitProgress()
	tr.stopPushing()
	tr.awaitHandled(len(tr.pushed))
	tr.locked(func() {
		require.Equal(tr.t, tr.pushed, tr.handled)
		tr.t.Logf("%d messages; requests that were repeated: %q", len(tr.pushed), tr.repeated)
	})
}
