package kafka

import (
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kerr"

	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/db/dberr"
)

// batchOrder keeps a batch from being stored after an earlier one of its connection and partition that will be sent
// again, by this server or by the client. A batch is open until it has been stored or refused for good, and goes to
// the database only if every open batch before it is in the same call.
//
// A batch that the client will send again stays open. The server cannot tell that repetition from a later batch, so it
// answers the requests that it has read and ends the connection. The client then starts again with its oldest batch.
type batchOrder struct {
	mu   sync.Mutex
	open map[ident.PartitionKey][]*produceEntry

	// While the server repeats batches, it submits no new ones. They would only be held back and repeated in their
	// turn, and so would all that follow them, each with a commit of its own.
	repeating atomic.Bool
	latest    chan struct{} // closed when the latest Produce request has its response; used only by the reading goroutine

	// others counts the requests other than Produce that have been read and have not succeeded. If one fails, no later
	// request gets a response, so a batch behind it waits for its turn. Stored any sooner, it would be stored twice.
	others atomic.Int32
}

var errHeldBack = refuse(kerr.RequestTimedOut, "an earlier batch for the partition has not been stored; the client must send that first")

func (o *batchOrder) add(entry *produceEntry) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.open == nil {
		o.open = map[ident.PartitionKey][]*produceEntry{}
	}
	o.open[entry.Key] = append(o.open[entry.Key], entry)
}

// settle lets the batches after this one be stored.
func (o *batchOrder) settle(entry *produceEntry) {
	o.mu.Lock()
	defer o.mu.Unlock()
	open := o.open[entry.Key]
	switch i := slices.Index(open, entry); {
	case i < 0:
	case len(open) == 1:
		delete(o.open, entry.Key)
	default:
		o.open[entry.Key] = slices.Delete(open, i, i+1)
	}
}

func (o *batchOrder) isAt(position int, entry *produceEntry) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	open := o.open[entry.Key]
	return position < len(open) && open[position] == entry
}

// callPart is the entries of one partition that go into a call.
type callPart struct {
	*batch.Batch[*recordBatch]
	entries []*produceEntry
}

// inOrder returns the entries that may go into one call, and fails the others.
func inOrder(partitions []*batch.Batch[*recordBatch]) (parts []callPart) {
	type sender struct {
		order *batchOrder
		key   ident.PartitionKey
	}
	taken := map[sender]int{}
	for _, p := range partitions {
		part := callPart{Batch: p}
		for _, entry := range p.Entries {
			if from := (sender{entry.Work.order, p.Key}); from.order.isAt(taken[from], entry) {
				taken[from]++
				part.entries = append(part.entries, entry)
			} else {
				entry.Err = errHeldBack
			}
		}
		if len(part.entries) > 0 {
			parts = append(parts, part)
		}
	}
	return parts
}

// isCongestion reports whether a batch has failed only because others were in its way, and certainly was not stored.
func isCongestion(err error) bool {
	return errors.Is(err, errHeldBack) || errors.Is(err, batch.ErrBusy) || errors.Is(err, pool.ErrNoConnection) ||
		err != nil && errors.Is(dberr.From(err), dberr.ErrRetry)
}
