package produce

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// canJoin keeps two requests with the same id for the same partition out of one batch. Within a
// batch the second would be a duplicate regardless of the queue's deduplication window.
func canJoin(b *pushBatch, next *pushEntry) bool {
	if next.Work.isLoadedCopy() || b.Entries[0].Work.isLoadedCopy() {
		return false
	}
	if len(next.Work.firstByID) == 0 {
		return true
	}
	for _, entry := range b.Entries {
		few, many := next.Work.firstByID, entry.Work.firstByID
		if len(few) > len(many) {
			few, many = many, few
		}
		for id := range few {
			if _, clash := many[id]; clash {
				return false
			}
		}
	}
	return true
}

// isLoadedCopy reports whether the group is a message for one consumer group. The database restricts it only if it is
// alone in its batch; see loaded_copies.sql.
func (g *pushGroup) isLoadedCopy() bool {
	if len(g.items) != 1 {
		return false
	}
	headers := g.request.items[g.items[0]].headers
	return headers != nil && strings.Contains(*headers, `"regent-for-group"`)
}

// sendPush stores the pending items of the batches. If the response is lost, it looks up what was
// stored and sends only the rest again.
func (p *Producer) sendPush(batches []*pushBatch, wait bool) (map[*pushBatch]batch.Retry, error) {
	queues := make([]string, len(batches))
	for i, b := range batches {
		queues[i] = b.Key.Queue
	}
	encrypted, err := p.keyring.EncryptedQueues(context.Background(), batches[0].Key.Tenant, queues)
	if err != nil {
		return nil, err
	}
	if len(encrypted) > 0 && p.keyring.RequireKey() != nil {
		return batch.Refuse(batches, encrypted, encryption.ErrNoKey), nil
	}
	if wait {
		defer p.spread.noteWaiting(batches[0].Key)()
	}
	for try := 1; ; try++ {
		args, slots, err := p.pushArguments(batches, encrypted, !wait)
		if err != nil {
			return nil, err
		}
		began := time.Now()
		rows, err := p.pushOnce(args)
		var unknown *unknownCommitError
		switch {
		case err == nil:
			p.counters.ObserveCall(metrics.PushCall, began, len(args.Payloads))
			retry, err := p.applyRows(batches, slots, args.Sealed, rows)
			if err == nil {
				p.spread.learn(batches, rows)
				p.wakePushed(batches, rows)
			}
			return retry, err
		case !errors.As(err, &unknown):
			return nil, err
		}
		if failure := p.resolve(batches, slots, unknown); failure != nil {
			return nil, fmt.Errorf("%w; %v", unknown, failure)
		}
		if nothingPending(batches) {
			return nil, nil
		}
		if try == maxPushTries {
			return nil, fmt.Errorf("it was not stored: %w (%v)", io.ErrUnexpectedEOF, unknown.cause)
		}
	}
}

func nothingPending(batches []*pushBatch) bool {
	pending := 0
	for _, b := range batches {
		for _, entry := range b.Entries {
			entry.Work.eachPending(func(*pushItem, *result) { pending++ })
		}
	}
	return pending == 0
}

// wakePushed wakes the pops that wait for the stored messages.
func (p *Producer) wakePushed(batches []*pushBatch, rows []db.PushRow) {
	for i := range rows {
		if row := &rows[i]; row.Status == "queued" && row.PartitionID != nil {
			p.pool.NoteStored()
			key := batches[row.Grp].Key
			p.waiting.Written(queueOf(key), key.Name, *row.PartitionID, row.BaseOffset+int64(row.Frames)-1)
			p.notifier.Pushed(key.Tenant, key.Queue)
		}
	}
}

// pushArguments flattens the pending items into arrays, with one group per batch. It also returns,
// for each group, where the results of its items belong.
func (p *Producer) pushArguments(batches []*pushBatch, encrypted encryption.Encrypted[string], skipLocked bool) (db.PushParams, [][]*result, error) {
	items := 0
	for _, b := range batches {
		items += b.Items
	}
	nonces, err := RandomNonces(len(batches))
	args := db.PushParams{
		Queues: make([]string, len(batches)), Partitions: make([]string, len(batches)), Counts: make([]int32, len(batches)),
		Payloads: make([]string, 0, items), Nonces: nonces, Sealed: make([]bool, len(batches)),
		SkipLocked: skipLocked, TenantID: batches[0].Key.Tenant,
	}
	slots, all := make([][]*result, len(batches)), make([]*result, 0, items)
	for i, b := range batches {
		args.Sealed[i] = encrypted[b.Key.Queue]
		from := len(all)
		for _, entry := range b.Entries {
			entry.Work.eachPending(func(item *pushItem, v *result) {
				args.Payloads = append(args.Payloads, p.keyring.For(b.Key.Tenant).Prepare(item.payload, args.Sealed[i]))
				at := len(all)
				args.TransactionIds, args.Keys = setOptional(args.TransactionIds, at, item.id, items), setOptional(args.Keys, at, item.key, items)
				args.Headers = setOptional(args.Headers, at, item.headers, items)
				args.ProducerSubs = setOptional(args.ProducerSubs, at, entry.Work.request.producer, items)
				if item.ownOptions && args.OwnOptions == nil {
					args.OwnOptions = make([]bool, items)
				}
				if item.ownOptions {
					args.OwnOptions[at] = true
				}
				all = append(all, v)
			})
		}
		slots[i] = all[from:len(all):len(all)]
		args.Queues[i], args.Partitions[i], args.Counts[i] = b.Key.Queue, b.Key.Name, int32(len(slots[i]))
	}
	for _, values := range []*[]*string{&args.TransactionIds, &args.Keys, &args.Headers, &args.ProducerSubs} {
		*values = (*values)[:min(len(*values), len(all))]
	}
	args.OwnOptions = args.OwnOptions[:min(len(args.OwnOptions), len(all))]
	return args, slots, err
}

// setOptional sets one element of an array of the given size, which stays nil until an element has a value.
func setOptional(values []*string, at int, value *string, size int) []*string {
	if value == nil {
		return values
	}
	if values == nil {
		values = make([]*string, size)
	}
	values[at] = value
	return values
}

// RandomNonces returns n values of 42 random bits. A nonce identifies a group in the log after a
// lost response.
func RandomNonces(n int) ([]int64, error) {
	raw := make([]byte, 8*n)
	if _, err := rand.Read(raw); err != nil {
		return nil, fmt.Errorf("draw random bits: %w", err)
	}
	nonces := make([]int64, n)
	for i := range nonces {
		nonces[i] = int64(binary.LittleEndian.Uint64(raw[8*i:]) & (1<<42 - 1))
	}
	return nonces, nil
}

var errBadResults = errors.New("the database returned results that do not match the push")

// applyRows gives the batches their results and returns those to retry.
func (p *Producer) applyRows(batches []*pushBatch, slots [][]*result, encrypted []bool, rows []db.PushRow) (map[*pushBatch]batch.Retry, error) {
	retry := map[*pushBatch]batch.Retry{}
	for i := range rows {
		row := &rows[i]
		if row.Grp < 0 || int(row.Grp) >= len(batches) {
			return nil, errBadResults
		}
		b := batches[row.Grp]
		switch {
		case row.Status == "busy" && waitsForID(row, b):
			retry[b] = batch.RetryDetached
		case row.Status == "busy":
			retry[b] = batch.RetryWaiting
		case row.Status == "failed" && row.Code != nil && *row.Code == "QN409":
			p.keyring.Queues.Correct(queueOf(b.Key), encrypted[row.Grp])
			retry[b] = batch.RetryWaiting
		case row.Status == "failed" && len(b.Entries) > 1:
			retry[b] = batch.RetrySeparately
		case row.Status == "failed":
			b.Fail(rowError(row))
		case !applyRow(row, slots[row.Grp]):
			b.Fail(errBadResults)
		}
	}
	for _, b := range batches {
		if retry[b] == 0 {
			failPending(b)
		}
	}
	return retry, nil
}

// waitsForID reports whether a batch is busy because an open transaction has a job's id, and has no order to keep. Its
// other requests, and the later ones, then need not wait.
func waitsForID(row *db.PushRow, b *pushBatch) bool {
	isSpread := row.Items != nil
	return isSpread && codec.Deref(row.Code) == "55P03" && !slices.ContainsFunc(pendingItems(b), (*pushItem).hasKey)
}

// rowError returns the error of a rejected group as if the database had raised it.
func rowError(row *db.PushRow) error {
	failure := &pgconn.PgError{Code: "QN409", Message: "the group was refused"}
	if row.Code != nil && row.Error != nil {
		failure.Code, failure.Message = *row.Code, *row.Error
	}
	return failure
}

// applyRow stores the results of one row and reports whether they match the group.
func applyRow(row *db.PushRow, into []*result) bool {
	n, duplicate := int(row.Frames), row.Status == "duplicate"
	switch {
	case duplicate:
		n = len(row.Items)
		if len(row.ItemIds) != n || len(row.ItemOffsets) != n {
			return false
		}
	case row.Status != "queued" || row.IDBase == nil || row.Items != nil && len(row.Items) != n:
		return false
	}
	for k := range n {
		at := int(row.FirstItem) + k
		if row.Items != nil {
			at = int(row.Items[k])
		}
		if at < 0 || at >= len(into) {
			return false
		}
		if duplicate {
			*into[at] = result{row.ItemIds[k], pushDuplicate, wire.AtOffset(row.ItemOffsets[k]), row.ReferencedPartition, row.Reference}
		} else {
			*into[at] = result{ident.FrameID(*row.IDBase, int64(k)), pushQueued, wire.AtOffset(row.BaseOffset + int64(k)), row.ReferencedPartition, row.Reference}
		}
	}
	return true
}

// failPending fails every entry with an item for which the database returned no result.
func failPending(b *pushBatch) {
	for _, entry := range b.Entries {
		if entry.Err == nil {
			entry.Work.eachPending(func(*pushItem, *result) { entry.Err = errBadResults })
		}
	}
}
