package spool

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/google/uuid"
)

// Limits bounds the size of a Chunk. A single record may exceed them.
type Limits struct{ Messages, Bytes, Records int }

// Chunk is a run of records of one file and one tenant, to be replayed in one database call.
type Chunk struct {
	Records  []*Record // empty if the file is completely replayed
	From, To int64     // positions in the file
	Held     bool      // the only record was copied to the held directory and must be skipped

	file         *dataFile
	starts, ends []int64 // positions of each record
}

// File returns the spool id and file number under which the database stores the replay position.
func (c *Chunk) File() (id uuid.UUID, number int64) { return c.file.id, c.file.number }

// Path returns the path of the chunk's file.
func (c *Chunk) Path() string { return c.file.path }

// NeedsPosition reports whether an earlier process may have replayed part of the file. If so, read
// the position from the database and call Resume.
func (c *Chunk) NeedsPosition() bool { return c.file.inherited && !c.file.positionKnown }

// Split makes Next return the records of this chunk one at a time.
func (c *Chunk) Split() { c.file.splitUntil = c.To }

// CountRejection records that the database rejected the chunk and returns how often it has.
func (c *Chunk) CountRejection() int {
	c.file.tries++
	return c.file.tries
}

// Next returns the oldest chunk that is not replayed, or nil if there is none. A record with an
// UnknownCommit is always alone in its chunk.
func (s *Spool) Next(limits Limits) (*Chunk, error) {
	s.mu.Lock()
	if s.closed || len(s.files) == 0 {
		s.mu.Unlock()
		return nil, nil
	}
	file := s.files[0]
	size := file.size
	read := max(file.position, preambleLen) >= size
	if read && s.active != nil && len(s.files) == 1 {
		if s.writing || size == preambleLen {
			s.mu.Unlock()
			return nil, nil
		}
		s.closeActive()
	}
	s.mu.Unlock()
	if read {
		return &Chunk{file: file}, nil
	}
	f, err := os.Open(file.path)
	if err != nil {
		return nil, fmt.Errorf("open a spool file: %w", err)
	}
	defer f.Close()
	return s.read(f, file, size, limits)
}

// read reads records from the replay position, up to the limits.
func (s *Spool) read(f *os.File, file *dataFile, size int64, limits Limits) (*Chunk, error) {
	c := &Chunk{file: file, From: file.position, To: file.position}
	at := max(file.position, preambleLen)
	for bytes, count := 0, 0; at < size; {
		r, end, err := readRecord(f, at, size)
		if errors.Is(err, errTorn) || errors.Is(err, errDamaged) {
			if len(c.Records) > 0 {
				return c, nil // replay the intact records first
			}
			at = s.skipInvalid(f, file, at, size, err)
			continue
		}
		if err != nil {
			return nil, err
		}
		bytes, count = bytes+r.size(), count+len(r.Items)
		held := s.heldFrom[origin{file.id, file.number, at}]
		if len(c.Records) > 0 && (held || !c.fits(r, bytes, count, limits)) {
			return c, nil
		}
		c.Records, c.starts, c.ends = append(c.Records, r), append(c.starts, at), append(c.ends, end)
		c.To, at, c.Held = end, end, held
		if held || r.UnknownCommit != nil || end <= file.splitUntil {
			return c, nil
		}
	}
	if len(c.Records) == 0 { // only invalid data was left
		file.position = size
		return nil, nil
	}
	return c, nil
}

// fits reports whether r can join the chunk, given the totals that include r.
func (c *Chunk) fits(r *Record, bytes, count int, limits Limits) bool {
	return count <= limits.Messages && bytes <= limits.Bytes && len(c.Records) < limits.Records &&
		r.UnknownCommit == nil && r.Tenant == c.Records[0].Tenant
}

// skipInvalid returns the position after invalid data. A final record that a crash truncated was
// never acknowledged and is dropped. Other damage may affect acknowledged records, so the file is
// kept.
func (s *Spool) skipInvalid(f *os.File, file *dataFile, at, size int64, cause error) int64 {
	if next, more := nextRecord(f, at, size); more {
		s.log.Error("a spool file is damaged, the file will be kept", "file", file.path, "position", at, "bytes", next-at)
		file.damaged = true
		return next
	}
	if errors.Is(cause, errTorn) || allZero(f, at, size) {
		s.log.Warn("a spool file ends in a record that a crash cut off", "file", file.path, "position", at, "bytes", size-at)
		return size
	}
	s.log.Error("a spool file is damaged, the file will be kept", "file", file.path, "position", at, "bytes", size-at)
	file.damaged = true
	return size
}

// Resume takes over the position that the database has for the chunk's file. It reports whether
// that is past the start of the chunk, which must then be discarded.
func (s *Spool) Resume(c *Chunk, position int64) (moved bool, err error) {
	c.file.positionKnown = true
	if position <= c.From {
		return false, nil
	}
	return true, s.Advance(c, position)
}

// Advance sets the replay position of the chunk's file. It differs from c.To if an earlier replay
// committed without a response.
func (s *Spool) Advance(c *Chunk, position int64) error {
	done := int64(0)
	if position > 0 && position != c.To {
		f, err := os.Open(c.file.path)
		if err != nil {
			return fmt.Errorf("open a spool file: %w", err)
		}
		defer f.Close()
		done = countMessages(f, preambleLen, min(position, c.file.size))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, r := range c.Records {
		if c.ends[i] > position || c.ends[i] <= c.file.position {
			continue
		}
		if done == 0 {
			c.file.done += int64(len(r.Items))
		}
		if key := r.Key(); !c.file.inherited {
			if s.pending[key]--; s.pending[key] <= 0 {
				delete(s.pending, key)
			}
		}
	}
	if position != c.To {
		c.file.done = done
	}
	c.file.position, c.file.tries = position, 0
	s.broadcast()
	return nil
}

// Finish removes the completely replayed file of an empty chunk. forget must delete the database's
// positions for the spool id, except those of the files in keep. The file is renamed first, because
// it would be replayed again without its position. A held file stays under its new name as long as
// its original file exists, so that later processes still skip the record there.
func (s *Spool) Finish(c *Chunk, forget func(id uuid.UUID, keep []int64) error) error {
	file := c.file
	switch {
	case file.damaged:
		if err := s.moveToFailed(file); err != nil {
			return err
		}
	case !strings.HasSuffix(file.path, doneSuffix):
		if err := os.Rename(file.path, file.path+doneSuffix); err != nil {
			return fmt.Errorf("rename a spool file: %w", err)
		}
		file.path += doneSuffix
		if err := syncDir(filepath.Dir(file.path)); err != nil {
			return err
		}
	}
	s.mu.Lock()
	var keep []int64
	for _, other := range s.files {
		if other != file && other.id == file.id {
			keep = append(keep, other.number)
		}
	}
	s.mu.Unlock()
	if err := forget(file.id, keep); err != nil {
		return err
	}
	if !file.damaged && !(file.held && s.originExists(file)) {
		if err := os.Remove(file.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("remove a spool file: %w", err)
		}
	}
	if !file.held {
		if err := s.clearHeld(file); err != nil {
			return fmt.Errorf("remove the held records of a spool file: %w", err)
		}
	}
	s.drop(file)
	return nil
}

// drop removes the oldest file from the spool's state.
func (s *Spool) drop(file *dataFile) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.files = s.files[1:]
	s.bytes -= file.size
	if file.inherited {
		s.inherited--
	}
	if errors.Is(s.writeErr, errFull) {
		s.writeErr = nil
	}
	s.broadcast()
}
