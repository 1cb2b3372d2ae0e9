package produce

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/spool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/dberr"
)

// shortBacklog is the number of spooled messages up to which a push waits for the replay of its
// partition instead of being spooled too.
const shortBacklog = 20_000

var (
	// errSpool fails an item that had to be spooled and could not be.
	errSpool = wire.NewError(http.StatusServiceUnavailable, "", "the database is away or pushes are paused, and the spool takes no messages")
	// errPaused fails an item while pushes are paused on a server without a spool.
	errPaused = wire.NewError(http.StatusServiceUnavailable, "", "pushes are paused and this server has no spool")
)

// divertPushes returns the batches that may go to the database now and takes over the others: all
// of them while pushes are paused or the database is unavailable, and those that would overtake
// spooled messages of their partition.
func (p *Producer) divertPushes(batches []*pushBatch) []*pushBatch {
	paused := p.pause.PushPaused()
	if p.spool == nil && !paused {
		return batches
	}
	var direct, buffered []*pushBatch
	for _, b := range batches {
		switch {
		case paused || p.unavailable.Load() || awaitsDefinition(b):
			buffered = append(buffered, b)
		case !p.spool.HasBacklog(spoolKey(b.Key)):
			direct = append(direct, b)
		case p.backlogIsShort():
			p.sendAfterBacklog(b)
		default:
			buffered = append(buffered, b)
		}
	}
	if len(buffered) > 0 {
		p.buffer(buffered, nil)
		for _, b := range buffered {
			p.pushes.Finish(b)
		}
	}
	return direct
}

func spoolKey(key ident.PartitionKey) spool.Partition {
	return spool.Partition{QueueKey: queueOf(key), Name: key.Name}
}

func (p *Producer) backlogIsShort() bool {
	stats, _ := p.spool.Stats()
	return stats.PendingCount <= shortBacklog
}

// sendAfterBacklog sends a batch once the spooled messages of its partition are replayed. On
// timeout it spools the batch.
func (p *Producer) sendAfterBacklog(b *pushBatch) {
	p.tasks.Go(func() {
		if p.spool.AwaitReplay(spoolKey(b.Key), p.cfg.AcquireTimeout, p.stopping) && p.pushes.AcquireWaitSlot() {
			defer p.pushes.ReleaseWaitSlot()
			p.pushes.Flush([]*pushBatch{b})
			return
		}
		p.buffer([]*pushBatch{b}, nil)
		p.pushes.Finish(b)
	})
}

// failPushes handles a failed call. It spools the batches if the database is unavailable and there
// is a spool.
func (p *Producer) failPushes(batches []*pushBatch, err error) {
	if p.spool == nil || !spoolable(err) {
		for _, b := range batches {
			b.Fail(err)
		}
		return
	}
	p.unavailable.Store(true)
	var unknown *unknownCommitError
	errors.As(err, &unknown)
	p.buffer(batches, unknown)
}

// spoolable reports whether err means that the database is unavailable, as opposed to rejecting the
// push.
func spoolable(err error) bool {
	if _, ok := errors.AsType[*wire.Error](err); ok {
		return false
	}
	seen := dberr.From(err)
	return errors.Is(seen, dberr.ErrUnavailable) && seen.Code != "QN503"
}

// buffer writes the pending items of the batches to the spool in one atomic write. unknown, if set,
// comes from a call with one group per batch.
func (p *Producer) buffer(batches []*pushBatch, unknown *unknownCommitError) {
	if p.spool == nil {
		for _, b := range batches {
			b.Fail(errPaused)
		}
		return
	}
	p.refreshEncryptedQueues()
	var records []*spool.Record
	var accepted []*pushBatch
	referenced := referenceTime(time.Now())
	for i, b := range batches {
		if err := p.keyring.CheckSpool(queueOf(b.Key)); err != nil {
			b.Fail(err) // never write plaintext of an encrypted queue to disk
			continue
		}
		if !p.admitToSpool(b, unknown) {
			continue
		}
		accepted = append(accepted, b)
		var commit *spool.UnknownCommit
		if unknown != nil {
			commit = &spool.UnknownCommit{Nonce: unknown.nonces[i], PID: unknown.call.pid, CallID: unknown.call.id, Started: unknown.call.started}
		}
		records = append(records, p.spoolRecords(b, commit, referenced)...)
	}
	if len(accepted) == 0 {
		return
	}
	err := p.spool.Add(records)
	at := 0
	for _, b := range accepted {
		if err != nil {
			b.Fail(errSpool)
			continue
		}
		at = markBuffered(b, records, at, unknown != nil)
	}
}

// admitToSpool reports whether a batch may be spooled, and fails it otherwise.
func (p *Producer) admitToSpool(b *pushBatch, unknown *unknownCommitError) bool {
	for _, entry := range b.Entries {
		switch err := p.checkOrder(entry); {
		case err == nil:
			continue
		case unknown != nil:
			b.Fail(unknown) // the client must learn that it may have been stored
		default:
			b.Fail(err)
		}
		return false
	}
	return true
}

// refreshEncryptedQueues reloads the encrypted queues on a server that spools plaintext. It also
// tries while the database seems unavailable, because that may end long before replay notices.
func (p *Producer) refreshEncryptedQueues() {
	p.keyring.Queues.Refresh(func() {
		// Reading the pause flags also loads the encrypted queues.
		if err := p.pause.Read(context.Background()); err != nil {
			p.log.Debug("cannot read the encrypted queues", "error", wire.Clip(err.Error(), 300))
		}
	})
}

// spoolRecords returns one record per request of a batch, so that the deduplication window decides
// about equal ids of different requests. A batch with an unknown outcome becomes a single record,
// because it is matched against the log as a whole.
func (p *Producer) spoolRecords(b *pushBatch, commit *spool.UnknownCommit, referenced time.Time) []*spool.Record {
	var records []*spool.Record
	for _, entry := range b.Entries {
		if commit == nil || len(records) == 0 {
			records = append(records, &spool.Record{
				Tenant: b.Key.Tenant, Queue: b.Key.Queue, Partition: b.Key.Name, UnknownCommit: commit, ReferenceTime: &referenced,
				Definition: entry.Work.request.definitionOf(b.Key.Queue),
			})
		}
		r := records[len(records)-1]
		entry.Work.eachPending(func(item *pushItem, _ *result) {
			spooled := spool.Item{Key: item.key, Headers: item.headers, Producer: entry.Work.request.producer, Payload: item.payload, GeneratedID: item.id == nil,
				OwnOptions: item.ownOptions}
			if p.keyring.HasKey() {
				spooled.Payload, spooled.Encrypted = p.keyring.For(b.Key.Tenant).Encrypt(item.payload), true
			}
			if spooled.GeneratedID {
				spooled.TransactionID = generateID().String()
			} else {
				spooled.TransactionID = *item.id
			}
			r.Items = append(r.Items, spooled)
		})
	}
	return records
}

// markBuffered marks the pending items of a batch, whose records start at index at, and returns the
// next index. The message id of an item with a client's transaction id is not known yet.
func markBuffered(b *pushBatch, records []*spool.Record, at int, joined bool) int {
	k := 0
	for n, entry := range b.Entries {
		if n > 0 && !joined {
			at, k = at+1, 0
		}
		entry.Work.eachPending(func(_ *pushItem, v *result) {
			v.status, v.at = pushBuffered, wire.NotBefore(*records[at].ReferenceTime)
			if item := &records[at].Items[k]; item.GeneratedID {
				v.id = uuid.MustParse(item.TransactionID)
			}
			k++
		})
	}
	return at + 1
}

// generateID returns a UUIDv7, so that replayed ids increase with time.
func generateID() uuid.UUID { return uuid.Must(uuid.NewV7()) }
