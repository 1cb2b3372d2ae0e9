package consume

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/db"
)

// A consumer that closed the connection of its last pop could not tell whether leases were on their way to it. So it tells
// the server that it stops, which ends the wait, and it reads the response. If none comes, it says so, and the server releases
// what it has delivered. The pop may have gone to another server, so the servers pass both notices on.
//
// All this is in memory. If the server of the pop is killed, or hears of neither notice, the leases expire as after a crash.

const (
	// keptPops is the number of a consumer's latest pops whose leases can be released. A consumer may overlap its pops.
	keptPops = 3
	// keptLost limits the lost pops that are remembered from a consumer's earlier notices.
	keptLost = 100
	// consumerTime is how long a consumer is remembered after its last request.
	consumerTime = 2 * time.Minute
	// maxConsumers limits those that are remembered. When it is reached, all without a running pop are forgotten.
	maxConsumers = 100_000
)

// ConsumerKey identifies one loop of pops.
type ConsumerKey struct{ Tenant, ID uuid.UUID }

// StopNotice says that a consumer makes no further pop.
type StopNotice struct {
	Consumer ConsumerKey
	Lost     []int64 `json:",omitempty"` // the numbers of the pops whose responses it will not read
}

// consumers holds the consumers that have named themselves in a request to this server.
type consumers struct {
	mu      sync.Mutex // also guards each consumer
	byKey   map[ConsumerKey]*consumer
	sweptAt time.Time
}

type consumer struct {
	stopping context.Context
	stop     context.CancelFunc

	requests   int
	usedAt     time.Time
	deliveries []delivery
	lost       []int64
}

// delivery is what is needed to release the leases of a pop.
type delivery struct {
	pop  *PopRequest
	rows []db.SliceRow // without payloads and headers
}

// Stop ends the waits of a consumer's pops, and releases the leases that it has not received. It returns the notice for the other servers.
func (c *Consumer) Stop(notice StopNotice) string {
	stopped := c.consumers.open(notice.Consumer)
	stopped.stop()
	for _, d := range c.consumers.closeLost(stopped, notice.Lost) {
		c.Release(d.pop, d.rows)
	}
	text, _ := json.Marshal(notice) // this type can always be encoded
	return string(text)
}

// HearOfStop applies the notice of another server in the background.
func (c *Consumer) HearOfStop(text string) {
	var notice StopNotice
	if json.Unmarshal([]byte(text), &notice) == nil {
		go c.Stop(notice)
	}
}

// popUntilStop is pop for a request that names its consumer.
func (c *Consumer) popUntilStop(ctx context.Context, r *PopRequest) (result PopResult, err error) {
	popping := c.consumers.open(ConsumerKey{r.Queue.Tenant, r.ConsumerID})
	defer func() {
		if !c.consumers.closePop(popping, r, result.Rows) {
			c.Release(r, result.Rows)
			result.Rows = nil
		}
	}()
	if popping.stopping.Err() != nil {
		return result, nil
	}
	return c.pop(ctx, popping.stopping, r)
}

// open returns a consumer, which is remembered at least until closePop or closeLost is called.
func (cs *consumers) open(key ConsumerKey) *consumer {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if isFull := len(cs.byKey) >= maxConsumers; isFull || time.Since(cs.sweptAt) >= consumerTime/2 {
		cs.sweptAt = time.Now()
		maps.DeleteFunc(cs.byKey, func(_ ConsumerKey, c *consumer) bool {
			return c.requests == 0 && (isFull || time.Since(c.usedAt) >= consumerTime)
		})
	}
	c := cs.byKey[key]
	if c == nil {
		c = &consumer{}
		c.stopping, c.stop = context.WithCancel(context.Background())
		cs.byKey[key] = c
	}
	c.requests++
	return c
}

// closePop remembers the leases of a pop, and reports false if the consumer has already given up its response.
func (cs *consumers) closePop(c *consumer, r *PopRequest, rows []db.SliceRow) bool {
	rows = withoutContents(rows)
	cs.mu.Lock()
	defer cs.mu.Unlock()
	c.requests, c.usedAt = c.requests-1, time.Now()
	c.deliveries = slices.DeleteFunc(c.deliveries, func(d delivery) bool { return d.pop.PopNumber <= r.PopNumber-keptPops })
	if slices.Contains(c.lost, r.PopNumber) {
		return false
	}
	if len(rows) > 0 && r.PopNumber > 0 {
		c.deliveries = append(c.deliveries[max(len(c.deliveries)-2*keptPops, 0):], delivery{r, rows}) // a retry repeats its number
	}
	return true
}

// closeLost returns the deliveries of some pops, and has those that are still running release theirs.
func (cs *consumers) closeLost(c *consumer, numbers []int64) (lost []delivery) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	c.requests, c.usedAt = c.requests-1, time.Now()
	c.lost = slices.Concat(c.lost[max(len(c.lost)-keptLost, 0):], numbers)
	c.deliveries = slices.DeleteFunc(c.deliveries, func(d delivery) bool {
		isLost := slices.Contains(numbers, d.pop.PopNumber)
		if isLost {
			lost = append(lost, d)
		}
		return isLost
	})
	return lost
}

func withoutContents(rows []db.SliceRow) []db.SliceRow {
	rows = slices.Clone(rows)
	var blank []string
	for i := range rows {
		if n := len(rows[i].Payloads); n > len(blank) {
			blank = make([]string, n)
		}
		rows[i].Payloads, rows[i].Headers = blank[:len(rows[i].Payloads)], nil
	}
	return rows
}
