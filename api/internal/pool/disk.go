package pool

import (
	"context"
	"sync/atomic"
	"time"

	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

const (
	// diskFullFor is how long a call that has failed for lack of space counts. Only a write can tell whether the tables
	// have room, and a server that says that it is not ready may get none.
	diskFullFor = 30 * time.Second
	// probeEvery limits the probes of the disk, each of which writes a temporary file that PostgreSQL may log.
	probeEvery = 10 * time.Second
)

// diskState is what a server knows about the database's disk. Pushes can succeed although it is full, if the tables
// have space to reuse.
type diskState struct {
	failedAt atomic.Int64 // when a call last failed for lack of space, in Unix nanoseconds
	storedAt atomic.Int64 // when a push first succeeded after that
	probedAt atomic.Int64
	hasRoom  atomic.Bool // according to a probe, with no failure since
	isFull   atomic.Bool // according to the last probe or failure
}

// NoteFailure records whether a call has failed because the disk is full.
func (p *Pool) NoteFailure(err error) {
	if dberr.DiskFull(err) {
		p.disk.failedAt.Store(time.Now().UnixNano())
		p.disk.hasRoom.Store(false)
		p.disk.isFull.Store(true)
	}
}

// NoteStored records that the database had room for a message.
func (p *Pool) NoteStored() {
	if p.disk.storedAt.Load() < p.disk.failedAt.Load() {
		p.disk.storedAt.Store(time.Now().UnixNano())
	}
}

// PushesLackSpace reports whether a call has recently failed for lack of space, with no call of NoteStored since.
func (p *Pool) PushesLackSpace() bool {
	failedAt := p.disk.failedAt.Load()
	return failedAt > p.disk.storedAt.Load() && time.Since(time.Unix(0, failedAt)) < diskFullFor
}

// DiskIsFull is ProbeDisk for frequent callers. Once a probe has found room, it probes again only after a failure.
func (p *Pool) DiskIsFull(ctx context.Context) bool {
	return !p.disk.hasRoom.Load() && p.ProbeDisk(ctx)
}

// ProbeDisk reports whether the disk is full. It asks the database, unless it has just done so.
func (p *Pool) ProbeDisk(ctx context.Context) bool {
	last := p.disk.probedAt.Load()
	if time.Since(time.Unix(0, last)) >= probeEvery && p.disk.probedAt.CompareAndSwap(last, time.Now().UnixNano()) {
		// Temporary files can be on another disk, so a recent failure counts for more than the probe.
		if err := db.New(p.pgx).ProbeDisk(ctx); err == nil && !p.PushesLackSpace() || dberr.DiskFull(err) {
			p.disk.hasRoom.Store(err == nil)
			p.disk.isFull.Store(err != nil)
		}
	}
	return p.disk.isFull.Load()
}
