// Package spool buffers pushes on disk until the database accepts them. It owns the files and
// their format and never calls the database; package produce replays what it reads.
//
// The directory contains a lock file, numbered *.spool files, held/ for records that need an
// encryption key, and failed/ for damaged files and records that the database rejected.
package spool

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/wire"
)

// File and directory names.
const (
	spoolSuffix = ".spool"
	doneSuffix  = ".done"
	newSuffix   = ".new"
	failedDir   = "failed"
)

// Config configures a Spool.
type Config struct {
	Dir             string
	MaxBytes        int64 // total size of the files; 0 means no limit
	MessagesPerFile int
}

// Spool is a durable queue of records in a directory, which one process owns at a time. Any
// goroutine may add records. Only one at a time may replay, that is, call Next or use a Chunk.
type Spool struct {
	dir      string
	id       uuid.UUID // identifies the files that this process writes
	lock     *os.File
	maxBytes int64
	perFile  int
	log      *slog.Logger

	mu        sync.Mutex
	queue     []*pendingWrite
	writing   bool
	files     []*dataFile // oldest first
	active    *os.File    // the last of files, while it is being written
	last      int64       // number of the newest file
	bytes     int64
	pending   map[Partition]int // records of this process that are not replayed yet
	inherited int               // files of earlier processes, whose partitions are unknown
	changed   chan struct{}     // closed and replaced when replay makes progress
	writeErr  error             // result of the last write
	failed    failedStats
	held      int64 // messages that wait for a restart with their key
	closed    bool

	heldFrom map[origin]bool // records that were copied to heldDir; used only by replay
}

// dataFile is the state of one spool file.
type dataFile struct {
	// Guarded by Spool.mu.
	id        uuid.UUID
	number    int64
	path      string
	size      int64 // synced bytes
	messages  int64
	done      int64 // replayed messages
	inherited bool  // written by an earlier process
	held      bool  // a file in heldDir

	// Used only by replay.
	position      int64 // everything before it is replayed
	positionKnown bool  // the position was read from the database
	damaged       bool
	splitUntil    int64 // records before this position are replayed one at a time
	tries         int   // rejections of the record at position
}

// Open locks the directory and loads the files that earlier processes left in it.
func Open(cfg Config, log *slog.Logger) (*Spool, error) {
	s := &Spool{dir: cfg.Dir, id: uuid.New(), maxBytes: cfg.MaxBytes, perFile: cfg.MessagesPerFile, log: log,
		pending: map[Partition]int{}, changed: make(chan struct{}), heldFrom: map[origin]bool{}}
	if err := s.open(); err != nil {
		if s.lock != nil {
			_ = s.unlock()
		}
		return nil, fmt.Errorf("open the spool in FILE_BUFFER_DIR %s: %w", s.dir, err)
	}
	return s, nil
}

func (s *Spool) open() error {
	if err := os.MkdirAll(filepath.Join(s.dir, failedDir), 0o700); err != nil {
		return err
	}
	lock, err := os.OpenFile(filepath.Join(s.dir, "lock"), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	s.lock = lock
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		return fmt.Errorf("another server uses this folder: %w", err)
	}
	if err := s.load(); err != nil {
		return err
	}
	s.failed.count(filepath.Join(s.dir, failedDir))
	return syncDir(s.dir)
}

// Close unlocks the directory. Add fails afterwards.
func (s *Spool) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil
	}
	s.closed = true
	var err error
	if s.active != nil {
		err = s.active.Close()
		s.active = nil
	}
	return errors.Join(err, s.unlock())
}

// unlock does not rely on closing the file, because a child process that is starting may have a copy of its descriptor.
func (s *Spool) unlock() error {
	return errors.Join(syscall.Flock(int(s.lock.Fd()), syscall.LOCK_UN), s.lock.Close())
}

// HasBacklog reports whether the spool may contain records of the partition.
func (s *Spool) HasBacklog(key Partition) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.inherited > 0 || s.pending[key] > 0
}

// AwaitReplay waits until the partition has no backlog. It returns false on timeout or when stop is
// closed.
func (s *Spool) AwaitReplay(key Partition, timeout time.Duration, stop <-chan struct{}) bool {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	for {
		s.mu.Lock()
		changed := s.changed
		s.mu.Unlock()
		if !s.HasBacklog(key) {
			return true
		}
		select {
		case <-changed:
		case <-stop:
			return false
		case <-timer.C:
			return false
		}
	}
}

// broadcast wakes the callers of AwaitReplay. The caller holds the lock.
func (s *Spool) broadcast() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// Stats returns the message counts and whether the last write succeeded. A nil Spool is empty and
// unhealthy.
func (s *Spool) Stats() (stats wire.BufferStats, healthy bool) {
	if s == nil {
		return stats, false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, file := range s.files {
		stats.PendingCount += file.messages - file.done
	}
	stats.PendingCount += s.held
	stats.FailedCount = s.failed.messages
	stats.FailedFiles = wire.FailedFiles{
		Count: s.failed.files, TotalBytes: s.failed.bytes,
		TotalMB: float64(s.failed.bytes) / (1 << 20), FailoverCount: s.failed.files,
	}
	return stats, s.writeErr == nil
}
