package spool

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// maxFileBytes is the size at which a new file is started.
const maxFileBytes = 64 << 20

var errFull = errors.New("the spool is full")

type pendingWrite struct {
	records []*Record
	done    chan error
}

// Add writes records in order and returns once they are synced. On error none is stored. Concurrent
// callers share one sync.
func (s *Spool) Add(records []*Record) error {
	w := &pendingWrite{records: records, done: make(chan error, 1)}
	s.mu.Lock()
	s.queue = append(s.queue, w)
	if !s.writing {
		s.writing = true
		for len(s.queue) > 0 {
			writes := s.queue
			s.queue = nil
			s.mu.Unlock()
			s.write(writes)
			s.mu.Lock()
		}
		s.writing = false
	}
	s.mu.Unlock()
	return <-w.done
}

// write appends the writes that fit, syncs once and reports each result.
func (s *Spool) write(writes []*pendingWrite) {
	var out []byte
	var taken []*pendingWrite
	for _, w := range writes {
		before := len(out)
		var err error
		for _, r := range w.records {
			if out, err = r.encode(out); err != nil {
				break
			}
		}
		if err == nil && s.full(int64(len(out))) {
			err = errFull
		}
		if err != nil {
			out = out[:before]
			s.complete([]*pendingWrite{w}, err)
			continue
		}
		taken = append(taken, w)
	}
	if len(taken) > 0 {
		s.complete(taken, s.writeOut(out, taken))
	}
}

func (s *Spool) full(more int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.maxBytes > 0 && s.bytes+more > s.maxBytes
}

func (s *Spool) complete(writes []*pendingWrite, err error) {
	s.mu.Lock()
	if s.writeErr == nil && err != nil {
		s.log.Error("cannot write to the spool", "folder", s.dir, "error", err)
	}
	s.writeErr = err
	s.mu.Unlock()
	for _, w := range writes {
		w.done <- err
	}
}

// writeOut appends to the active file. After a failed write it truncates the file and stops using
// it.
func (s *Spool) writeOut(out []byte, writes []*pendingWrite) error {
	file, err := s.current()
	if err != nil {
		return err
	}
	if _, err = s.active.WriteAt(out, file.size); err == nil {
		err = s.active.Sync()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil {
		cut := errors.Join(s.active.Truncate(file.size), s.active.Sync())
		s.closeActive()
		return errors.Join(fmt.Errorf("write to the spool: %w", err), cut)
	}
	file.size += int64(len(out))
	s.bytes += int64(len(out))
	for _, w := range writes {
		for _, r := range w.records {
			s.pending[r.Key()]++
			file.messages += int64(len(r.Items))
		}
	}
	return nil
}

// current returns the file to append to, starting a new one if necessary.
func (s *Spool) current() (*dataFile, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil, errors.New("the spool is closed")
	}
	if s.active != nil {
		file := s.files[len(s.files)-1]
		if file.messages < int64(s.perFile) && file.size < maxFileBytes {
			return file, nil
		}
		s.closeActive()
	}
	return s.createFile()
}

// closeActive closes the active file, whose records are already synced. The caller holds the lock.
func (s *Spool) closeActive() {
	if s.active != nil {
		_ = s.active.Close()
		s.active = nil
	}
}

// createFile starts a new active file. The caller holds the lock.
func (s *Spool) createFile() (*dataFile, error) {
	number := s.last + 1
	path := filepath.Join(s.dir, fmt.Sprintf("%012d%s", number, spoolSuffix))
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, fmt.Errorf("create a spool file: %w", err)
	}
	if _, err = f.WriteString(spoolMagic + s.id.String() + "\n"); err == nil {
		err = errors.Join(f.Sync(), syncDir(s.dir))
	}
	if err != nil {
		f.Close()
		return nil, errors.Join(fmt.Errorf("create a spool file: %w", err), os.Remove(path))
	}
	s.last, s.active = number, f
	s.files = append(s.files, &dataFile{id: s.id, number: number, path: path, size: preambleLen})
	s.bytes += preambleLen
	return s.files[len(s.files)-1], nil
}

// syncDir makes the entries of a directory durable.
func syncDir(dir string) error {
	f, err := os.Open(dir)
	if err != nil {
		return fmt.Errorf("open the spool directory: %w", err)
	}
	defer f.Close()
	if err := f.Sync(); err != nil {
		return fmt.Errorf("sync the spool directory: %w", err)
	}
	return nil
}
