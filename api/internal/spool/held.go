package spool

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"
)

// heldDir contains the records that need an encryption key that the server lacks: their queue
// became encrypted, or their key was removed. Each record is a spool file named after its origin.
// Every start retries them before the other files.
const heldDir = "held"

// origin is the original position of a held record.
type origin struct {
	id       uuid.UUID
	file, at int64
}

// Hold keeps the only record of a chunk until the next start, so that it is not lost and does not
// block others. If it made a copy, the caller must then skip the record in its original file.
func (s *Spool) Hold(c *Chunk) (copied bool, err error) {
	if c.file.held {
		s.postpone(c.file)
		return false, nil
	}
	return true, s.copyToHeld(c)
}

// copyToHeld writes the record to heldDir. If the process crashes before skipping the original, the
// next one finds the copy and skips it.
func (s *Spool) copyToHeld(c *Chunk) error {
	at := origin{c.file.id, c.file.number, c.starts[0]}
	out, err := c.Records[0].encode([]byte(spoolMagic + at.id.String() + "\n"))
	if err != nil {
		return err
	}
	dir := filepath.Join(s.dir, heldDir)
	path := filepath.Join(dir, fmt.Sprintf("%012d-%012d%s", at.file, at.at, spoolSuffix))
	if err := errors.Join(writeSynced(path+newSuffix, out), os.Rename(path+newSuffix, path), syncDir(dir)); err != nil {
		return fmt.Errorf("hold a record: %w", err)
	}
	s.heldFrom[at] = true
	s.mu.Lock()
	defer s.mu.Unlock()
	s.held += int64(len(c.Records[0].Items))
	s.bytes += int64(len(out))
	return nil
}

func writeSynced(path string, out []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(out)
	return errors.Join(err, f.Sync(), f.Close())
}

// postpone stops replaying a held file until the next start.
func (s *Spool) postpone(file *dataFile) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.files = s.files[1:]
	s.held += file.messages - file.done
	s.inherited--
	s.broadcast()
}

// originExists reports whether the file that a held record came from still exists.
func (s *Spool) originExists(held *dataFile) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(s.files, func(f *dataFile) bool {
		return !f.held && f.id == held.id && f.number == -held.number>>32
	})
}

// clearHeld removes the replayed held files that came from a finished file.
func (s *Spool) clearHeld(file *dataFile) error {
	dir := filepath.Join(s.dir, heldDir)
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), fmt.Sprintf("%012d-", file.number)) && strings.HasSuffix(entry.Name(), spoolSuffix+doneSuffix) {
			err = errors.Join(err, os.Remove(filepath.Join(dir, entry.Name())))
		}
	}
	return err
}

// loadHeld loads the records that earlier processes held. Their file numbers are not reused, so an
// origin always identifies one record.
func (s *Spool) loadHeld() error {
	dir := filepath.Join(s.dir, heldDir)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if strings.HasSuffix(entry.Name(), newSuffix) { // an incomplete copy; the original still exists
			if err := os.Remove(filepath.Join(dir, entry.Name())); err != nil {
				return err
			}
			continue
		}
		name, ours := strings.CutSuffix(strings.TrimSuffix(entry.Name(), doneSuffix), spoolSuffix)
		first, second, _ := strings.Cut(name, "-")
		number, err := strconv.ParseInt(first, 10, 32)
		at, err2 := strconv.ParseInt(second, 10, 32)
		if err = errors.Join(err, err2); err != nil || !ours {
			continue
		}
		s.last = max(s.last, number)
		path := filepath.Join(dir, entry.Name())
		if !strings.HasSuffix(path, doneSuffix) && !isIntact(path) {
			// The file was synced before it was renamed, so no crash caused this. The original may still exist.
			s.log.Error("a held record is damaged, it was moved to the failed directory", "file", path)
			if err := s.moveToFailed(&dataFile{path: path}); err != nil {
				return err
			}
			continue
		}
		before := len(s.files)
		// Held files have negative numbers in the database, so they collide with no other file.
		if err := s.adopt(path, -(number<<32 | at)); err != nil {
			return err
		}
		for _, file := range s.files[before:] {
			file.held = true
			s.heldFrom[origin{file.id, number, at}] = true
		}
	}
	return nil
}

// isIntact reports whether a file consists of exactly one valid record.
func isIntact(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil || info.Size() < preambleLen {
		return false
	}
	_, end, err := readRecord(f, preambleLen, info.Size())
	return err == nil && end == info.Size()
}
