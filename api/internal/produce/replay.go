package produce

import (
	"context"
	"errors"
	"io/fs"
	"math"
	"os"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/spool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

const (
	// maxRejections is how often the database may reject a record before it goes to the failed directory.
	maxRejections = 5
	// After failuresBeforeBackoff transient failures in a row, replay tries only every replayBackoff.
	failuresBeforeBackoff = 10
	replayBackoff         = time.Second
)

// DrainSpool replays the oldest chunk of the spool. It returns the number of records and whether
// there is nothing more to do for now. An unavailable database is not an error. Calls must not
// overlap.
func (p *Producer) DrainSpool(ctx context.Context) (worked int, done bool, err error) {
	if p.spool == nil || time.Now().Before(p.replayAfter) {
		return 0, true, nil
	}
	c, err := p.spool.Next(spool.Limits{Messages: p.cfg.ReplayBatch, Bytes: batch.MaxBytes, Records: batch.MaxKeys})
	switch {
	case err != nil:
		return 0, true, err
	case c == nil && !p.unavailable.Load():
		p.pause.Refresh(ctx) // even an idle server must know the encrypted queues before an outage
		return 0, true, nil
	case p.unavailable.Load():
		if err := p.pause.Read(ctx); err != nil {
			return 0, true, p.replayFailed(err)
		}
		p.unavailable.Store(false)
	default:
		p.pause.Refresh(ctx)
	}
	switch {
	case c == nil || p.pause.PushPaused():
		p.replayFailures = 0
		return 0, true, nil
	case len(c.Records) == 0:
		err := p.finishFile(ctx, c)
		return 0, err != nil, p.replayFailed(err)
	}
	moved, err := p.resumeFile(ctx, c)
	if err == nil && !moved {
		err = p.replayChunk(ctx, c)
	}
	if err != nil {
		return 0, true, p.replayFailed(err)
	}
	p.replayFailures = 0
	return len(c.Records), false, nil
}

// replayFailed counts a transient failure and returns nil for it. It returns other errors
// unchanged.
func (p *Producer) replayFailed(err error) error {
	if err == nil || isFileError(err) || !isTransient(err) {
		return err
	}
	p.replayFailures++
	if p.replayFailures >= failuresBeforeBackoff {
		p.replayAfter = time.Now().Add(replayBackoff)
	}
	if p.replayFailures == 1 {
		p.log.Warn("the spool cannot be replayed now", "error", wire.Clip(err.Error(), 300))
	}
	return nil
}

// isFileError reports whether err comes from the spool's files rather than the database.
func isFileError(err error) bool {
	var path *fs.PathError
	var link *os.LinkError
	return errors.As(err, &path) || errors.As(err, &link)
}

// isTransient reports whether the same call may succeed later.
func isTransient(err error) bool {
	var known *wire.Error
	return !errors.As(err, &known) && (dberr.Retryable(err) || dberr.Unknown(err))
}

// finishFile removes a replayed file and its position in the database.
func (p *Producer) finishFile(ctx context.Context, c *spool.Chunk) error {
	return p.spool.Finish(c, func(id uuid.UUID, keep []int64) error {
		return p.pool.Call(ctx, func(ctx context.Context, q db.Querier) error {
			_, err := q.ForgetSpool(ctx, id, keep)
			return err
		})
	})
}

// resumeFile reads the position of an earlier process's file from the database, so that a record
// that is already stored is neither held nor rejected. It reports whether the chunk is outdated.
func (p *Producer) resumeFile(ctx context.Context, c *spool.Chunk) (moved bool, err error) {
	if !c.NeedsPosition() {
		return false, nil
	}
	probe := *c
	probe.From, probe.To = math.MaxInt64-1, math.MaxInt64 // matches no position, so the call only returns the current one
	row, err := p.replayStep(ctx, &probe, nil)
	if err != nil {
		return false, err
	}
	return p.spool.Resume(c, row.Position)
}

// replayChunk stores a chunk. If the database rejects it, the records are retried one at a time to
// find the cause.
func (p *Producer) replayChunk(ctx context.Context, c *spool.Chunk) error {
	if c.Held {
		return p.storeAndAdvance(ctx, c, nil)
	}
	records, err := p.withoutStored(ctx, c.Records)
	if err == nil {
		err = p.checkKeys(records)
	}
	if err == nil {
		err = p.replayDefinitions(ctx, records)
	}
	if err == nil {
		err = p.storeAndAdvance(ctx, c, records)
	}
	switch {
	case err == nil || isFileError(err) || isTransient(err):
		return err
	case len(c.Records) > 1:
		c.Split()
		return nil
	}
	return p.handleRejection(ctx, c, err)
}

// storeAndAdvance stores the records and the end position of the chunk in one transaction. If the
// database has another start position, replay continues from there.
func (p *Producer) storeAndAdvance(ctx context.Context, c *spool.Chunk, records []*spool.Record) error {
	row, err := p.replayStep(ctx, c, records)
	if err != nil {
		return err
	}
	p.countReplayed(records, &row)
	for _, at := range row.Groups {
		if int(at) < len(records) {
			p.Wake(records[at].Key().QueueKey)
		}
	}
	if !row.Replayed && row.Position < c.From {
		p.log.Warn("the database has an earlier position for a spool file, replaying from there", "file", c.Path(), "position", row.Position)
	}
	return p.spool.Advance(c, row.Position)
}

func (p *Producer) replayStep(ctx context.Context, c *spool.Chunk, records []*spool.Record) (row db.SpoolStepRow, err error) {
	queues := make([]string, len(records))
	for i, r := range records {
		queues[i] = r.Queue
	}
	encrypted, err := p.keyring.EncryptedQueues(ctx, c.Records[0].Tenant, queues)
	if err != nil {
		return row, err
	}
	if len(encrypted) > 0 && !p.keyring.HasKey() {
		return row, errNeedsKey
	}
	args := p.replayArguments(c, records, encrypted)
	err = p.pool.Write(ctx, func(ctx context.Context, q db.Querier) (err error) {
		row, err = q.ReplaySpool(ctx, args)
		return err
	})
	return row, err
}

// replayArguments flattens the records into arrays, with one group per record.
func (p *Producer) replayArguments(c *spool.Chunk, records []*spool.Record, encrypted encryption.Encrypted[string]) db.ReplaySpoolParams {
	id, number := c.File()
	args := db.ReplaySpoolParams{
		SpoolID: id, File: number, FromPosition: c.From, ToPosition: c.To, TenantID: c.Records[0].Tenant,
		Queues: []string{}, Partitions: []string{}, Counts: []int32{}, Payloads: []string{}, TransactionIds: []*string{}, Sealed: []bool{},
	}
	var keys, headers, producers []*string
	for _, r := range records {
		args.Queues = append(args.Queues, r.Queue)
		args.Partitions = append(args.Partitions, r.Partition)
		args.Counts = append(args.Counts, int32(len(r.Items)))
		args.Sealed = append(args.Sealed, encrypted[r.Queue])
		var referenced *string
		if r.ReferenceTime != nil {
			referenced = new(r.ReferenceTime.Format(time.RFC3339Nano))
		}
		args.ReferenceTimes = append(args.ReferenceTimes, referenced)
		for i := range r.Items {
			item := &r.Items[i]
			args.Payloads = append(args.Payloads, p.keyring.For(r.Tenant).Prepare(p.plaintext(r, item), encrypted[r.Queue]))
			args.TransactionIds = append(args.TransactionIds, &item.TransactionID)
			args.OwnOptions = append(args.OwnOptions, item.OwnOptions)
			keys, headers, producers = append(keys, item.Key), append(headers, item.Headers), append(producers, item.Producer)
		}
	}
	args.Keys, args.Headers, args.ProducerSubs = codec.NilIfAllNil(keys), codec.NilIfAllNil(headers), codec.NilIfAllNil(producers)
	return args
}

// plaintext returns a spooled payload as the client sent it.
func (p *Producer) plaintext(r *spool.Record, item *spool.Item) string {
	if item.Encrypted {
		return p.keyring.For(r.Tenant).Decrypt(item.Payload)
	}
	return item.Payload
}

// withoutStored leaves out a record with an unknown outcome if its push has committed, which it did
// entirely or not at all. Such a record is alone in its chunk.
func (p *Producer) withoutStored(ctx context.Context, records []*spool.Record) ([]*spool.Record, error) {
	r := records[0]
	if r.UnknownCommit == nil {
		return records, nil
	}
	call := sentCall{pid: r.UnknownCommit.PID, id: r.UnknownCommit.CallID, started: r.UnknownCommit.Started}
	args := db.FindPushesV2Params{
		TenantID: r.Tenant, Queues: []string{r.Queue}, Partitions: []string{r.Partition},
		Nonces: []int64{r.UnknownCommit.Nonce}, ReferenceTime: r.ReferenceTime,
	}
	rows, err := p.findStored(ctx, args, call)
	if err != nil || len(rows) == 0 {
		return records, err
	}
	// A second call makes the references of duplicates and of generated ids lead to their messages.
	if args.ReportedIds = reportedIDs(r, rows); args.ReportedIds != nil && r.ReferenceTime != nil {
		_, err = p.findStored(ctx, args, call)
	}
	return nil, err
}
