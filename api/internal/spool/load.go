package spool

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"
)

// load finds the files of earlier processes and orders them for replay, held records first.
func (s *Spool) load() error {
	entries, err := os.ReadDir(s.dir)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		name, ours := strings.CutSuffix(strings.TrimSuffix(entry.Name(), doneSuffix), spoolSuffix)
		number, err := strconv.ParseInt(name, 10, 64)
		if err != nil || !ours {
			continue
		}
		s.last = max(s.last, number)
		if err := s.adopt(filepath.Join(s.dir, entry.Name()), number); err != nil {
			return err
		}
	}
	if err := s.loadHeld(); err != nil {
		return err
	}
	if err := s.skipFailedNumbers(); err != nil {
		return err
	}
	slices.SortFunc(s.files, func(a, b *dataFile) int {
		if a.held && b.held {
			return cmp.Compare(b.number, a.number) // their numbers are negative
		}
		return cmp.Compare(a.number, b.number)
	})
	return nil
}

// skipFailedNumbers keeps new files from reusing the numbers of failed ones.
func (s *Spool) skipFailedNumbers() error {
	entries, err := os.ReadDir(filepath.Join(s.dir, failedDir))
	for _, entry := range entries {
		digits := entry.Name()[:len(entry.Name())-len(strings.TrimLeft(entry.Name(), "0123456789"))]
		if number, err := strconv.ParseInt(digits, 10, 32); err == nil {
			s.last = max(s.last, number)
		}
	}
	return err
}

// adopt adds an existing file. It deletes a file without a complete first line, which cannot
// contain an acknowledged record.
func (s *Spool) adopt(path string, number int64) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	file := &dataFile{number: number, path: path, size: info.Size(), inherited: true}
	if file.size < preambleLen || allZero(f, 0, file.size) {
		return os.Remove(path)
	}
	preamble := make([]byte, preambleLen)
	if _, err := f.ReadAt(preamble, 0); err != nil {
		return err
	}
	if id, found := strings.CutPrefix(string(preamble[:preambleLen-1]), spoolMagic); found {
		file.id, err = uuid.Parse(id)
	}
	if file.id == uuid.Nil || err != nil || preamble[preambleLen-1] != '\n' {
		s.log.Error("a spool file has an invalid first line, it was moved to the failed directory", "file", path)
		return s.moveToFailed(file)
	}
	if strings.HasSuffix(path, doneSuffix) {
		file.position = file.size
	} else {
		file.messages = countMessages(f, preambleLen, file.size)
	}
	s.files, s.bytes, s.inherited = append(s.files, file), s.bytes+file.size, s.inherited+1
	return nil
}
