package produce

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/connect"
	"regent.local/regent/db/dberr"
	"regent.local/regent/db/session"
)

// sentCall identifies the database call of a push, which may still be running.
type sentCall struct {
	pid     uint32
	id      *int64 // set if pid does not identify the backend
	started time.Time
}

// unknownCommitError reports that a push got no response and may have committed.
type unknownCommitError struct {
	call   sentCall
	nonces []int64 // one per group
	cause  error
}

func (e *unknownCommitError) Error() string {
	return "the response to a push was lost: " + e.cause.Error()
}

// Unwrap classifies the error as a lost connection, whatever the driver reported.
func (e *unknownCommitError) Unwrap() error { return io.ErrUnexpectedEOF }

// clockLeeway is how far the database clock may jump forward without hiding a push from findStored.
const clockLeeway = 2 * time.Minute

// referenceTime returns the time in the reference of a message whose offset is not known. It is early because, if an
// earlier release replays the spool, the message is looked for from then on, and the database's clock may be behind.
func referenceTime(at time.Time) time.Time {
	return at.Add(-time.Minute).Truncate(time.Millisecond).UTC()
}

// maxPushTries limits the attempts of a push whose responses are lost.
const maxPushTries = 3

// pushOnce makes one call. It returns an unknownCommitError if the response is lost.
func (p *Producer) pushOnce(args db.PushParams) (rows []db.PushRow, err error) {
	e := &unknownCommitError{nonces: args.Nonces}
	sent := false
	err = p.pool.CallConn(context.Background(), func(ctx context.Context, conn *pgx.Conn) (err error) {
		e.call, sent = sentCall{pid: conn.PgConn().PID(), started: time.Now()}, true
		if p.pooled(conn) {
			e.call.id = &args.Nonces[0] // it is new for each attempt that may have committed
		}
		args.CallID = e.call.id
		rows, err = db.New(p.pool.LimitLockWaits(conn)).Push(ctx, args)
		if err == nil && onlyDuplicates(rows) {
			err = p.pool.AwaitReplication(ctx, conn)
		}
		if err != nil && !dberr.Unknown(err) {
			sent = false
		}
		return err
	})
	if err != nil && sent {
		e.cause = err
		return nil, e
	}
	return rows, err
}

// onlyDuplicates reports whether a push found duplicates and stored nothing. Its commit then does
// not show that the originals are replicated.
func onlyDuplicates(rows []db.PushRow) bool {
	has := func(status string) bool {
		return slices.ContainsFunc(rows, func(row db.PushRow) bool { return row.Status == status })
	}
	return !has("queued") && has("duplicate")
}

// findStored returns the segments that a push with an unknown outcome stored, after making sure
// that it can no longer commit. The database also records where their references lead.
func (p *Producer) findStored(ctx context.Context, args db.FindPushesV2Params, call sentCall) ([]db.FoundPushRowV2, error) {
	var rows []db.FoundPushRowV2
	err := p.pool.CallConn(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		if err := p.fence(ctx, conn, call); err != nil {
			return err
		}
		args.WithinSeconds = int32(min((time.Since(call.started)+clockLeeway).Seconds()+1, 1<<31-1))
		found, err := db.New(p.pool.LimitLockWaits(conn)).FindPushesV2(ctx, args)
		if err != nil {
			return err
		}
		rows = found
		return p.pool.AwaitReplication(ctx, conn)
	})
	return rows, err
}

// pooled reports whether conn may lead to a pooler.
func (p *Producer) pooled(conn *pgx.Conn) bool {
	return p.cfg.BehindPooler || !connect.Direct(conn.PgConn())
}

// fence returns once the call can no longer commit. A call on a direct connection has no id, because checking
// one would slow down every push; its backend is terminated instead.
func (p *Producer) fence(ctx context.Context, conn *pgx.Conn, call sentCall) error {
	switch {
	case call.id != nil:
		return db.New(conn).AbandonPush(ctx, *call.id)
	case p.pooled(conn):
		// The spool has the call from an earlier release or another connection string.
		return session.AwaitCalls(ctx, conn, "%log_push_v1(%")
	case call.pid == conn.PgConn().PID():
		return nil
	}
	return session.End(ctx, conn, call.pid, time.Since(call.started))
}

// resolve gives results to the items that a push with an unknown outcome stored. Items that stay
// pending were not stored and never will be.
func (p *Producer) resolve(batches []*pushBatch, slots [][]*result, e *unknownCommitError) error {
	referenced := referenceTime(e.call.started)
	args := db.FindPushesV2Params{TenantID: batches[0].Key.Tenant, Nonces: e.nonces, ReferenceTime: &referenced}
	for _, b := range batches {
		args.Queues, args.Partitions = append(args.Queues, b.Key.Queue), append(args.Partitions, b.Key.Name)
	}
	ctx, cancel := context.WithTimeout(context.Background(), p.cfg.AcquireTimeout)
	defer cancel()
	for {
		rows, err := p.findStored(ctx, args, e.call)
		if err == nil {
			return p.applyFound(batches, slots, rows, wire.NotBefore(referenced))
		}
		if p.spool != nil || !pool.Sleep(ctx, 50*time.Millisecond) {
			return fmt.Errorf("look up the outcome: %w", err)
		}
	}
}
